import { strict as assert } from 'node:assert'
import { conflict } from '#base/errors.js'
import { turnOnDefaults } from '#manager/stacks/rules/defaults.js'
import type { WritesVerdict } from '#model/data/task-writes.js'
import { errorFields } from '#model/monitoring/failure-message.js'
import { questions } from '#model/questions/questions.js'
import { followAdvice } from '#test/support/advice.js'
import { noAnswers } from '#test/support/cluster/asked-nodes.js'
import { answerSnapshots } from '#test/support/data/snapshot-answers.js'
import { AdvisedSwarm } from './advised-swarm.js'

/** The command sees the defaults of these stacks only after their first deployment, so the file names the restart rule. */
const deployed = { deploy: { restart_policy: { condition: 'on-failure' } } }
const shop = (web: string, worker: string, more: object = {}): object => ({
  services: {
    web: { image: web, volumes: ['uploads:/uploads'], ...deployed },
    worker: { image: worker, ...deployed },
    ...more,
  },
  volumes: { uploads: {} },
})

describe('the report on a failed deployment of a stack with the defaults', function () {
  this.timeout(120_000)
  let swarm: AdvisedSwarm
  let writes: WritesVerdict
  const deploy = (file: object, code: number): Promise<string> => {
    const path = swarm.write('compose.yml', JSON.stringify(file))
    return swarm.skep(`stack deploy --detach=false --yes --resolve-image never -c ${path} shop`, code)
  }
  const images = (): string[] => ['shop_web', 'shop_worker'].map((name) => swarm.images(name))

  beforeEach(async () => {
    swarm = await AdvisedSwarm.start()
    const { manager } = swarm.daemon
    const answers = noAnswers()
      .set(questions.taskWrites, () => writes)
      .set(questions.lastOutput, () => '\x1b[31mNo module\x1b[0m named missing')
    manager.askNode = answerSnapshots(manager.clock, (_node, kind, body) => answers.answer(kind, body))
    writes = 'unchanged'
    await manager.store.update((tx) => turnOnDefaults(tx, 'shop'))
    await deploy(shop('web:1', 'worker:1'), 0)
  })
  afterEach(() => swarm[Symbol.asyncDispose]())

  it('comes after the rollback, and its problem ends with the next deployment', async () => {
    const report = await deploy(shop('bad:1', 'worker:2'), 1)
    assert.deepEqual(images(), ['web:1', 'worker:1'])
    assert.match(report, /The deployment of shop failed: .*web/)
    const verdict = report.match(/^After the rollback, shop has started.*$/m)?.[0]
    const end = ['Stack shop was rolled back to revision 1.', verdict, 'What runs now:']
    const services = ['  shop_web runs the earlier version.', '  shop_worker runs the earlier version.', '']
    assert.deepEqual(report.split('\n').slice(-6), [...end, ...services])
    assert.doesNotMatch(report, /skep service (rollback|update)/)
    assert.match(await swarm.problem('deployment-failed'), /The stack was rolled back to revision 1\./)
    await deploy(shop('web:1', 'worker:1'), 0)
    await swarm.resolved('deployment-failed')
  })

  it('says what runs if data forbids the rollback, and how to go back anyway', async () => {
    writes = 'changed'
    const report = await deploy(shop('bad:1', 'worker:2'), 1)
    const problem = await swarm.problem('deployment-failed')
    for (const text of [report, problem]) {
      assert.match(text, /shop_web has data that has changed since the failed version started\./)
      assert.match(text, /shop_web is down, with the new version\.\s+shop_worker runs the new version\./)
      assert.match(text, /"skep stack rollback --to 1 shop".*"skep restore shop --at before-2"/)
    }
    assert.match(await swarm.skep('stack history shop 2'), /Not rolled back:\n {2}shop_web has data/)
    await followAdvice(swarm, report, 'failed-deployment.ts: stack rollback --to')
    await swarm.resolved('deployment-failed')
    assert.deepEqual(images(), ['web:1', 'worker:1'])
  })

  it('is not due while a snapshot is taken, which even a service without tasks shows', async () => {
    swarm.daemon.manager.leaveOut('stack snapshots')
    const job = { image: 'job:1', 'x-schedule': '@yearly', deploy: { mode: 'replicated-job' } }
    const path = swarm.write('compose.yml', JSON.stringify(shop('web:2', 'worker:1', { job })))
    await swarm.skep(`stack deploy --detach --resolve-image never -c ${path} shop`)
    const wait = await swarm.skep('service inspect --format {{.Skep.SnapshotWait}} shop_job')
    assert.equal(wait, 'waits for the snapshot of the data\n')
  })

  it('leads from a snapshot that has failed to a deployment that asks', async () => {
    swarm.daemon.manager.askNode = () => Promise.reject(conflict('the disk is full'))
    const report = await deploy(shop('web:2', 'worker:2'), 1)
    assert.match(report, /No snapshot of the data could be taken: on n., the disk is full\. The data is untouched\./)
    const path = swarm.write('compose.yml', JSON.stringify(shop('web:2', 'worker:2')))
    assert.match(await swarm.skep(`deploy -f ${path} shop`, 1), /This deployment has no snapshot of the data/)
    assert.deepEqual(images(), ['web:1', 'worker:1'])
    await followAdvice(swarm, report, 'snapshot-waiters.ts: deploy', { add: ['--yes', '-f', path, 'shop'] })
    assert.deepEqual(images(), ['web:2', 'worker:2'])
  })

  it('tells of a rollback that has failed too', async () => {
    swarm.daemon.manager.agent.behave = ({ spec, specVersion }) =>
      spec.container?.image.startsWith('worker') || specVersion === 0 ? 'run' : 'fail'
    const report = await deploy(shop('bad:1', 'worker:2'), 1)
    assert.match(
      report,
      /After the rollback, shop does not work: [^]*shop_web is down, with the earlier version\.[^]*No snapshot of this deployment helps/,
    )
    assert.match(await swarm.problem('deployment-failed'), /After the rollback, shop does not work/)
  })

  it('has the output of a new service that the rollback has removed', async () => {
    const { manager } = swarm.daemon
    manager.agent.failure = errorFields({ kind: 'exited', exitCode: 1 })
    const report = await deploy(shop('web:1', 'worker:1', { added: { image: 'bad:1' } }), 1)
    assert.match(report, /The last lines of its log:\n {2}No module named missing\nStack shop was rolled back/)
    assert.equal(manager.store.view().byName('service', 'shop_added'), undefined)
  })

  it('is that of a single update too', async () => {
    const report = await swarm.skep('service update -q --no-resolve-image --image bad:1 shop_worker', 1)
    assert.match(report, /rolled back to revision 1\.[^]*shop_web runs its unchanged version\./)
    assert.deepEqual(images(), ['web:1', 'worker:1'])
  })
})
