import { invalid } from '#base/errors.js'

/** All that a user needs to get a key. */
export interface Invitation {
  name: string
  secret: string
  /** The SHA-256 of the API port's CA certificate in hex, by which the client recognises the swarm's managers. */
  caDigest: string
  /** Each is `host:port`. */
  managers: string[]
}

/** `SKEPINV-1-<digest>-<secret>-<name and addresses in base64url>`: one word that needs no quotes. */
export function formatInvitation({ name, secret, caDigest, managers }: Invitation): string {
  // The final semicolon shows that nothing was cut off.
  const rest = Buffer.from(`${name} ${managers.join(' ')};`).toString('base64url')
  return `SKEPINV-1-${caDigest}-${secret}-${rest}`
}

/** Removes the line breaks, spaces and quotes that mail, chat and files of variables add to an invitation or a key. */
export function cleanPasted(text: string): string {
  return text.replace(/[\s\u200b"'`“”‘’]/g, '')
}

/** Throws `invalid`, without repeating the text. */
export function parseInvitation(text: string): Invitation {
  const [, caDigest, secret, rest = ''] =
    /^SKEPINV-1-([0-9a-f]{64})-([0-9a-z]{25})-([\w-]+)$/.exec(cleanPasted(text)) ?? []
  const [, name, managers] = /^([\w.@-]+) ([\w.:[\] -]+);$/.exec(Buffer.from(rest, 'base64url').toString()) ?? []
  if (!caDigest || !secret || !name || !managers)
    throw invalid('invalid invitation: copy the whole line that "skep user create" or "skep user invite" has printed')
  return { name, secret, caDigest, managers: managers.split(' ') }
}
