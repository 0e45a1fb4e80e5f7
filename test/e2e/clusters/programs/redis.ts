// The protocol and its redirections: https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/
import { strict as assert } from 'node:assert'
import type { Application } from '../../../support/clusters/application.js'
import type { Connection } from '../../../support/clusters/connection.js'
import { threeMembers, type Program } from '../../../support/clusters/program.js'
import { filesWithLibraries } from '../../../support/engine/host-files.js'
import { replicasWithVolumes } from './compose-file.js'

const programs = ['/usr/bin/redis-server', '/usr/bin/redis-cli']
const members = threeMembers('redis-')
const hashSlots = ['0 5460', '5461 10922', '10923 16383']

/** Three masters without replicas, which sync each write before they acknowledge it. */
const configuration = `cluster-enabled yes
cluster-require-full-coverage no
appendonly yes
appendfsync always
protected-mode no
dir /data
`

/** The items of a reply. An error is an item that begins with `-`. */
async function readReply(connection: Connection): Promise<string[]> {
  const line = await connection.readLine()
  const length = Number(line.slice(1))
  if (line.startsWith('$')) return [(await connection.read(length + 2)).toString().trimEnd()]
  if (!line.startsWith('*')) return [line]
  const items: string[] = []
  while (items.length < length) items.push(...(await readReply(connection)))
  return items
}

const send = (application: Application, host: string, command: string): Promise<string[]> =>
  application.talk(`${host}:6379`, (connection) => {
    connection.send(`${command}\r\n`)
    return readReply(connection)
  })

/** Redis Cluster knows its members by their addresses, and stores those. */
export const redis: Program = {
  name: 'Redis Cluster',
  stack: 'cache',
  needs: programs,
  makeImage: () => ({
    name: 'redis',
    command: ['redis-server', '/redis.conf'],
    files: { ...filesWithLibraries(programs), '/redis.conf': { content: configuration } },
  }),
  services: ['redis'],
  writeFiles: replicasWithVolumes('redis', {
    image: 'redis',
    'x-traffic-check': { test: 'redis-cli cluster info | grep -q cluster_state:ok', interval: '2s', timeout: '10s' },
  }),
  quorums: [{ members, port: 6379 }],
  async initialize(application) {
    for (const [index, member] of members.entries()) {
      await send(application, member, `CLUSTER ADDSLOTSRANGE ${hashSlots[index]}`)
      const [, address] = /laddr=([\d.]+)/.exec(String(await send(application, member, 'CLIENT INFO'))) ?? []
      await send(application, 'redis-1', `CLUSTER MEET ${address} 6379`)
    }
  },
  async write(application, number, failures) {
    // The tag chooses the master. It changes now and then, and when a master is away.
    const key = `{${Math.floor(number / 10) + failures}}${number}`
    const set = async (host: string): Promise<string> => String(await send(application, host, `SET ${key} 1`))
    const reply = await set('redis')
    const [, owner] = /^-MOVED \d+ ([\d.]+)/.exec(reply) ?? []
    assert.equal(owner === undefined ? reply : await set(owner), '+OK')
  },
  async read(application) {
    const keys = await Promise.all(members.map((member) => send(application, member, 'KEYS *')))
    return keys.flat().map((key) => Number(key.split('}')[1]))
  },
  async assertWhole(application) {
    for (const member of members) {
      assert.match(String(await send(application, member, 'CLUSTER INFO')), /state:ok.*slots_ok:16384/s)
      const nodes = String(await send(application, member, 'CLUSTER NODES'))
      assert.equal(nodes.match(/ connected/g)?.length, 3, nodes)
    }
  },
}
