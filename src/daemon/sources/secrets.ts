/** The texts that the output of a checkout must not show. */
import { unescape } from 'node:querystring'
import { plainLine } from '#base/plain-line.js'
import type { SourceSettings } from '#model/stacks/stack-source.js'

export interface Secret {
  /** A part of one line. */
  text: string
  /** What is shown in its place. */
  shown: string
  /** It is hidden only as a whole word, because up to three characters are a part of too many others. */
  isWord: boolean
}

const hidden = '***'

export function listSecrets({ variables, repository }: SourceSettings): Secret[] {
  const credentials = [
    repository.password,
    ...listLogins(variables['DOCKER_AUTH_CONFIG']),
    ...Object.values(variables).flatMap(listUrlPasswords),
  ]
  const values = [
    ...Object.entries(variables).map(([name, value]) => ({ value, shown: `\${${name}}` })),
    ...credentials.map((value) => ({ value, shown: hidden })),
  ]
  return values.flatMap(({ value, shown }) =>
    listForms(value).map((text) => {
      const isWord = text.length < 4
      // A short word or number also occurs by chance, where the variable's name would give its value away.
      const isCommon = isWord || /^(\p{L}{1,7}|\d{1,7})$/u.test(text)
      return { text, isWord, shown: isCommon ? hidden : shown }
    }),
  )
}

/** A client that cannot connect may print the parts of `postgres://USER:PASSWORD@HOST` one by one. */
function listUrlPasswords(value: string): string[] {
  return [...value.matchAll(/:\/\/[^\s:/@]*:([^\s/@]+)@/g)].flatMap(([, password = '']) => [
    password,
    unescape(password),
  ])
}

/** The lines of a value as programs print them: unchanged, split into words by a shell, quoted, within a URL, or in base64. */
function listForms(value: string): string[] {
  const lines = value.split(/[\r\n]/).map((line) => plainLine(line).trim())
  // A line such as `}` tells nothing, and is a part of many others.
  const telling = lines.length > 1 ? lines.filter((line) => /[\p{L}\p{N}]/u.test(line)) : lines
  const whole = value.trim()
  const encoded = [
    JSON.stringify(whole).slice(1, -1),
    encodeURIComponent(Buffer.from(whole).toString()),
    ...listBase64Forms(whole),
  ]
  return [...new Set([...telling, ...telling.map((line) => line.replace(/ +/g, ' ')), ...encoded])].filter(Boolean)
}

/**
 * Three bytes make four characters, so a value has three forms, by its position in the encoded text. Each lacks the
 * characters at its ends, which depend on the neighbours. The program base64 also breaks its lines after 76 characters.
 */
function listBase64Forms(value: string): string[] {
  const bytes = Buffer.from(value)
  const forms = [0, 1, 2].map((skipped) => {
    const rest = bytes.subarray(skipped)
    return rest.subarray(0, rest.length - (rest.length % 3)).toString('base64')
  })
  return [...forms, ...(forms[0]?.match(/.{1,76}/g) ?? [])].filter(({ length }) => length >= 8)
}

/** The secrets in `{"auths": …}` of Docker's config.json. `auth` is `USER:PASSWORD` in base64. */
function listLogins(config = '{}'): string[] {
  const found: string[] = []
  try {
    JSON.parse(config, (key, value: unknown) => {
      if (typeof value !== 'string') return value
      if (['auth', 'password', 'identitytoken', 'registrytoken'].includes(key)) found.push(value)
      if (key === 'auth')
        found.push(
          Buffer.from(value, 'base64')
            .toString()
            .replace(/^[^:]*:/, ''),
        )
      return value
    })
  } catch {
    // The deployment reports it, and the variable is hidden as a whole.
  }
  return found
}
