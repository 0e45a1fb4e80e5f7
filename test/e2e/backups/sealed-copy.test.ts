import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { converged, printLogs, startSwarm, type TaskJson } from '../../lab/swarm.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { postgresImage, postgresPrograms } from '../../support/images/postgres-image.js'
import { PacketCapture } from '../../support/networks/packet-capture.js'

const patiently = { timeoutMs: 600_000 }
const waysOut = ['ipv4', 'ipv6', 'dns']
const waysToNode = ['node', 'port']

/** Each packet names its way and its sender. The file /tmp/original exists only in the containers of the original. */
const callerScript = (outside: LabHost, host: LabHost): string => `
who=copy; [ -e /tmp/original ] && who=original
call() { timeout 2 nslookup "$who-by-$1.test." $2 >/dev/null 2>&1 & }
call ipv4 ${outside.ipv4}; call ipv6 ${outside.ipv6}; call dns
call node ${host.ipv4}; call port ${host.ipv4}:5353
wait
echo "$who-by-log" >/proc/1/fd/1
touch "/files/$who"
`

const composeFile = (outside: LabHost, files: string): string => `
x-caller: &caller
  image: busybox
  command: [sleep, "1000000"]
  stop_grace_period: 0s
  dns: ["${outside.ipv4}"]
  configs: [call]
  volumes: ["${files}:/files"]
  x-backup-check: test -e /files/original && sh /call
services:
  db:
    image: postgres
    stop_signal: SIGINT
    dns: ["${outside.ipv4}"]
    healthcheck: { disable: true }
    volumes: ["data:/data"]
    secrets: [password]
    deploy: { restart_policy: { delay: 1s } }
    x-backup-check: psql -h shop_db -Atc 'select item from orders' | grep -x honey && grep -q sesame /run/secrets/password
  app:
    <<: *caller
    ports: ["5353:53/udp"]
    logging: { driver: syslog, options: { syslog-address: "udp://${outside.ipv4}:514" } }
  agent:
    <<: *caller
    network_mode: host
networks: { default: { enable_ipv6: true } }
volumes: { data: {} }
configs: { call: { file: ./call.sh } }
secrets: { password: { file: ./password } }
`

