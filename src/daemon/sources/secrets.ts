/** The texts that the output of a checkout must not show. */
import { plainLine } from '#base/plain-line.js'
import type { CheckoutRequest } from '#manager/sources/git-host.js'

export interface Secret {
  /** A part of one line. */
  text: string
  /** What is shown in its place. */
  shown: string
  /** It is hidden only as a whole word. As a part of others it would give itself away, as `test` does in `la***`. */
  isWord: boolean
}

const hidden = '***'

export function listSecrets({ stack, settings }: Pick<CheckoutRequest, 'stack' | 'settings'>): Secret[] {
  const { variables, repository } = settings
  const credentials = [repository.password, ...listLogins(variables['DOCKER_AUTH_CONFIG'])]
  const values = [
    ...Object.entries(variables).map(([name, value]) => ({ value, shown: `\${${name}}` })),
    ...credentials.map((value) => ({ value, shown: hidden })),
  ]
  const secrets = values.flatMap(({ value, shown }) =>
    listForms(value).map((text) => {
      const isWord = text.length < 4 || /^(\p{L}{1,7}|\d{1,7})$/u.test(text)
      // A short value also occurs by chance, as in an exit code, where a name would tell the variable's value.
      return { text, isWord, shown: isWord ? hidden : shown }
    }),
  )
  // The reader knows the stack's name, and needs it in the commands that messages suggest.
  return secrets.filter(({ text }) => text !== stack)
}

/** The lines of a value as programs print them: unchanged, split into words by a shell, quoted, or within a URL. */
function listForms(value: string): string[] {
  const lines = value.split(/[\r\n]/).map((line) => plainLine(line).trim())
  // A line such as `}` tells nothing, and is a part of many others.
  const telling = lines.length > 1 ? lines.filter((line) => /[\p{L}\p{N}]/u.test(line)) : lines
  const whole = value.trim()
  const encoded = [JSON.stringify(whole).slice(1, -1), encodeURIComponent(Buffer.from(whole).toString())]
  return [...new Set([...telling, ...telling.map((line) => line.replace(/ +/g, ' ')), ...encoded])].filter(Boolean)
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
