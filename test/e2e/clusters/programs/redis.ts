// The protocol and its redirections: https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/
import { strict as assert } from 'node:assert'
import type { Application } from '../../../support/clusters/application.js'
import { readGuideCheck } from '../../../support/clusters/guide-checks.js'
import { threeMembers, type Program } from '../../../support/clusters/program.js'
import { filesWithLibraries } from '../../../support/engine/host-files.js'
import { patientCheck, replicasWithVolumes } from './compose-file.js'
import { redisPrograms, send } from './redis-client.js'

const members = threeMembers('shard-')
const hashSlots = ['0 5460', '5461 10922', '10923 16383']

/** Three masters without replicas, which sync each write before they acknowledge it. */
const configuration = `cluster-enabled yes
cluster-require-full-coverage no
appendonly yes
appendfsync always
protected-mode no
dir /data
`

const ask = (application: Application, host: string, command: string): Promise<string[]> =>
  send(application, `${host}:6379`, command)

/** Redis Cluster knows its members by their addresses, and stores those. */
export const redis: Program = {
  name: 'Redis Cluster',
  stack: 'cache',
  needs: redisPrograms,
  makeImage: () => ({
    name: 'redis-cluster',
    command: ['redis-server', '/redis.conf'],
    files: { ...filesWithLibraries(redisPrograms), '/redis.conf': { content: configuration } },
  }),
  services: ['shard'],
  writeFiles: replicasWithVolumes('shard', {
    image: 'redis-cluster',
    'x-traffic-check': { ...readGuideCheck('Redis Cluster'), ...patientCheck },
  }),
  quorums: [{ members, port: 6379 }],
  async initialize(application) {
    for (const [index, member] of members.entries()) {
      await ask(application, member, `CLUSTER ADDSLOTSRANGE ${hashSlots[index]}`)
      const [, address] = /laddr=([\d.]+)/.exec(String(await ask(application, member, 'CLIENT INFO'))) ?? []
      await ask(application, 'shard-1', `CLUSTER MEET ${address} 6379`)
    }
  },
  async write(application, number, failures) {
    // The tag chooses the master. It changes now and then, and when a master is away.
    const key = `{${Math.floor(number / 10) + failures}}${number}`
    const set = async (host: string): Promise<string> => String(await ask(application, host, `SET ${key} 1`))
    const reply = await set('shard')
    const [, owner] = /^-MOVED \d+ ([\d.]+)/.exec(reply) ?? []
    assert.equal(owner === undefined ? reply : await set(owner), '+OK')
  },
  async read(application) {
    const keys = await Promise.all(members.map((member) => ask(application, member, 'KEYS *')))
    return keys.flat().map((key) => Number(key.split('}')[1]))
  },
  async assertWhole(application) {
    for (const member of members) {
      assert.match(String(await ask(application, member, 'CLUSTER INFO')), /state:ok.*slots_ok:16384/s)
      const nodes = String(await ask(application, member, 'CLUSTER NODES'))
      assert.equal(nodes.match(/ connected/g)?.length, 3, nodes)
    }
  },
}
