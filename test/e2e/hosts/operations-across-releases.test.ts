import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Outcome } from '../../lab/run-program.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { tryEarlier } from '../../support/releases/run-earlier.js'
import { skipBecause } from '../../support/skip.js'

/** It serves once the test writes "serve" to `/dev/shm/go`, and does not stop while `/dev/shm/stay` exists. */
const script = `trap 'while [ -e /dev/shm/stay ]; do sleep 0.2; done; exit' TERM
until [ -s /dev/shm/go ]; do sleep 0.3; done
grep -q serve /dev/shm/go || exit 1
echo up >/index.html
httpd -f -p 80 -h / & wait`

const ports = { deployed: 8081, restored: 8082, undone: 8083, tested: 8084, broken: 8085 }
type Stack = keyof typeof ports
const stacks = Object.keys(ports) as Stack[]

describe('operations that 0.6.0 has begun, when its daemon is upgraded', function () {
  this.timeout(300_000)
  let lab: Lab
  let host: LabHost
  let outcomes: Record<Stack, Outcome>

  const runEarlier = (...words: string[]): Promise<Outcome> => tryEarlier('0.6.0', host, ...words)
  function deploy(stack: Stack, version: number): Promise<Outcome> {
    const web = {
      image: `app:${version}`,
      pull_policy: 'never',
      command: ['sh', '-c', script],
      healthcheck: { test: 'test -e /index.html', interval: '1m', start_period: '10m', start_interval: '2s' },
      stop_grace_period: '10m',
      ports: [`${ports[stack]}:80`],
      volumes: ['data:/data'],
      deploy: { update_config: { monitor: '1s' }, restart_policy: { condition: 'none' } },
    }
    const file = join(lab.folder, stack, 'compose.yml')
    mkdirSync(join(lab.folder, stack), { recursive: true })
    writeFileSync(file, JSON.stringify({ services: { web }, volumes: { data: {} } }))
    return runEarlier('deploy', '--yes', '-f', file, stack)
  }
  const runIn = (stack: Stack, line: string): Promise<string> =>
    host.skep('service', 'exec', `${stack}_web`, 'sh', '-c', line)
  const listContainers = async (): Promise<string[]> => (await host.skep('ps', '--format', '{{.Names}}')).split('\n')
  async function visit(stack: Stack): Promise<string> {
    const get = async (path: string): Promise<string> =>
      (await host.http(`http://${host.ipv4}:${ports[stack]}${path}`)).body.trim()
    return `${await get('/version')} ${await get('/data/day')}`
  }

  /** Lets each new container go on, until the commands have ended. */
  async function releaseDuring(commands: Promise<Outcome>[], wordFor = (_name: string) => 'serve'): Promise<Outcome[]> {
    let ended: Outcome[] | undefined
    void Promise.all(commands).then((all) => (ended = all))
    const released = new Set<string>()
    const release = async (): Promise<Outcome[] | undefined> => {
      for (const name of await listContainers()) {
        if (released.has(name)) continue
        await host.skep('exec', name, 'sh', '-c', `rm -f /dev/shm/stay; echo ${wordFor(name)} >/dev/shm/go`)
        released.add(name)
      }
      return ended
    }
    return eventually('the commands end', release, { timeoutMs: 180_000, everyMs: 500 })
  }

  async function deployAll(version: number, day: string): Promise<void> {
    for (const { code, stdout, stderr } of await releaseDuring(stacks.map((stack) => deploy(stack, version))))
      assert.equal(code, 0, stdout + stderr)
    await Promise.all(stacks.map((stack) => runIn(stack, `echo ${day} >/data/day`)))
  }

  before(async function () {
    if (!isInHistory('0.6.0')) skipBecause(this, 'the upgrade from 0.6.0 needs the git history: git fetch --unshallow')
    this.timeout(1_200_000)
    lab = await startSwarm({ hosts: 1, managers: 1, daemon: await earlierDaemon('0.6.0') })
    host = lab.host(1)
    const [repository, credentials] = [join(lab.folder, 'repository'), join(lab.folder, 'credentials')]
    await createCheapRepository(repository)
    writeFileSync(credentials, 'RESTIC_PASSWORD=correct horse\n')
    const images = [1, 2, 3].map((n) => ({
      name: `app:${n}`,
      command: ['sh'],
      files: { '/version': { content: `${n}\n` } },
    }))
    writeFileSync(join(lab.folder, 'images.tar'), await busyboxArchive(images))
    await host.skep('load', '-q', '-i', join(lab.folder, 'images.tar'))
    await deployAll(1, 'monday')
    const files = ['--recovery-file', join(lab.folder, 'recovery'), '--credentials-file', credentials]
    const setup = await runEarlier('backup', 'setup', repository, ...files)
    assert.equal(setup.code, 0, setup.stdout + setup.stderr)
    await deployAll(2, 'tuesday')

    // One restore is held before it replaces the data. The other operations are held while their new task starts.
    await runIn('restored', 'touch /dev/shm/stay')
    const earlier = await listContainers()
    const commands: Record<Stack, Promise<Outcome>> = {
      deployed: deploy('deployed', 3),
      restored: runEarlier('backup', 'restore', 'restored', '--yes'),
      undone: runEarlier('stack', 'rollback', 'undone', '--data', '--yes'),
      tested: runEarlier('backup', 'test', 'tested'),
      broken: runEarlier('backup', 'restore', 'broken', '--yes'),
    }
    const areAllHeld = async (): Promise<boolean> =>
      (await listContainers()).filter((name) => !earlier.includes(name)).length === stacks.length - 1 &&
      (await host.skep('service', 'ps', '--no-trunc', 'restored_web')).includes('waits until the data of its stack')
    await eventually('all operations are under way', areAllHeld, { timeoutMs: 120_000, everyMs: 1_000 })
    await host.upgrade()
    const all = await releaseDuring(
      stacks.map((stack) => commands[stack]),
      (name) => (name.startsWith('broken_') ? 'fail' : 'serve'),
    )
    outcomes = Object.fromEntries(stacks.map((stack, at) => [stack, all[at]])) as typeof outcomes
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  function assertExit(stack: Stack, expected: number): void {
    const { code, stdout, stderr } = outcomes[stack]
    assert.equal(code, expected, stdout + stderr)
  }
  const readVerdict = async (stack: Stack): Promise<string> =>
    (await host.skep('stack', 'history', '--format', '{{.Outcome}}: {{.Proof}}', stack)).split('\n').at(-1) ?? ''

  for (const [operation, stack, page] of [
    ['a deployment', 'deployed', '3 tuesday'],
    ['a restore', 'restored', '1 monday'],
    ['a rollback with data', 'undone', '1 monday'],
  ] as const)
    it(`end ${operation} with the judge's verdict`, async () => {
      assertExit(stack, 0)
      assert.equal(await visit(stack), page)
      assert.match(await readVerdict(stack), /^completed: .*site answers/)
    })

  it("end a backup's test, remove its copy, and leave production alone", async () => {
    assertExit('tested', 0)
    assert.equal(await visit('tested'), '2 tuesday')
    assert.deepEqual((await host.skep('stack', 'ls', '--format', '{{.Name}}')).split('\n').sort(), stacks.toSorted())
  })

  it('fail a restore whose application does not start', async () => {
    assertExit('broken', 1)
    assert.doesNotMatch(await readVerdict('broken'), /^completed/)
    assert.match((await host.trySkep('status')).stdout, /PROBLEM.*broken/)
  })
})
