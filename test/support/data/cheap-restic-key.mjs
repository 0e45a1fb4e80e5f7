// Replaces the key file of the new repository in the directory $RESTIC_REPOSITORY by one with the same password and
// the lowest cost of scrypt. Standard input has the output of `restic cat masterkey`.
// The format is described in restic's design document, https://restic.readthedocs.io/en/latest/100_references.html.
import { createCipheriv, createHash, randomBytes, scryptSync } from 'node:crypto'
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const readLittleEndian = (bytes) => BigInt(`0x${Buffer.from(bytes).reverse().toString('hex')}`)

/** RFC 8439, section 2.5. Node.js has it only as a part of another cipher. */
function poly1305(message, r, s) {
  const factor = readLittleEndian(r) & 0x0ffffffc0ffffffc0ffffffc0fffffffn
  let sum = 0n
  for (let at = 0; at < message.length; at += 16)
    sum = ((sum + readLittleEndian([...message.subarray(at, at + 16), 1])) * factor) % (2n ** 130n - 5n)
  const tag = BigInt.asUintN(128, sum + readLittleEndian(s))
  return Buffer.from(tag.toString(16).padStart(32, '0'), 'hex').reverse()
}

function seal(plain, key) {
  const nonce = randomBytes(16)
  const encrypted = createCipheriv('aes-256-ctr', key.subarray(0, 32), nonce).update(plain)
  const mask = createCipheriv('aes-128-ecb', key.subarray(32, 48), null).update(nonce)
  return Buffer.concat([nonce, encrypted, poly1305(encrypted, key.subarray(48), mask)])
}

const masterKey = JSON.stringify(JSON.parse(readFileSync(0, 'utf8')))
const folder = join(process.env.RESTIC_REPOSITORY, 'keys')
const oldPath = join(folder, readdirSync(folder)[0])
const old = JSON.parse(readFileSync(oldPath, 'utf8'))
const cost = { N: 2, r: 1, p: 1 }
const key = scryptSync(process.env.RESTIC_PASSWORD, Buffer.from(old.salt, 'base64'), 64, cost)
const text = JSON.stringify({ ...old, ...cost, data: seal(masterKey, key).toString('base64') })
writeFileSync(join(folder, createHash('sha256').update(text).digest('hex')), text, { mode: 0o400 })
rmSync(oldPath)
