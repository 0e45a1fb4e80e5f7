import { invalid } from '#base/errors.js'

const keyPattern = /(?:^|\s)((?:ssh-(?:ed25519|rsa)|ecdsa-sha2-nistp\d{3}) AAAA[\w+/]+=*)(?:\s|$)/

/**
 * The keys in lines of `ssh-keyscan`, `known_hosts` or a public key's file, each as `TYPE BASE64`, without those that a
 * line revokes. Throws `invalid` for a key that was cut short, and if all are revoked.
 */
export function findHostKeys(text: string): string[] {
  const keysOf = (kind: RegExp): string[] =>
    text.split('\n').flatMap((line) => (kind.test(line) && keyPattern.exec(line)?.[1]) || [])
  // A line with a marker names an authority, or a key that was revoked (sshd(8)).
  const [listed, revoked] = [keysOf(/^\s*[^\s#@]/), keysOf(/^\s*@revoked\s/)]
  if (!listed.every(isComplete))
    throw invalid('the host key is incomplete. Give the whole line that "ssh-keyscan" prints, in quotes')
  const keys = listed.filter((key) => !revoked.includes(key))
  if (keys.length === 0 && listed.length > 0)
    throw invalid("the server's host key is marked as revoked. Give its present key with --host-key")
  return keys
}

/** A key is its type and then one or two fields, each after its length (RFC 4253 6.6, RFC 5656 3.1, RFC 8709 4). */
function isComplete(key: string): boolean {
  const [type, encoded = ''] = key.split(' ')
  const bytes = Buffer.from(encoded, 'base64')
  let end = 0
  for (let fields = type === 'ssh-ed25519' ? 2 : 3; fields > 0; fields--) {
    if (end + 4 > bytes.length) return false
    end += 4 + bytes.readUInt32BE(end)
  }
  return end === bytes.length
}
