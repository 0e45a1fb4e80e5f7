import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { seededRng, type Rng } from '#base/rng.js'
import type { AuditEntry } from '#model/access/audit-json.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'

const skepProgram = join(process.cwd(), 'dist/skep')
const replicas = 2
const serve = 'mkdir -p /www; echo $$VERSION $$(hostname) >/www/index.html; exec httpd -f -h /www'
const commands = { good: serve, slow: `sleep 4; ${serve}`, crashing: 'exit 3', 'never healthy': 'exec sleep 1d' }
const kinds = ['good', 'crashing', 'never healthy', 'slow'] as const
const meetings = ['a killed leader', 'a second deployment', 'a rollback', 'a signal'] as const
type Kind = (typeof kinds)[number]

/** Each seed has every kind of version and every meeting once. Four seeds in a row have all pairs. */
const seeds = Array.from({ length: Number(process.env['VERDICT_SEEDS'] ?? 1) }, (_, at) => at + 1)

describe('the verdict on a deployment, as a client outside sees it', function () {
  this.bail(true)
  this.timeout(240_000)
  const patience = { timeoutMs: 90_000 }
  let lab: Lab
  let host: LabHost
  let versions = 0
  /** The requests that have changed the stack. */
  let requests = 0

  before(async () => {
    lab = await startSwarm({ hosts: 1, managers: 1 })
    host = lab.host(1)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  /** The arguments that deploy a new version. */
  function writeVersion(kind: Kind): { version: string; args: string[] } {
    const version = `v${++versions}`
    const rollout = { order: 'start-first', monitor: '2s', parallelism: 0 }
    const startPeriod = kind === 'never healthy' ? '4s' : '5m'
    const web = {
      image: 'busybox',
      command: ['sh', '-c', commands[kind]],
      environment: { VERSION: version },
      stop_signal: 'SIGKILL',
      ports: ['8080:80'],
      healthcheck: {
        test: 'wget -q -O /dev/null http://127.0.0.1/',
        interval: '2s',
        retries: 1,
        start_period: startPeriod,
        start_interval: '1s',
      },
      deploy: { replicas, update_config: { ...rollout, failure_action: 'rollback' }, rollback_config: rollout },
    }
    const file = join(lab.folder, `${version}.yml`)
    writeFileSync(file, JSON.stringify({ services: { web } }))
    return { version, args: ['stack', 'deploy', '--resolve-image=never', '-c', file, 'shop'] }
  }

  const history = async (): Promise<StackJson['Revisions']> =>
    (await host.getJson<StackJson>('/skep/v1/stacks/shop')).Revisions

  /** `VERSION HOSTNAME` of each replica that answers. */
  async function askReplicas(): Promise<string[]> {
    const answers = new Set<string>()
    for (let sent = 0; sent < 16 * replicas; sent++)
      answers.add((await lab.outside.http(`http://${host.ipv4}:8080/`)).body.trim())
    return [...answers]
  }

  async function assertAnswers(version: string): Promise<void> {
    const answers = await askReplicas()
    assert.deepEqual(
      answers.map((answer) => answer.split(' ')[0]),
      Array(replicas).fill(version),
      answers.join(),
    )
  }

  async function meet(kind: Kind, meeting: (typeof meetings)[number] | undefined, rng: Rng): Promise<void> {
    const { version, args } = writeVersion(kind)
    const plan = await host.trySkep(...args, '--plan')
    assert.match(plan.stdout, /web/)
    const ifPlan = /--if-plan (\w+)/.exec(plan.stdout)?.[1] ?? assert.fail(plan.stdout + plan.stderr)
    const number = versions === 1 ? 1 : ((await history()).at(-1)?.Number ?? 0) + 1
    const words = [skepProgram, '-H', `unix://${host.socketPath}`, ...args, '--detach=false', '--if-plan', ifPlan]
    const job = host.spawn(process.execPath, words)
    const ended = once(job, 'close') as Promise<[number | null]>
    requests++
    let output = ''
    for (const stream of [job.stdout, job.stderr]) stream?.on('data', (data: Buffer) => (output += data.toString()))
    try {
      await eventually('the command waits', () => output.includes('overall progress'), { ...patience, everyMs: 20 })
      // The seed chooses the moment of the meeting.
      await delay(rng.below(2_000))
      if (meeting === 'a signal') job.kill('SIGTERM')
      else if (meeting === 'a killed leader') await host.kill9().then(() => host.restart())
      else if (meeting === 'a rollback') await host.skep('stack', 'rollback', 'shop')
      else if (meeting === 'a second deployment') await host.skep(...writeVersion('good').args)
      const isFollowed = meeting === 'a rollback' || meeting === 'a second deployment'
      if (isFollowed) requests++
      const [code] = await ended
      // On a busy machine the meeting may come after the verdict, and what answers is then another version.
      if (code === 0 && !isFollowed) await assertAnswers(version)
      const outcome = await eventually(
        'the verdict',
        async () => {
          const found = (await history()).find(({ Number }) => Number === number)?.Outcome
          return found !== 'running' && found
        },
        patience,
      )
      const deserved = kind === 'good' || kind === 'slow' ? 'completed' : 'rolled_back'
      assert.ok(outcome === deserved || (isFollowed && outcome === 'superseded'), `${version} is ${outcome}\n${output}`)
      const expected = outcome === 'completed' ? 0 : 1
      assert.ok(code === expected || (meeting === 'a signal' && code === 143), `exit code ${code}\n${output}`)
      await assertAtRest(
        outcome === 'completed' && !isFollowed ? version : undefined,
        deserved === 'completed' ? '' : version,
      )
    } finally {
      job.kill('SIGKILL')
    }
  }

  /** All replicas have one version, which is the service's. */
  async function assertAtRest(expected: string | undefined, failed: string): Promise<void> {
    const state = '{{range .Skep.Rollouts}}{{.Outcome}} {{end}}{{.Spec.TaskTemplate.ContainerSpec.Env}}'
    const version = await eventually(
      'the last change has completed',
      async () => {
        const text = await host.skep('service', 'inspect', '-f', state, 'shop_web')
        return /completed \[VERSION=(\w+)\]$/.exec(text)?.[1]
      },
      patience,
    )
    assert.equal(version, expected ?? version)
    assert.notEqual(version, failed)
    await assertAnswers(version)
  }

  it('is completed for the first version', () => meet('good', undefined, seededRng(0)))

  for (const seed of seeds)
    for (const [at, kind] of kinds.entries()) {
      const meeting = meetings[(at + seed + 1) % meetings.length]
      it(`seed ${seed}: is true of a ${kind} version that meets ${meeting}`, () =>
        meet(kind, meeting, seededRng(seed * kinds.length + at)))
    }

  it('has each deployment and rollback in the audit log', async () => {
    const lines = (await host.api('GET', '/skep/v1/audit?stack=shop')).body.trim().split('\n')
    const entries = lines.flatMap((line) => (JSON.parse(line) as { Entry?: AuditEntry }).Entry ?? [])
    const made = entries.filter(({ Action, Result }) => /^stack (deploy|rollback)$/.test(Action) && Result === 'ok')
    assert.equal(made.length, requests, lines.join('\n'))
  })
})
