import { strict as assert } from 'node:assert'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine } from './support/run-line.js'

describe('a swarm to which a stack has migrated', () => {
  let daemon: ManagerDaemon
  beforeEach(async () => void (daemon = await startManagerDaemon(1)))
  afterEach(() => daemon[Symbol.asyncDispose]())

  async function run(line: string, stdin = ''): ReturnType<typeof runLine> {
    const result = await runLine(line, { host: daemon.host, stdin })
    await daemon.manager.pass(20_000, 2_000)
    return result
  }

  it('ignores the keys that Docker has ignored, until the label is removed', async () => {
    const deploy = (db: string, web: string, flag = '--plan'): ReturnType<typeof runLine> =>
      run(
        `stack deploy --resolve-image never ${flag} -c - shop`,
        `services: {db: {image: db, ${db}}, web: {image: web, ${web}}}`,
      )
    const moved = 'deploy: {labels: [skep.migration.ignore-keys=true]}'
    await deploy(moved, moved, '-y')
    assert.match(
      (await deploy('tmpfs: /data', '')).stderr,
      /^\S.*:\d+: services.db.tmpfs has no effect, as under Docker/,
    )
    // A migration reads no file.
    await daemon.manager.store.update((tx) => {
      const { reading: _, ...stack } = tx.get('stack', 'shop') ?? assert.fail('no stack')
      tx.update('stack', stack)
    })
    const db = 'tmpfs: /data, network_mode: host, privileged: true, restart: "no", container_name: pg, shm_size: 1g'
    const web = 'oom_score_adj: 5, links: ["db:sql"], networks: {default: {ipv4_address: 10.0.1.9}}'
    const { stdout, stderr } = await deploy(db, web)
    assert.equal(stdout, 'Nothing to do.\n', stderr)
    assert.match(stderr, /Ignoring container_name, network_mode, privileged, restart, shm_size, tmpfs of shop_db/)
    assert.match(stderr, /Ignoring depends_on, links, oom_score_adj, the fixed addresses of shop_web/)
    assert.match((await deploy('', 'depends_on: {db: {condition: service_healthy}}')).stdout, /web: depends_on only/)
    await run(`${/"skep (.* shop_db)"/.exec(stderr)?.[1]} -d`)
    assert.match((await deploy('tmpfs: /data', '')).stdout, /^db: .*\/data/s)
  })

  it('keeps the record of the way back, until the stack has returned or the record is emptied', async () => {
    const recordOf = (Phase: string): string => JSON.stringify([{ Names: ['shop'], Services: [], Places: [], Phase }])
    for (const content of [recordOf('in-docker'), '[]\n', 'other text']) {
      await run('config create skep-migration -', recordOf('in-skep'))
      assert.match((await run('config rm skep-migration')).stderr, /in use by the migration of shop/)
      await run('config update skep-migration -', content)
      assert.equal((await run('config rm skep-migration')).stdout, 'skep-migration\n')
    }
  })
})
