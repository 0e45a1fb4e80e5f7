import { generateKeyPairSync } from 'node:crypto'

const keyType = 'ssh-ed25519'

/** A new key for ssh, as `ssh-keygen -t ed25519` writes it. The format is in PROTOCOL.key of OpenSSH, and RFC 8709. */
export function createDeployKey(comment: string): { privateKey: string; publicKey: string } {
  const { x = '', d = '' } = generateKeyPairSync('ed25519').privateKey.export({ format: 'jwk' })
  const [point, seed] = [Buffer.from(x, 'base64url'), Buffer.from(d, 'base64url')]
  const publicPart = strings(keyType, point)
  // The two equal numbers at the start show that a passphrase was right.
  const privatePart = Buffer.concat([uint32(0), uint32(0), publicPart, strings(Buffer.concat([seed, point]), comment)])
  const padding = Buffer.from([1, 2, 3, 4, 5, 6, 7].slice(0, -privatePart.length & 7))
  const file = Buffer.concat([
    Buffer.from('openssh-key-v1\0'),
    strings('none', 'none', ''),
    uint32(1),
    strings(publicPart, Buffer.concat([privatePart, padding])),
  ])
  const lines = file.toString('base64').replace(/.{1,70}/g, '$&\n')
  return {
    privateKey: `-----BEGIN OPENSSH PRIVATE KEY-----\n${lines}-----END OPENSSH PRIVATE KEY-----\n`,
    publicKey: `${keyType} ${publicPart.toString('base64')} ${comment}`,
  }
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}

/** Each with its length before it (RFC 4251, section 5). */
function strings(...values: (string | Buffer)[]): Buffer {
  return Buffer.concat(values.flatMap((value) => [uint32(Buffer.byteLength(value)), Buffer.from(value)]))
}
