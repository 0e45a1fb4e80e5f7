import { once } from 'node:events'
import { connect } from 'node:net'
import { hostname } from 'node:os'
import type { SecureContext } from 'node:tls'
import { createTransport } from 'nodemailer'
import { unlessAborted } from '#base/abort.js'
import { errnoOf, messageOf } from '#base/errors.js'
import type { MailSettings } from '../channel-url.js'
import type { Notification } from '../notification.js'
import { fullText, titleOf } from '../text.js'

/** Sends one plain-text mail. The options are described at https://nodemailer.com/smtp. */
export async function sendMail(
  { host, port, tls, auth, from, to }: MailSettings,
  notification: Notification,
  secureContext: SecureContext | undefined,
  signal: AbortSignal,
): Promise<void> {
  // The connection is opened here, because nodemailer cannot abort a mail.
  const connection = connect({ host, port }).on('error', () => undefined)
  const send = async (): Promise<void> => {
    await once(connection, 'connect')
    const transport = createTransport({
      host,
      port,
      connection,
      name: greetingName(hostname(), from),
      secure: tls === 'implicit',
      // Without this, nodemailer sends in clear text to a server that offers no STARTTLS.
      requireTLS: tls === 'starttls',
      ignoreTLS: tls === 'off',
      ...(secureContext && { tls: { secureContext } }),
      ...(auth && { auth }),
    })
    // The header keeps out-of-office replies away (RFC 3834).
    const headers = { 'Auto-Submitted': 'auto-generated' }
    const mail = { from, to, headers, subject: titleOf(notification), text: fullText(notification) }
    await transport.sendMail(mail)
  }
  await unlessAborted(send(), signal)
    .catch((thrown: unknown) => Promise.reject(new Error(`${host}:${port}: ${describeFailure(thrown)}`)))
    .finally(() => connection.destroy())
}

/**
 * The name for `EHLO`. On a host without a full name, nodemailer would greet with `[127.0.0.1]`, which the relay of
 * Google Workspace refuses (nodemailer/nodemailer#1742).
 */
export function greetingName(hostName: string, from: string): string {
  const isFullName = /^([a-z0-9-]+\.)+(?!(local|localdomain|localhost)$)[a-z][a-z0-9-]*$/i.test(hostName)
  return isFullName ? hostName : from.slice(from.lastIndexOf('@') + 1)
}

/** Microsoft 365 answers with this where it has turned off logins with a password. */
const passwordsOffCode = '5.7.30'

/** Leaves out the server's own words, which may quote the login and differ with each attempt. */
function describeFailure(thrown: unknown): string {
  const { command, response, responseCode } = thrown as { command?: string; response?: string; responseCode?: number }
  if (!response) return messageOf(thrown) || (errnoOf(thrown) ?? 'cannot connect')
  if (!responseCode) return 'the server does not speak SMTP'
  if (command === 'STARTTLS') return 'the server offers no STARTTLS: use smtps://, or add tls=off to send in clear text'
  // The enhanced status code (RFC 3463) tells causes apart, and holds no secret.
  const enhanced = /^\d{3}[ -]([45]\.\d{1,3}\.\d{1,3})\b/.exec(response)?.[1]
  const codes = enhanced === undefined ? responseCode : `${responseCode} ${enhanced}`
  if (enhanced === passwordsOffCode)
    return `the server accepts no login with a password (${codes}): use a relay that needs no login, or a webhook`
  if (errnoOf(thrown) === 'EAUTH') return `the server refuses the user or the password (${codes})`
  return `the server answers ${codes} to ${command ?? 'the mail'}`
}
