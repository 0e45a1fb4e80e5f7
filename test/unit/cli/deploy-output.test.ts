import { strict as assert } from 'node:assert'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Clock } from '#base/clock.js'
import { errorFields } from '#model/monitoring/failure-message.js'
import type { Site } from '#model/monitoring/site.js'
import { questions } from '#model/questions/questions.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { noAnswers } from '#test/support/cluster/asked-nodes.js'
import type { Behaviour } from '#test/support/cluster/fake-agent.js'
import { answerSnapshots } from '#test/support/data/snapshot-answers.js'
import { readScreen } from '#test/support/terminal-screen.js'
import { runLine } from './support/run-line.js'

const shop = readFileSync(join(import.meta.dirname, '../../../examples/shop/compose.yml'), 'utf8')
const result = ['Stack shop has started, and its site answers.', 'Service shop_web answers at https://shop.test']

describe('the output of a deployment', function () {
  this.timeout(120_000)
  let daemon: ManagerDaemon
  let folder: string
  /** The log of every task. */
  let log: string[]
  let isSiteBroken: () => boolean

  async function askSites(): Promise<Site[]> {
    const site = { Kind: 'route', Address: 'https://shop.test', Service: 'shop_web' } as const
    return isSiteBroken()
      ? [{ ...site, State: 'fails', Status: 500, Detail: 'status 500' }]
      : [{ ...site, State: 'answers', Status: 200, Detail: '' }]
  }

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skep-output-'))
    writeFileSync(join(folder, '.env'), 'DOMAIN=shop.test\nPOSTGRES_PASSWORD=secret\n')
    ;[log, isSiteBroken] = [['listening'], () => false]
    daemon = await startManagerDaemon(
      1,
      (control) => ({
        ...control,
        async *serviceLogs({ taskIds: [taskId = ''] }, { tail }) {
          const source = { serviceId: 's1', nodeId: 'n1', taskId, stream: 'stdout' } as const
          const time = { timestampMs: 0, timestamp: new Date(0).toISOString() }
          yield log.slice(-tail).map((line) => ({ ...source, ...time, data: Buffer.from(`${line}\n`) }))
        },
      }),
      undefined,
      askSites,
    )
    const { backends, manager } = daemon
    const version = await backends.system.version()
    backends.system.version = async () => ({ ...version, Platform: { Name: 'skep' } })
    backends.images.distribution = async () => ({
      Descriptor: { mediaType: '', digest: `sha256:${'1'.repeat(64)}`, size: 1 },
      Platforms: [{ architecture: 'amd64', os: 'linux' }],
    })
    await skep('network create --driver overlay --ingress ingress')
    const answers = noAnswers().set(questions.lastOutput, () => 'the kept log')
    manager.askNode = answerSnapshots(manager.clock, (_node, kind, body) => answers.answer(kind, body))
    manager.agent.container = { ...manager.agent.container, containerId: 'c1' }
    manager.agent.failure = errorFields({ kind: 'exited', exitCode: 62 })
    manager.agent.behave = ({ spec: { container } }): Behaviour => {
      if (container?.args.includes('migrate')) return 'complete'
      if (container?.image.startsWith('bad')) return 'fail'
      return container?.image.startsWith('slow') || container?.env.includes('SLOW=1') ? 'late' : 'run'
    }
  })
  afterEach(async () => {
    await daemon[Symbol.asyncDispose]()
    rmSync(folder, { recursive: true })
  })

  /** The swarm's clock. A second passes between two polls, however busy the machine is. */
  function steppedClock(): Clock {
    const { manager } = daemon
    return {
      nowMs: () => manager.clock.nowMs(),
      monotonicMs: () => manager.clock.monotonicMs(),
      setTimer(delayMs, callback) {
        if (delayMs > 200) return manager.clock.setTimer(delayMs, callback)
        void manager.pass(1_000, 1_000).then(callback)
        return { cancel: () => undefined }
      },
    }
  }

  /** Returns the lines that stay on the screen or in the log. */
  async function skep(line: string, { code = 0, terminal = false } = {}): Promise<string[]> {
    const outcome = await runLine(line, { host: daemon.host, terminal, clock: steppedClock() })
    assert.equal(outcome.code, code, outcome.stdout + outcome.stderr)
    return readScreen(outcome.stdout + outcome.stderr, { columns: 1_000 })
  }
  function deploy(file: string, flags = '', options: Parameters<typeof skep>[1] = {}): Promise<string[]> {
    writeFileSync(join(folder, 'compose.yml'), file)
    return skep(`deploy -f ${folder}/compose.yml ${flags}`, options)
  }
  const shopOf = (version: number): string =>
    shop.replace('    build: .\n', '').replaceAll('shop-app', `shop-app:${version}`)
  const webOf = (web: object, more: object = {}): string =>
    JSON.stringify({
      name: 'shop',
      services: { web: { 'x-http': 'shop.test=80', volumes: ['data:/data'], ...web }, ...more },
      volumes: { data: {} },
    })

  for (const terminal of [false, true])
    it(`is the plan and the result for the shop, ${terminal ? 'on' : 'without'} a terminal`, async () => {
      const subjectsOf = (lines: string[]): string[] =>
        lines.map((line) => line.replace(/: (new|image) .*|: new, .*/, ''))
      const first = await deploy(shopOf(1), '', { terminal })
      const services = ['db', 'migrate', 'redis', 'web', 'worker']
      assert.deepEqual(subjectsOf(first), [...(terminal ? [services.join(', ')] : services), ...result])
      assert.deepEqual(subjectsOf(await deploy(shopOf(2), '', { terminal })), ['migrate', 'web', 'worker', ...result])
      const back = (await skep('stack rollback shop', { terminal })).join('\n')
      assert.match(back, /^After the rollback, shop has started, and its site answers\.$/m)
      assert.doesNotMatch(back, /out of|verify|Updating|changes its image|snapshot|(does not run again)[^]*\1/)
    })

  it('leaves the defaults, the snapshot and the first backup to --plan', async () => {
    const first = (await deploy(shopOf(1), '--plan', { code: 2 })).join('\n')
    assert.match(first, /^ {2}defaults: [^]*^note: stack shop gets the defaults[^]*^note: no backup protects/m)
    await deploy(shopOf(1))
    assert.match(
      (await deploy(shopOf(2), '--plan', { code: 2 })).join('\n'),
      /^note: a snapshot of .* is taken first$/m,
    )
  })

  it('says once that a volume which it adds later has no backup', async () => {
    await deploy(webOf({ image: 'web:1', volumes: [] }))
    assert.match((await deploy(webOf({ image: 'web:1' }))).join('\n'), /^note: no backup protects shop_data/m)
    assert.doesNotMatch((await deploy(webOf({ image: 'web:2' }))).join('\n'), /note/)
  })

  it('has rare progress and the log for a slow start, and each hint once', async () => {
    await deploy(webOf({ image: 'web:1' }))
    const lines = await deploy(webOf({ image: 'slow:1' }), '--timeout 65s', { code: 124 })
    const text = lines.join('\n')
    assert.deepEqual(text.match(/(?<=^shop_web: 0 out of 1 tasks, .*\()\w+(?= so far\)$)/gm), ['20s', '1m0s'])
    assert.match(
      text,
      /^shop_web is still starting\. Its log follows\.\n.* after an upgrade, .*\nshop_web \| listening$/m,
    )
    assert.equal(text.match(/"skep stack rollback --to 1 shop"/g)?.length, 1)
  })

  it('calls no changed setting an upgrade, and offers no revision that has never worked', async () => {
    isSiteBroken = () => true
    await deploy(webOf({ image: 'web:1' }), '', { code: 1 })
    const text = (
      await deploy(webOf({ image: 'web:1', environment: ['SLOW=1'] }), '--timeout 35s', { code: 124 })
    ).join()
    assert.match(text, /Its log follows/)
    assert.doesNotMatch(text, /upgrade|rollback/)
  })

  it('ends the log of a failure with its cause, although a long shutdown has followed', async () => {
    await deploy(webOf({ image: 'web:1' }))
    log = ['{"s":"F", "msg":"Wrong mongod version"}', ...Array.from({ length: 90 }, (_, step) => `stops ${step}`)]
    const text = (await deploy(webOf({ image: 'bad:1' }), '', { code: 1 })).join('\n')
    assert.match(text, /^ {2}stops 89\n.*\n {2}\{"s":"F", "msg":"Wrong mongod version"\}\nStack shop was rolled back/m)
  })

  it('has the log of a program whose site fails, or says that it is empty', async () => {
    isSiteBroken = () => true
    log = ['KeyError: SECRET_KEY']
    const deployWeb = async (image: string) => (await deploy(webOf({ image }), '', { code: 1 })).join('\n')
    assert.match(await deployWeb('web:1'), /\(status 500\)\.\nThe last lines of its log:\n {2}KeyError: SECRET_KEY$/m)
    log = []
    assert.match(await deployWeb('bad:1'), /exited with code 62\.\nIts log is empty\.$/m)
  })

  it('has the log of a new service that never became healthy, after the rollback has removed it', async () => {
    await deploy(webOf({ image: 'web:1' }))
    const added = { image: 'slow:1', deploy: { update_config: { monitor: '2s' } } }
    const text = (await deploy(webOf({ image: 'web:1' }, { added }), '', { code: 1 })).join('\n')
    assert.match(
      text,
      /failed its health check\.\nThe last lines of its log:\n {2}the kept log\nStack shop was rolled back/,
    )
  })
})
