// The protocol: https://mariadb.com/kb/en/clientserver-protocol/
import { createHash } from 'node:crypto'
import type { Application } from '../../../support/clusters/application.js'
import type { Connection } from '../../../support/clusters/connection.js'

/** The README of the example creates these. */
const [user, password, database] = ['app', 'PASSWORD', 'app']
const Capability = { mysql: 1, connectWithDatabase: 8, protocol41: 0x200, secureConnection: 0x8000 } as const
const Packet = { ok: 0, query: 3, end: 0xfe, error: 0xff } as const

/** Runs one statement, and returns the values of all rows. Each value must be shorter than 251 bytes, and not NULL. */
export function query(application: Application, host: string, sql: string): Promise<string[]> {
  return application.talk(`${host}:3306`, async (connection, isNew) => {
    if (isNew) await logIn(connection)
    send(connection, 0, Buffer.from([Packet.query]), Buffer.from(sql))
    if ((await receive(connection))[0] === Packet.ok) return []
    // The descriptions of the columns come before the rows.
    await receiveUntilEnd(connection)
    return (await receiveUntilEnd(connection)).flatMap(splitRow)
  })
}

const sha1 = (...parts: (string | Buffer)[]): Buffer =>
  parts.reduce((hash, part) => hash.update(part), createHash('sha1')).digest()

/** Answers the server's greeting as `mysql_native_password` does. */
async function logIn(connection: Connection): Promise<void> {
  const greeting = await receive(connection)
  const saltAt = greeting.indexOf(0, 1) + 5
  const salt = [greeting.subarray(saltAt, saltAt + 8), greeting.subarray(saltAt + 27, saltAt + 39)]
  const mask = sha1(...salt, sha1(sha1(password)))
  const proof = Buffer.from(sha1(password).map((byte, index) => byte ^ mask.readUInt8(index)))
  const head = Buffer.alloc(32)
  head.writeUInt32LE(Object.values(Capability).reduce<number>((all, one) => all | one, 0))
  send(connection, 1, head, Buffer.from(`${user}\0`), Buffer.from([proof.length]), proof, Buffer.from(`${database}\0`))
  await receive(connection)
}

function splitRow(row: Buffer): string[] {
  if (row.length === 0) return []
  const end = 1 + row.readUInt8(0)
  return [row.toString('utf8', 1, end), ...splitRow(row.subarray(end))]
}

async function receiveUntilEnd(connection: Connection): Promise<Buffer[]> {
  const packets: Buffer[] = []
  for (let packet = await receive(connection); packet[0] !== Packet.end; packet = await receive(connection))
    packets.push(packet)
  return packets
}

async function receive(connection: Connection): Promise<Buffer> {
  const packet = await connection.read((await connection.read(4)).readUIntLE(0, 3))
  if (packet[0] === Packet.error) throw new Error(packet.toString('utf8', 3))
  return packet
}

function send(connection: Connection, sequence: number, ...parts: Buffer[]): void {
  const body = Buffer.concat(parts)
  const head = Buffer.from([0, 0, 0, sequence])
  head.writeUIntLE(body.length, 0, 3)
  connection.send(Buffer.concat([head, body]))
}
