import { strict as assert } from 'node:assert'
import { PassThrough } from 'node:stream'
import { RebootRound, type HostToReboot } from '#cli/commands/node/reboot/round.js'
import type { Context } from '#cli/context.js'
import { errorText } from '#cli/errors.js'
import { oneAtATime } from '#cli/hosts/one-at-a-time.js'
import type { Node, NodeSpec } from '#model/engine-api/swarm.js'
import { formatRebootMark, rebootLabel } from '#model/reboot.js'
import { ManualClock, settle } from '../../support/manual-clock.js'

/** Reboots a node whose only task does not come back, and returns the output. `meanwhile` runs while it is paused. */
async function reboot(restartCondition: string, meanwhile?: (spec: NodeSpec) => unknown): Promise<string> {
  const spec: NodeSpec = { Availability: 'active', Labels: { [rebootLabel]: formatRebootMark({ startedAtMs: 0 }) } }
  const node: Node = { ID: 'a', Spec: spec, ManagerStatus: { Leader: true, Reachability: 'reachable' } }
  const status = { RunningTasks: 1, DesiredTasks: 1 }
  const service = { ID: 's', Spec: { Name: 'web', TaskTemplate: { RestartPolicy: { Condition: restartCondition } } } }
  const api = {
    nodes: {
      list: async () => [node],
      inspect: async () => node,
      change: async (_id: string, change: (spec: NodeSpec) => void) => change(spec),
    },
    services: { list: async () => [{ ...service, ServiceStatus: { ...status } }] },
    tasks: { list: async () => [{ ServiceID: 's', Status: { State: 'running' } }] },
    system: { info: async () => ({ Swarm: { LocalNodeState: 'active' } }) },
    alerts: { list: async () => ({ Silences: [] }), silence: async () => meanwhile?.(spec) },
    rebalance: { plan: async () => ({ Moves: [], Skipped: [] }), progress: async () => ({ Running: false }) },
    volumes: { moves: { list: async () => [] } },
  }
  const run = async (script: string): Promise<void> => {
    if (!script.includes('reboot')) return
    Object.assign(spec, { Availability: 'active', Labels: {} })
    status.RunningTasks = 0
  }
  const [clock, stdout] = [new ManualClock(), new PassThrough()]
  const context = { api, clock, stdout, signal: new AbortController().signal } as unknown as Context
  const host = { id: 'a', name: 'h1', node, host: { api, run } } as unknown as HostToReboot
  const round = new RebootRound(context, { timeoutMs: 4_000, movesVolumes: false, unlockKey: undefined })
  const ended = oneAtATime(context, [host], round).then(() => '', errorText)
  for (let second = 0; second < 10; second++) {
    await settle()
    await clock.advance(1_000)
  }
  return `${String(stdout.read())}${await ended}`
}

describe('the reboot of a host', () => {
  it('names a task that never restarts, and does not wait for it', async () => {
    assert.match(await reboot('none'), /web stops with the host.*stays stopped[^]*h1: rebooting\nh1: ready\n$/)
  })

  it('does not advise a second reboot if a task is missing after the last host', async () => {
    assert.match(await reboot('any'), /web runs 0 of 1 tasks\n.*\nNo other host is left/)
  })

  it('stops if a user has made the node active', async () => {
    const output = await reboot('any', (spec) => (spec.Availability = 'active'))
    assert.match(output, /it was made active meanwhile[^]*Run the same command again/)
    assert.doesNotMatch(output, /h1: rebooting/)
  })
})
