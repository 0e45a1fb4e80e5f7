import { invalid } from '#base/errors.js'
import { readCredentials, type Credential, type Variable } from './credential-forms.js'

/** Where a repository of restic is. `text` is what restic is given. */
export type Repository =
  | { kind: 'directory'; text: string }
  | { kind: 's3'; text: string }
  | { kind: 'sftp'; text: string; user: string; host: string; port: string }

const forms = 'use /DIRECTORY, s3:https://HOST/BUCKET[/PATH], sftp:USER@HOST:PATH or sftp://USER@HOST:PORT//PATH'
const s3Form =
  'write "s3:", your provider\'s endpoint and then the bucket, as in s3:https://s3.eu-west-1.amazonaws.com/BUCKET'
const host = String.raw`[a-zA-Z0-9][\w.-]*|\[[0-9a-fA-F:]+\]`
const user = String.raw`\w[\w.-]*`
const s3Pattern = new RegExp(String.raw`^s3:(?:https?://)?(?:${host})(?::\d{1,5})?/[\w.-]+(?:/[^?#@]*)?$`)
const sftpPatterns = [
  new RegExp(String.raw`^sftp://(?<user>${user})@(?<host>${host})(?::(?<port>\d{1,5}))?/[^?#]+$`),
  new RegExp(String.raw`^sftp:(?<user>${user})@(?<host>[a-zA-Z0-9][\w.-]*):.+$`),
]

/**
 * Accepts three of the forms in restic's "Preparing a new repository". Others, such as `rclone:`, run programs. Throws
 * `invalid` without the text, which may have a password in it.
 */
export function parseRepository(given: string): Repository {
  const text = given.replace(/(?<=[^/:])\/+$/, '')
  if (text.length > 1024 || /\p{Cc}/u.test(text)) throw invalid(`invalid repository: ${forms}`)
  if (text.startsWith('/')) return { kind: 'directory', text }
  if (s3Pattern.test(text)) return { kind: 's3', text }
  if (/^(s3|https?):[^@]*$/.test(text)) throw invalid(`invalid repository: ${s3Form}`)
  const found = sftpPatterns.map((pattern) => pattern.exec(text)?.groups).find(Boolean)
  if (!found) throw invalid(`invalid repository: ${forms}, and put passwords into the credentials`)
  const address = (found['host'] ?? '').replace(/^\[|\]$/g, '')
  return { kind: 'sftp', text, user: found['user'] ?? '', host: address, port: found['port'] ?? '22' }
}

export type Credentials = Partial<Record<Variable, string>>

/** Without keys, restic would use those of the host, or ask a cloud's metadata service. */
const required: Record<Repository['kind'], Variable[]> = {
  directory: ['RESTIC_PASSWORD'],
  s3: ['RESTIC_PASSWORD', 'AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'],
  sftp: ['RESTIC_PASSWORD', 'SSH_PRIVATE_KEY', 'SSH_KNOWN_HOSTS'],
}

/** They have to fit into a header of a request, in base64. */
export const credentialsBytesMax = 10_000

/** Throws `invalid` with the number of a line, and never with its content. */
export function parseCredentials(content: string, kind: Repository['kind']): Credentials {
  const credentials: Credentials = Object.fromEntries(
    parseEntries(content).map(({ name, value, literal = value }) => [name, literal]),
  )
  const missing = required[kind].filter((name) => !credentials[name])
  if (missing.length > 0) throw invalid(`the credentials lack ${missing.join(' and ')}: add a line NAME=value for each`)
  return credentials
}

/**
 * A sentence if a password without quotes has blanks at its edges, or a comment. A shell would drop those. Here they count,
 * because existing repositories have such passwords.
 */
export function explainStrayText(content: string): string | undefined {
  const { literal = '' } = findPasswordEntry(content) ?? {}
  const stray = /\s#/.test(literal) ? 'a comment after it' : literal !== literal.trim() && 'blanks before or after it'
  if (!stray) return undefined
  return `RESTIC_PASSWORD includes ${stray}. Correct that line of the credentials, or put the value in quotes`
}

/** Throws as `parseCredentials`, but not for what the credentials lack. */
export function findPassword(content: string): string | undefined {
  const entry = findPasswordEntry(content)
  return entry?.literal ?? entry?.value
}

/**
 * The credentials as lines that can be read in only one way. The password loses the blanks and typographic quotes around it,
 * unless they belong to `presentPassword`. Throws `invalid` for a comment after it, which might be a part of it.
 */
export function tidyCredentials(content: string, presentPassword: string | undefined): string {
  const lines = parseEntries(content).map(({ name, value, literal }) => {
    if (literal === undefined || literal === presentPassword) return formatCredential(name, literal ?? value)
    if (/\s#/.test(literal) || value === '') return `${name}=${literal}\n`
    return formatCredential(name, value)
  })
  const stray = explainStrayText(lines.join(''))
  if (stray !== undefined) throw invalid(stray)
  return lines.join('')
}

/** A line of credentials, with the value in quotes if they can hold it. */
export function formatCredential(variable: string, value: string): string {
  const quote = ['"', "'"].find((one) => !value.includes(one)) ?? ''
  return `${variable}=${quote}${value}${quote}\n`
}

function findPasswordEntry(content: string): Credential | undefined {
  return parseEntries(content).findLast(({ name }) => name === 'RESTIC_PASSWORD')
}

function parseEntries(content: string): Credential[] {
  if (Buffer.byteLength(content) > credentialsBytesMax || content.includes('\0'))
    throw invalid(`the credentials must be text of at most ${credentialsBytesMax} bytes`)
  return readCredentials(content)
}
