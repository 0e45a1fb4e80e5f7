import { invalid } from '#base/errors.js'
import { decodeText } from '#base/text-file.js'

/** The hashes that HAProxy checks with crypt(3), as crypt(5) describes them: bcrypt, SHA-2, yescrypt and MD5. */
const hashPatterns = [
  /^\$2[aby]\$(0[4-9]|[12]\d|3[01])\$[./A-Za-z0-9]{53}$/,
  /^\$5\$(rounds=[1-9]\d{3,8}\$)?[./A-Za-z0-9]{1,16}\$[./A-Za-z0-9]{43}$/,
  /^\$6\$(rounds=[1-9]\d{3,8}\$)?[./A-Za-z0-9]{1,16}\$[./A-Za-z0-9]{86}$/,
  /^\$y\$[./A-Za-z0-9]{1,32}\$[./A-Za-z0-9]{1,86}\$[./A-Za-z0-9]{43}$/,
  /^\$1\$[./A-Za-z0-9]{1,8}\$[./A-Za-z0-9]{22}$/,
]

/** HAProxy computes a hash in the thread that serves requests, and aborts if a thread is stuck for two seconds. */
const costlyPattern = /^\$(2[aby]\$(1[3-9]|[23])|[56]\$rounds=\d{7}|y\$(?!j[./0-9A-B]T\$))/

const usersMax = 1000

/**
 * The hash of each user in a file of htpasswd. Throws `invalid` with the number of a wrong line, but never with its
 * text, which may be a password.
 */
export function parseHtpasswd(data: Uint8Array): Map<string, string> {
  const hashes = new Map<string, string>()
  const lines = decodeText(Buffer.from(data), 'the secret').split(/\r\n?|\n/)
  for (const [at, line] of lines.map((one) => one.trim()).entries()) {
    if (line === '' || line.startsWith('#')) continue
    const [user = '', hash] = line.split(':')
    const fault = hashes.has(user) ? 'repeats a user: keep one line for each' : faultOf(user, hash)
    if (fault !== undefined) throw invalid(`line ${at + 1} ${fault}`)
    hashes.set(user, hash ?? '')
  }
  if (hashes.size === 0) throw invalid('it has no user: add a line from "htpasswd -nB USER"')
  if (hashes.size > usersMax) throw invalid(`it has more than ${usersMax} users`)
  return hashes
}

function faultOf(user: string, hash: string | undefined): string | undefined {
  const remedy = 'make it with "htpasswd -nB USER"'
  if (hash === undefined) return `is not USER:HASH: ${remedy}`
  if (!/^[\w.@+-]{1,128}$/.test(user)) return 'needs a user name of 1 to 128 ASCII letters, digits and _.@+-'
  if (hashPatterns.some((pattern) => pattern.test(hash)))
    return costlyPattern.test(hash)
      ? `has a hash that takes too long to check (for bcrypt, a cost above 12): ${remedy}`
      : undefined
  if (hash.startsWith('$$')) return 'has doubled dollar signs, which only Compose files need: write single ones'
  if (/^(\$apr1\$|\{S?SHA\})/.test(hash)) return `has a hash that HAProxy cannot check (apr1 or SHA-1): ${remedy}`
  return `has no complete hash of bcrypt, SHA-2 or yescrypt after the user: ${remedy}`
}
