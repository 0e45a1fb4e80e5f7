// The protocol: https://www.postgresql.org/docs/15/protocol-message-formats.html
import { createHash, createHmac, pbkdf2Sync, randomUUID } from 'node:crypto'
import type { Application } from './application.js'
import type { Connection } from './connection.js'

const protocolVersion = 3 << 16

/** Runs SQL in the database `postgres`, and returns the first column of each row. */
export function query(
  application: Application,
  host: string,
  password: string,
  sql: string,
  user = 'postgres',
): Promise<string[]> {
  return application.talk(`${host}:5432`, async (connection, isNew) => {
    if (isNew) await logIn(connection, user, password)
    send(connection, 'Q', `${sql}\0`)
    return readRows(connection)
  })
}

/** SCRAM-SHA-256, as in RFC 5802. */
async function logIn(connection: Connection, user: string, password: string): Promise<void> {
  send(connection, '', int32(protocolVersion), `user\0${user}\0database\0postgres\0\0`)
  await receive(connection)
  const first = `n=,r=${randomUUID()}`
  send(connection, 'p', 'SCRAM-SHA-256\0', int32(first.length + 3), `n,,${first}`)
  const challenge = (await receive(connection)).body.subarray(4).toString()
  const [nonce, salt = '', iterations] = challenge.split(',').map((field) => field.slice(2))
  const salted = pbkdf2Sync(password, Buffer.from(salt, 'base64'), Number(iterations), 32, 'sha256')
  const key = createHmac('sha256', salted).update('Client Key').digest()
  const final = `c=biws,r=${nonce}`
  const storedKey = createHash('sha256').update(key).digest()
  const signature = createHmac('sha256', storedKey).update(`${first},${challenge},${final}`).digest()
  const proof = Buffer.from(key.map((byte, index) => byte ^ signature.readUInt8(index)))
  send(connection, 'p', `${final},p=${proof.toString('base64')}`)
  await readRows(connection)
}

/** Reads until the server is ready for a query. */
async function readRows(connection: Connection): Promise<string[]> {
  const rows: string[] = []
  for (;;) {
    const { type, body } = await receive(connection)
    if (type === 'Z') return rows
    if (type === 'D') rows.push(body.toString('utf8', 6, 6 + body.readInt32BE(2)))
  }
}

/** Also throws for a warning: PostgreSQL gives one for a commit that the synchronous replica has not confirmed. */
async function receive(connection: Connection): Promise<{ type: string; body: Buffer }> {
  const header = await connection.read(5)
  const [type, body] = [header.toString('latin1', 0, 1), await connection.read(header.readInt32BE(1) - 4)]
  if (type === 'E' || (type === 'N' && body.includes('SWARNING\0')))
    throw new Error(/\0M([^\0]*)/.exec(body.toString())?.[1])
  return { type, body }
}

function send(connection: Connection, type: string, ...parts: (string | Buffer)[]): void {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)))
  connection.send(Buffer.concat([Buffer.from(type), int32(body.length + 4), body]))
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}
