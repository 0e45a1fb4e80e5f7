import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { printLogs, startSwarm, tasks } from '../../lab/swarm.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { eventually } from '../../support/eventually.js'
import { decisionsOf, sendRequest } from '../../support/http/sleep-lab.js'

const answerWith500 = `while read -r line && [ \${#line} -gt 1 ]; do :; done
printf 'HTTP/1.0 500 Failed\\r\\nContent-Length: 0\\r\\n\\r\\n'`

describe('canaries on two hosts', function () {
  this.timeout(240_000)
  const patience = { timeoutMs: 90_000 }
  let lab: Lab
  let manager: LabHost

  const inspect = async (): Promise<SwarmService> =>
    JSON.parse((await manager.api('GET', '/v1.45/services/shop_web')).body) as SwarmService
  const update = (...flags: string[]): Promise<string> =>
    manager.skep('service', 'update', '-d', '--no-resolve-image', ...flags, 'shop_web')

  /** Counts the answers by their version, or by their status if they have none. */
  async function countAnswers(requests: number): Promise<Record<string, number>> {
    const counts: Record<string, number> = {}
    for (let sent = 0; sent < requests; sent++) {
      const answer = await sendRequest(lab, manager, 80, 'shop.internal')
      const key = /version \d/.exec(answer)?.[0] ?? answer.slice(9, 12)
      counts[key] = (counts[key] ?? 0) + 1
    }
    return counts
  }

  async function awaitShare(key: string, percent: number): Promise<void> {
    const hasShare = async (): Promise<boolean> => Math.abs(((await countAnswers(60))[key] ?? 0) - 0.6 * percent) <= 1
    await eventually(`${key} gets ${percent}% of the requests`, hasShare, patience)
  }

  /** An update is complete before the tasks that it has replaced have left each proxy and stopped. */
  async function assertOnlyAnswers(version: string): Promise<void> {
    const haveStopped = async (): Promise<boolean> =>
      (await tasks(manager, 'shop_web')).filter(({ Status }) => Status.State === 'running').length === 3
    await eventually('the replaced tasks have stopped', haveStopped, patience)
    assert.deepEqual(await countAnswers(12), { [version]: 12 })
  }

  async function awaitState(state: string, requestsEachTime = 0): Promise<void> {
    const hasState = async (): Promise<boolean> => {
      await countAnswers(requestsEachTime)
      const { Skep, UpdateStatus } = await inspect()
      return (Skep?.Canary?.State ?? UpdateStatus?.State) === state
    }
    await eventually(`the update is ${state}`, hasState, patience)
  }

  async function deploy(image: string): Promise<string> {
    const file = join(lab.folder, 'shop.yaml')
    const rollout = { monitor: '100ms', parallelism: 0, order: 'start-first' }
    const settings = { replicas: 3, update_config: rollout, rollback_config: rollout }
    const web = { image, 'x-http': 'shop.internal=80 https=off', 'x-canary': 1, stop_grace_period: '1s' }
    writeFileSync(file, JSON.stringify({ services: { web: { ...web, deploy: settings } } }))
    return manager.skep('stack', 'deploy', '--detach=false', '--resolve-image', 'never', '-c', file, 'shop')
  }

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1 })
    manager = lab.host(1)
    const archive = join(lab.folder, 'failing.tar')
    const command = ['nc', '-ll', '-p', '80', '-e', 'sh', '-c', answerWith500]
    writeFileSync(archive, await busyboxArchive([{ name: 'web:failing', command }]))
    await Promise.all(lab.hosts.map((host) => host.docker('load', '-q', '-i', archive)))
    await deploy('web:1')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('stops a deployment at its canary, which gets its share or its weight, until a user ends it', async () => {
    await deploy('web:2')
    await awaitShare('version 2', 33)
    const label = ['--label-add', 'skep.canary=1,weight=10%']
    await manager.docker('service', 'update', '-d', '--no-resolve-image', ...label, 'shop_web')
    await awaitShare('version 2', 10)
    await manager.skep('service', 'promote', '-q', 'shop_web')
    await awaitShare('version 2', 100)
    await update('--image', 'web:1')
    await awaitState('waiting')
    await manager.docker('service', 'rollback', '-d', 'shop_web')
    await awaitState('rollback_completed')
    await assertOnlyAnswers('version 2')
  })

  it('rolls back a canary that answers with 500, and says why', async () => {
    await update('--image', 'web:failing', '--update-canary', '1,time=10m,max-failures=2%')
    await awaitState('rollback_completed', 6)
    await assertOnlyAnswers('version 2')
    const reason = /rolled back the canary: (\d+) of its \1 requests failed, more than 2%/
    assert.match((await manager.trySkep('service', 'ps', 'shop_web')).stderr, reason)
    assert.match(await manager.skep('service', 'inspect', '--pretty', 'shop_web'), reason)
    assert.match(await manager.skep('events', '--since', '5m', '--until', '0s', '--filter', 'type=service'), reason)
  })

  it('waits for enough requests, and is promoted once after a crash of the leader', async () => {
    await update('--image', 'web:1', '--update-canary', '1,time=2s,max-failures=2%')
    const lacksRequests = async (): Promise<boolean> =>
      (await inspect()).Skep?.Canary?.Obstacle === 'it has had fewer than 20 requests'
    await eventually('it lacks requests', lacksRequests, patience)
    await manager.kill9()
    await manager.restart()
    await awaitState('completed', 6)
    await assertOnlyAnswers('version 1')
    const kinds = await decisionsOf(manager, 'shop_web')
    assert.deepEqual(kinds.slice(kinds.lastIndexOf('canary-undecided') + 1), ['canary-promoted'])
  })
})