describe('the sealed copy of a backup', function () {
  this.timeout(900_000)
  let lab: Lab
  let host: LabHost
  let files: string

  const onHost = (...words: string[]): string[] => ['-H', `unix://${host.socketPath}`, ...words]
  const skep = (...words: string[]): Promise<string> => host.runSkepOk(onHost(...words), patiently)
  const runIn = (service: string, line: string): Promise<string> => skep('service', 'exec', service, 'sh', '-c', line)

  async function assertNothingIsLeft(): Promise<void> {
    const paths = ['/services', '/tasks', '/networks', '/secrets', '/configs', '/volumes', '/containers/json?all=1']
    for (const path of [...paths, '/skep/v1/stacks'])
      await eventually(
        `${path} lists no copy`,
        async () => !JSON.stringify(await host.getJson(path)).includes('skep-backup-test'),
      )
  }

  before(async () => {
    lab = await startSwarm({ hosts: 1, managers: 1 })
    host = lab.host(1)
    const [project, repository] = [join(lab.folder, 'shop'), join(lab.folder, 'repository')]
    files = join(lab.folder, 'files')
    for (const directory of [project, files]) mkdirSync(directory)
    const write = (name: string, content: string | Uint8Array): string => {
      writeFileSync(join(project, name), content, { mode: 0o600 })
      return join(project, name)
    }
    await skep('load', '-q', '-i', write('postgres.tar', await busyboxArchive([postgresImage('postgres')])))
    write('call.sh', callerScript(lab.outside, host))
    write('password', 'sesame')
    const file = write('compose.yaml', composeFile(lab.outside, files))
    await Promise.all([
      skep('stack', 'deploy', '-d', '--resolve-image', 'never', '-c', file, 'shop'),
      createCheapRepository(repository),
    ])
    for (const service of ['shop_app', 'shop_agent']) {
      await converged(host, service, 1, patiently.timeoutMs)
      await runIn(service, 'touch /tmp/original /files/original')
    }
    const order = ['psql', '-h', '127.0.0.1', '-c', "create table if not exists orders as select 'honey' as item"]
    await eventually(
      'the database takes an order',
      async () => (await host.trySkep('service', 'exec', 'shop_db', ...order)).code === 0,
      patiently,
    )
    const credentials = write('credentials', 'RESTIC_PASSWORD=correct horse\n')
    await skep(
      'backup',
      'setup',
      repository,
      '--credentials-file',
      credentials,
      '--recovery-file',
      join(lab.folder, 'recovery'),
    )
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('passes a test with PostgreSQL, reaches nobody whom the original reaches, and leaves nothing', async () => {
    using outside = new PacketCapture(lab.outside.netns)
    using onNode = new PacketCapture(host.netns)
    const output = await skep('backup', 'test', 'shop')
    assert.match(output, /In the test copy, app runs without the log driver syslog, published ports\./)
    assert.match(output, /agent runs without the network host\./)
    assert.match(output, /of shop, from .*, was restored and works/)
    await assertNothingIsLeft()
    assert.deepEqual(readdirSync(files), ['original'])
    assert.deepEqual([outside.holds('copy-by-'), onNode.holds('copy-by-')], [false, false])

    const seen = { outside: '', onNode: '' }
    await eventually('the original gets through in every way', async () => {
      await Promise.all(['shop_app', 'shop_agent'].map((service) => runIn(service, 'sh /call')))
      seen.outside += Buffer.concat(outside.take()).toString('latin1')
      seen.onNode += Buffer.concat(onNode.take()).toString('latin1')
      const has = (text: string, ways: string[]): boolean => ways.every((way) => text.includes(`original-by-${way}`))
      return has(seen.outside, [...waysOut, 'log']) && has(seen.onNode, waysToNode)
    })
  })

  it('is reached by exec, logs and port-forward', async () => {
    await skep('backup', 'restore', 'shop', '--as', 'trial', '--yes')
    await eventually('the database is ready', async () => {
      const { stdout, stderr } = await host.trySkep('service', 'logs', 'trial_db')
      return `${stdout}${stderr}`.includes('ready to accept connections')
    })
    assert.equal(await runIn('trial_app', 'ls /files'), 'original')
    const words = [join(programsFolder, 'skep'), ...onHost('port-forward', 'trial_db', '6543:5432')]
    const forwarder = host.spawn(process.execPath, words, { stdio: 'ignore' })
    const closed = once(forwarder, 'close')
    try {
      const query = ['-h', '127.0.0.1', '-p', '6543', '-U', 'postgres', '-Atc', 'select item from orders']
      await eventually(
        'the copy answers',
        async () => (await host.run(join(postgresPrograms(), 'psql'), query)).stdout === 'honey\n',
      )
    } finally {
      forwarder.kill()
      await closed
    }
    await skep('stack', 'rm', 'trial')
  })

  it('fails a test if the database is damaged, although it has no health check', async () => {
    // The server that runs does not read this file again, and never writes it.
    await runIn('shop_db', 'echo damaged >/data/postgres/PG_VERSION')
    await skep('backup', 'now', 'shop')
    let hasEnded = false
    const tested = host.runSkep(onHost('backup', 'test', 'shop'), patiently).finally(() => (hasEnded = true))
    const countFailed = async (): Promise<number> =>
      (await host.getJson<TaskJson[]>('/tasks')).filter(({ Status }) => Status.State === 'failed').length
    await eventually('the copy keeps crashing', async () => hasEnded || (await countFailed()) >= 3, patiently)
    assert.doesNotMatch((await host.trySkep('doctor')).stdout, /skep-backup-test|have never begun/)
    const { code, stderr } = await tested
    assert.match(stderr, /has failed its test\. db exited with code 1\.[^]*is not a valid data directory/)
    assert.equal(code, 1)
    await assertNothingIsLeft()
  })
})
