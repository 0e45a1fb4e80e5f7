import { once } from 'node:events'
import { connect } from 'node:net'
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
      secure: tls === 'implicit',
      // Without this, nodemailer sends in clear text to a server that offers no STARTTLS.
      requireTLS: tls === 'starttls',
      ignoreTLS: tls === 'off',
      ...(secureContext && { tls: { secureContext } }),
      ...(auth && { auth }),
    })
    // The header keeps out-of-office replies away (RFC 3834).
    const headers = { 'Auto-Submitted': 'auto-generated' }
    const mail = { from, to, headers, subject: titleOf(notification), text: fullText(notification.alerts) }
    await transport.sendMail(mail)
  }
  await unlessAborted(send(), signal)
    .catch((thrown: unknown) => Promise.reject(new Error(`${host}:${port}: ${describeFailure(thrown)}`)))
    .finally(() => connection.destroy())
}

/** Leaves out the server's own words, which may quote the login and differ with each attempt. */
function describeFailure(thrown: unknown): string {
  const { command, response, responseCode } = thrown as { command?: string; response?: string; responseCode?: number }
  if (!response) return messageOf(thrown) || (errnoOf(thrown) ?? 'cannot connect')
  if (!responseCode) return 'the server does not speak SMTP'
  if (command === 'STARTTLS') return 'the server offers no STARTTLS: use smtps://, or add tls=off to send in clear text'
  if (errnoOf(thrown) === 'EAUTH') return `the server refuses the user or the password (${responseCode})`
  return `the server answers ${responseCode} to ${command ?? 'the mail'}`
}
