import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { TaskState } from '#model/task-state.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine, type LineOptions } from './support/run-line.js'

const file = (version: number, more = ''): string => `
services:
  web: {image: "x:${version}", configs: [site]}
  db: {image: "db:1"}
  ${more}
configs: {site: {content: "v${version}"}}
`

describe("the commands for a stack's history", () => {
  let daemon: ManagerDaemon
  beforeEach(async () => void (daemon = await startManagerDaemon(1)))
  afterEach(() => daemon[Symbol.asyncDispose]())

  const run = (line: string, options: LineOptions = {}): ReturnType<typeof runLine> =>
    runLine(line, { host: daemon.host, ...options })
  const settle = (): Promise<void> => daemon.manager.pass(20_000, 2_000)
  const service = (name: string) => daemon.manager.store.view().byName('service', `shop_${name}`)
  const image = (): string | undefined => service('web')?.spec.task.container?.image
  async function deploy(text: string): Promise<void> {
    const { code, stderr } = await run('stack deploy --resolve-image never -c - shop', { stdin: text })
    assert.equal(code, 0, stderr)
    await settle()
  }
  /** Runs a command that waits, while the swarm's time passes. */
  async function runWaiting(line: string): ReturnType<typeof runLine> {
    const ended = run(line, { clock: daemon.manager.clock })
    const isOver = (): Promise<boolean> => Promise.race([ended.then(() => true), delay(5, false)])
    while (!(await isOver())) await daemon.manager.pass(500, 500)
    return ended
  }

  it('list the revisions, and show what one has changed', async () => {
    await deploy(file(1))
    await deploy(file(2, 'cache: {image: "c:1"}'))
    const { stdout } = await run('stack history shop')
    assert.match(stdout, /^REVISION +CREATED +BY +COMMIT +OUTCOME +SUMMARY\n1 .* socket +completed .*\n2 .*web.*\n$/)
    assert.equal((await run('stack history -q shop')).stdout, '1\n2\n')
    assert.equal(
      (await run('stack history --format {{.Cause}},{{.Outcome}} shop')).stdout,
      'deploy,completed\n'.repeat(2),
    )
    const shown = (await run('stack history shop 2')).stdout
    for (const line of [
      'cache: new',
      'config site: new content',
      'web: image x:1 → x:2, content of config site',
      'db: db:1',
    ])
      assert.ok(shown.includes(`\n  ${line}`), `${line} in ${shown}`)
    assert.equal((await run('stack history --format {{.Images.shop_web}} shop 1')).stdout, 'x:1\n')
  })

  it('name the commit of the Compose file, which is no part of the plan', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'skep-history-'))
    const identity = ['-c', 'user.name=a', '-c', 'user.email=a@example.com']
    const git = (...words: string[]): string =>
      execFileSync('git', ['-C', folder, ...identity, ...words], { stdio: 'pipe' }).toString()
    try {
      writeFileSync(join(folder, 'compose.yml'), file(1))
      for (const words of [['init'], ['add', '.'], ['commit', '-m', 'one']]) git(...words)
      const line = `stack deploy --resolve-image never -c ${folder}/compose.yml shop`
      const { stdout: plan } = await run(`${line} --plan`)
      writeFileSync(join(folder, 'plan.txt'), plan)
      assert.equal((await run(`${line} ${/--if-plan \w+/.exec(plan)?.[0]}`)).code, 0)
      const commit = git('rev-parse', 'HEAD').trim()
      assert.equal((await run('stack history --format {{.Commit}} shop')).stdout, `${commit}-dirty\n`)
      assert.match((await run('stack history shop')).stdout, new RegExp(` ${commit.slice(0, 7)}-dirty `))
      assert.equal(daemon.manager.store.view().get('stack', 'shop')?.revisions.at(-1)?.subject, 'one')
    } finally {
      rmSync(folder, { recursive: true })
    }
  })

  it('roll back by a plan, with the exit codes of a deployment', async () => {
    for (const version of [1, 2, 3]) await deploy(file(version))
    const plan = await run('stack rollback --plan shop')
    assert.match(plan.stdout, /^Rollback to revision 2:\n[^]*^web: image x:3 → x:2.* \(restarts 1 task/m)
    const ifPlan = /--if-plan \w+/.exec(plan.stdout)?.[0]
    const outdated = await run(`stack rollback --to 1 ${ifPlan} shop`)
    assert.deepEqual([plan.code, outdated.code, image()], [2, 1, 'x:3'])
    const done = await runWaiting(`stack rollback --detach=false ${ifPlan} shop`)
    assert.deepEqual([done.code, image()], [0, 'x:2'])
    assert.match(done.stderr, /revision 2 recorded no digest/)
    assert.match(
      done.stdout,
      /^Rolling back stack shop to revision 2\nconfig site: new content\nweb: image x:3 → x:2, /,
    )
    assert.equal(daemon.manager.running(service('web')!.id)[0]?.spec.container?.image, 'x:2')
    assert.equal((await run('stack rollback --to 2 --plan shop')).code, 0)
    assert.match((await run('stack history shop 4')).stdout, /^Revision: +4, a rollback to revision 2$/m)
  })

  it('show the plan on a terminal, and remove the service that the revision lacks', async () => {
    await deploy(file(1))
    await deploy(file(1, 'cache: {image: "c:1"}'))
    const agreed = await run('stack rollback shop', { terminal: true })
    assert.match(agreed.stdout, /^Rollback to revision 1:\ncache: removed/)
    assert.deepEqual([agreed.code, service('cache')], [0, undefined])
    assert.equal((agreed.stdout + agreed.stderr).match(/cache/g)?.length, 1)
  })

  it('wait neither for a job that has failed, nor in vain for a service that went back by itself', async () => {
    const more = (version: number): string =>
      `api: {image: "a:${version}", deploy: {update_config: {failure_action: rollback}}}`
    const job = '\n  seed: {image: "s:1", deploy: {mode: replicated-job, restart_policy: {condition: none}}}'
    const fail = (name: string) =>
      daemon.manager.agent.end(daemon.manager.running(service(name)!.id)[0]!.id, TaskState.failed)
    await deploy(file(1, more(1) + job))
    await run('stack deploy --resolve-image never -c - shop', { stdin: file(2, more(2) + job) })
    await daemon.manager.pass(2_000, 500)
    await fail('api')
    await fail('seed')
    await settle()
    assert.equal(service('api')?.spec.task.container?.image, 'a:1')
    const { code, stderr } = await runWaiting('stack rollback --to 1 --detach=false shop')
    assert.deepEqual([code, image()], [0, 'x:1'], stderr)
  })

  const withMigration = (version: number): string => `
services:
  migrate: {image: "m:${version}", restart: "no"}
  web: {image: "x:${version}", depends_on: {migrate: {condition: service_completed_successfully}}}
`

  it('wait for a migration that runs, say so, and succeed although it fails', async () => {
    const { agent } = daemon.manager
    agent.behave = ({ spec }) => (spec.container?.image === 'm:1' ? 'complete' : 'run')
    await deploy(withMigration(1))
    await deploy(withMigration(2))
    const [task] = daemon.manager.running(service('migrate')!.id)
    daemon.manager.clock.setTimer(20_000, () => void agent.end(task!.id, TaskState.failed))
    const { code, stdout, stderr } = await runWaiting('stack rollback --detach=false shop')
    assert.deepEqual([code, image()], [0, 'x:1'], stderr)
    assert.match(stdout, /the running migration shop_migrate has ended. .*"skep service update --force shop_migrate"/)
  })

  it('exit with 1 and say what would help if the stack does not work after a rollback', async () => {
    const { agent } = daemon.manager
    await deploy(file(1))
    await deploy(file(2))
    agent.behave = ({ spec }) => (spec.container?.image === 'db:1' ? 'hang' : 'run')
    await agent.end(daemon.manager.running(service('db')!.id)[0]!.id, TaskState.failed)
    const untouched = await runWaiting('stack rollback --detach=false shop')
    assert.equal(untouched.code, 1)
    assert.match(
      untouched.stderr,
      /does not work: db was stopped[^]*deploy a corrected version or choose a moment from "skep restore shop"/,
    )
    assert.doesNotMatch(untouched.stderr, /skep stack rollback/)
    agent.behave = ({ spec }) => (spec.container?.image === 'x:2' ? 'fail' : 'run')
    const restored = await runWaiting('stack rollback --to 2 --detach=false shop')
    assert.equal(restored.code, 1)
    assert.match(
      restored.stderr,
      /The update of shop_web is paused[^]*deploy a corrected version or choose a moment from "skep restore shop"/,
    )
  })

  it('name a stack or revision that is not there', async () => {
    await deploy(file(1))
    for (const [line, message] of [
      ['history other', /stack other not found/],
      ['rollback other', /stack other not found/],
      ['history shop 7', /has no revision 7/],
      ['rollback --to 7 shop', /has no revision 7/],
      ['rollback --to 0 shop', /invalid revision "0"/],
      ['rollback shop 1', /write --to 1/],
      ['history shop last', /invalid revision "last"/],
      ['rollback shop', /revision/],
    ] as const) {
      const { code, stdout, stderr } = await run(`stack ${line}`)
      assert.deepEqual([code, stdout], [1, ''], line)
      assert.match(stderr, message)
    }
  })
})
