import { strict as assert } from 'node:assert'
import type { Application } from '../../../support/clusters/application.js'
import { threeMembers, type Program } from '../../../support/clusters/program.js'
import { filesWithLibraries } from '../../../support/engine/host-files.js'
import { ownedBy } from '../../../support/images/busybox-image.js'
import { example } from './example.js'
import { redisPrograms, send } from './redis-client.js'

const members = threeMembers('redis-')
const sentinels = threeMembers('sentinel-')
const primary = 'redis:6379'

/** Redis answers before it replicates, so a write counts only once a replica has confirmed it. */
async function set(application: Application, key: string, value: string): Promise<void> {
  assert.match(String(await send(application, primary, `SET ${key} ${value}`, 'WAIT 1 0')), /^\+OK,:[12]$/)
}

async function findPrimary(application: Application): Promise<string> {
  const [, name = ''] = await send(application, primary, 'CONFIG GET replica-announce-ip')
  assert.ok(members.includes(name), `"${name}" is no member`)
  return name
}

export const sentinel: Program = {
  name: 'Redis Sentinel',
  stack: 'kv',
  needs: redisPrograms,
  makeImage: () => ({
    name: 'redis:7',
    command: ['redis-server'],
    workingDir: '/data',
    files: { ...filesWithLibraries(redisPrograms), ...ownedBy('redis', '/data') },
  }),
  ...example('redis-sentinel'),
  services: ['redis', 'sentinel'],
  quorums: [
    { members, port: 6379 },
    { members: sentinels, port: 26379 },
  ],
  write: (application, number) => set(application, String(number), '1'),
  read: async (application) => (await send(application, primary, 'KEYS [0-9]*')).map(Number),
  async assertWhole(application) {
    const replication = String(await send(application, primary, 'INFO replication'))
    assert.equal(replication.match(/state=online/g)?.length, 2, replication)
    const agreed = new RegExp(`status=ok,address=${await findPrimary(application)}:6379,slaves=2,sentinels=3`)
    for (const name of sentinels)
      assert.match(String(await send(application, `${name}:26379`, 'INFO sentinel')), agreed)
  },
  findPrimary,
  catchUpLimit: {
    name: 'repl-backlog-size, 1 MB',
    async exceed(application) {
      for (let count = 0; count < 64; count++) await set(application, 'ballast', 'x'.repeat(32_768))
    },
    evidence: [/Unable to partial resync .* for lack of backlog/, /MASTER <-> REPLICA sync: Finished with success/],
  },
  firstVolume: 'kv_redis-1',
}
