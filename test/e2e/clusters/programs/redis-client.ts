// The protocol: https://redis.io/docs/latest/develop/reference/protocol-spec/
import type { Application } from '../../../support/clusters/application.js'
import type { Connection } from '../../../support/clusters/connection.js'

export const redisPrograms = ['/usr/bin/redis-server', '/usr/bin/redis-cli']

/** Sends the commands on one connection to `HOST:PORT`, and returns the items of all replies. */
export const send = (application: Application, target: string, ...commands: string[]): Promise<string[]> =>
  application.talk(target, async (connection) => {
    connection.send(commands.map((command) => `${command}\r\n`).join(''))
    return readReplies(connection, commands.length)
  })

async function readReplies(connection: Connection, count: number): Promise<string[]> {
  const items: string[] = []
  for (let left = count; left > 0; left--) items.push(...(await readReply(connection)))
  return items
}

/** The items of a reply. An error is an item that begins with `-`. */
async function readReply(connection: Connection): Promise<string[]> {
  const line = await connection.readLine()
  const length = Number(line.slice(1))
  if (line.startsWith('$')) return [(await connection.read(length + 2)).toString().trimEnd()]
  return line.startsWith('*') ? readReplies(connection, length) : [line]
}
