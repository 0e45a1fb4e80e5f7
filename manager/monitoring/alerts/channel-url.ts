import { must } from '#base/assert.js'
import { invalid } from '#base/errors.js'
import type { AlertChannelKind, AlertChannelSpec } from '#model/monitoring/alert.js'

const urlLengthMax = 4_096
const mailAddress = /^[\w.!#$%'*+/=^`{|}~-]+@[a-z0-9][a-z0-9.-]*$/i
const mailExample = 'smtp://USER:PASSWORD@mail.example.com?from=skep@example.com&to=ops@example.com'

export interface MailSettings {
  host: string
  port: number
  tls: 'implicit' | 'starttls' | 'off'
  auth?: { user: string; pass: string }
  from: string
  to: string
}

interface UrlRule {
  matches(url: URL, isHeartbeat: boolean): boolean
  /** Whether such a receiver can notice that heartbeats stop. */
  takesHeartbeats: boolean
  /** Throws `invalid` for a URL that the sender cannot use. */
  check?(url: URL): void
}

/** A channel is of the first kind that matches, so `webhook` stays last. */
const urlRules: Record<AlertChannelKind, UrlRule> = {
  heartbeat: { matches: (_url, isHeartbeat) => isHeartbeat, takesHeartbeats: true },
  smtp: { matches: ({ protocol }) => protocol.startsWith('smtp'), takesHeartbeats: false, check: mailSettingsOf },
  alertmanager: { matches: ({ pathname }) => /\/api\/v2\/alerts\/?$/.test(pathname), takesHeartbeats: false },
  webhook: { matches: () => true, takesHeartbeats: true },
}

/** Throws `invalid` for a URL that no sender can use. The errors never quote it. */
export function checkChannelUrl({ url: text, isHeartbeat }: AlertChannelSpec): void {
  if (text.length > urlLengthMax) throw invalid(`invalid URL: it is longer than ${urlLengthMax} characters`)
  if (!/^(http|smtp)s?:\/\/[^/?#]/i.test(text))
    throw invalid('invalid URL: it must begin with https://, http://, smtp:// or smtps://, and a host')
  if (!URL.canParse(text) || /[#\p{Cc}]/u.test(text))
    throw invalid('invalid URL: check its host and port, and percent-encode special characters, such as %23 for "#"')
  const url = new URL(text)
  credentialsOf(url)
  const rule = urlRules[kindOfChannel({ url: text, isHeartbeat: false })]
  if (isHeartbeat && !rule.takesHeartbeats)
    throw invalid(
      'neither Alertmanager nor a mail server notices that heartbeats stop: give the URL of a service that does, such as ntfy',
    )
  rule.check?.(url)
}

export function kindOfChannel({ url, isHeartbeat }: Omit<AlertChannelSpec, 'name'>): AlertChannelKind {
  const parsed = new URL(url)
  const kinds = Object.keys(urlRules) as AlertChannelKind[]
  return must(
    kinds.find((kind) => urlRules[kind].matches(parsed, isHeartbeat)),
    'a webhook takes any URL',
  )
}

/** The part of the URL that may be shown. Tokens are in the user, the path or the query. */
export function originOf({ url }: AlertChannelSpec): string {
  const { protocol, host } = new URL(url)
  return `${protocol}//${host}`
}

/** Reads the URL here, because nodemailer would take any of its options from the query, even a program to run. */
export function mailSettingsOf(url: URL): MailSettings {
  const refuse = (fault: string): Error => invalid(`invalid mail URL: ${fault}. For example: ${mailExample}`)
  // A plus sign belongs to an address, and does not stand for a space.
  const query = new URLSearchParams(url.search.replaceAll('+', '%2B'))
  if (url.pathname.length > 1 || [...query.keys()].some((key) => !['from', 'to', 'tls'].includes(key)))
    throw refuse('only the parameters from, to and tls may follow the host')
  const from = query.get('from') ?? ''
  const to = query.getAll('to').join()
  if (!mailAddress.test(from)) throw refuse('"from" must be one mail address')
  // If a server refused one of several recipients, each retry would mail the others again.
  if (!mailAddress.test(to)) throw refuse('"to" must be one mail address, so add a channel for each recipient')
  const isImplicit = url.protocol === 'smtps:'
  if (query.has('tls') && (isImplicit || query.get('tls') !== 'off'))
    throw refuse('"tls" can only be "off", and only with smtp://')
  const tls = isImplicit ? 'implicit' : query.has('tls') ? 'off' : 'starttls'
  const auth = credentialsOf(url)
  if (auth && tls === 'off') throw refuse('tls=off would send the password in clear text')
  const port = Number(url.port || { implicit: 465, starttls: 587, off: 25 }[tls])
  return { host: url.hostname.replace(/^\[|\]$/g, ''), port, tls, from, to, ...(auth && { auth }) }
}

function credentialsOf({ username, password }: URL): MailSettings['auth'] {
  if (username === '' && password === '') return undefined
  try {
    return { user: decodeURIComponent(username), pass: decodeURIComponent(password) }
  } catch {
    throw invalid('invalid URL: write "%" in the user and the password as %25')
  }
}
