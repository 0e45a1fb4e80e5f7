import type { Certificate } from '../certificate.js'

/** Parts of a certificate's subject, by their names. */
export type Identity = ReadonlyMap<string, string>

const prefix = 'x509.subject:'
const required = ['C', 'ST', 'O']
/** Subjects name the state or province `S` or `ST`. */
const synonyms: Readonly<Record<string, string>> = { S: 'ST' }

/**
 * Reads subjects such as `x509.subject: C=US, ST=WA, O=example.com`. Undefined for `*`, which stands for all. Throws with
 * the place of a mistake.
 */
export function parseIdentities(texts: readonly string[], at: string): Identity[] | undefined {
  if (texts.includes('*')) {
    if (texts.length > 1) throw new Error(`${at} may have nothing beside "*"`)
    return undefined
  }
  const found = texts.map((text) => {
    if (!text.startsWith(prefix)) throw new Error(`${at} has ${JSON.stringify(text)}: it must start with ${prefix}`)
    return parseSubject(text.slice(prefix.length), at)
  })
  for (const [index, one] of found.entries())
    if (found.some((other, n) => n !== index && isPartOf(one, other)))
      throw new Error(`${at} has a subject that contains another one: ${texts[index]}`)
  return found
}

function parseSubject(text: string, at: string): Identity {
  // A backslash keeps the next character from ending a value.
  const parts = text.match(/(?:\\.|[^,\\])+/gs) ?? []
  const pairs = parts.map((part) => {
    const [, name = '', value = ''] = /^\s*([A-Za-z\d.]+)\s*=\s*(.*?)(?<!\\)\s*$/s.exec(part) ?? []
    if (name === '' || value === '') throw new Error(`${at} has the invalid subject ${JSON.stringify(text.trim())}`)
    const key = name.toUpperCase()
    return [synonyms[key] ?? key, value.replace(/\\(.)/gs, '$1')] as const
  })
  const subject = new Map(pairs)
  if (subject.size !== pairs.length) throw new Error(`${at} has a subject with the same part twice: ${text.trim()}`)
  const missing = required.filter((name) => !subject.has(name))
  if (missing.length > 0) throw new Error(`${at} has a subject without ${missing.join(', ')}: ${text.trim()}`)
  return subject
}

/** Whether the subject of a certificate has all parts of an identity. */
export function isIdentity({ fields: { subject } }: Certificate, identity: Identity): boolean {
  return isPartOf(identity, new Map(subject))
}

const isPartOf = (part: Identity, whole: Identity): boolean =>
  [...part].every(([name, value]) => whole.get(name) === value)
