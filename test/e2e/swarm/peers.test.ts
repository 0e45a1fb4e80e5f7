import { strict as assert } from 'node:assert'
import type { ChildProcess } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { eventually } from '../../support/eventually.js'
import type { PeerCallerOptions } from '../../support/cluster/peer-caller.js'
import { nodes, printLogs, startLab } from '../../lab/swarm.js'

describe('streams between nodes', () => {
  let lab: Lab
  let manager: LabHost
  let target: LabHost
  let targetId: string
  let caller: ChildProcess
  let answers: AsyncIterator<string>

  const idOf = (host: LabHost): Promise<string> => host.docker('info', '-f', '{{.Swarm.NodeID}}')
  const listeners = async (host: LabHost): Promise<string[]> =>
    (await host.runOk('ss', ['-Hltn'])).match(/\S+:2\d{3}\b/g) ?? []
  async function call(): Promise<{ answer: string; hasPortFailed: boolean }> {
    caller.stdin?.write(`${targetId}\n`)
    return JSON.parse(String((await answers.next()).value))
  }
  const isFromTarget = (answer: string): boolean => answer.startsWith(`node ${targetId} has no service "none"`)
  const waitForDirectAnswer = (): Promise<unknown> =>
    eventually('the node answers on its port', async () => {
      const { answer, hasPortFailed } = await call()
      assert.ok(isFromTarget(answer), answer)
      return !hasPortFailed
    })

  before(async () => {
    lab = await startLab(3)
    ;[manager, target] = [lab.host(1), lab.host(3)]
    await manager.docker('swarm', 'init')
    const token = await manager.docker('swarm', 'join-token', '-q', 'worker')
    const joinWords = ['swarm', 'join', '--token', token, `${manager.ipv4}:2377`]
    await Promise.all([
      lab.host(2).docker(...joinWords),
      target.docker(...joinWords, '--listen-addr', `${target.ipv4}:2400`),
    ])
    targetId = await idOf(target)
    const options: PeerCallerOptions = {
      dataRoot: lab.host(2).dataRoot,
      nodeId: await idOf(lab.host(2)),
      clusterId: await manager.docker('info', '-f', '{{.Swarm.Cluster.ID}}'),
      manager: { nodeId: await idOf(manager), host: manager.ipv4, port: 2377 },
    }
    const args = [
      '--import',
      'tsx',
      join(repositoryRoot, 'test/support/cluster/peer-caller.ts'),
      JSON.stringify(options),
    ]
    caller = lab.host(2).spawn(process.execPath, args, { cwd: repositoryRoot, stdio: ['pipe', 'pipe', 'inherit'] })
    answers = createInterface(caller.stdout as Readable)[Symbol.asyncIterator]()
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 20)
  })
  after(async () => {
    caller?.kill()
    await lab?.close()
  })

  it('reach a worker at its listen address', async () => {
    assert.deepEqual(await listeners(target), [`${target.ipv4}:2400`])
    await waitForDirectAnswer()
  })

  it('reach it as a manager, and as a worker again', async () => {
    await manager.docker('node', 'promote', targetId)
    await eventually('it is a manager', async () => (await nodes(manager)).some((one) => one.manager === 'Reachable'))
    await waitForDirectAnswer()
    await manager.docker('node', 'demote', targetId)
    await eventually('it is a worker', async () =>
      (await target.tryDocker('node', 'ls')).stderr.includes('Worker nodes'),
    )
    await waitForDirectAnswer()
  })

  it('go through the manager when its port drops packets, which is tried once', async () => {
    await target.runOk('nft', ['-f', '-'], {
      input: 'table inet closed { chain input { type filter hook input priority -10; tcp dport 2400 drop; }; }\n',
    })
    await eventually('the manager relays', async () => isFromTarget((await call()).answer))
    const { answer, hasPortFailed } = await call()
    assert.ok(isFromTarget(answer), answer)
    assert.equal(hasPortFailed, false)
  })

  it('are refused to a node that was removed', async () => {
    await manager.docker('node', 'rm', '--force', lab.host(2).name)
    assert.match((await call()).answer, /is not a member of the swarm/)
  })

  it('have no port on a host that has left', async () => {
    await target.docker('swarm', 'leave')
    assert.deepEqual(await listeners(target), [])
  })
})
