import { strict as assert } from 'node:assert'
import { PassThrough } from 'node:stream'
import type { Context } from '#cli/context.js'
import { followChanges } from '#cli/progress/converge.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'

/** Follows services of one running task each, on a manual clock. Returns the whole seconds that it took. */
async function secondsToFollow(
  names: readonly string[],
  taskIdOf: (service: string, atMs: number) => string,
): Promise<number> {
  const clock = new ManualClock(0)
  const taskOf = (service: string): object => ({
    ID: taskIdOf(service, clock.monotonicMs()),
    ServiceID: service,
    Slot: 1,
    NodeID: 'n1',
    DesiredState: 'running',
    Status: { State: 'running' },
  })
  const context = {
    stdout: new PassThrough(),
    stderr: new PassThrough(),
    clock,
    api: {
      services: { list: async () => names.map((id) => ({ ID: id, Spec: { Mode: { Replicated: { Replicas: 1 } } } })) },
      tasks: { list: async ({ service }: { service: string[] }) => service.map(taskOf) },
      nodes: { list: async () => [{ ID: 'n1' }] },
    },
    takeSignals: () => ({ [Symbol.dispose]: () => undefined }),
  } as unknown as Context
  const changes = names.map((ref) => ({ ref }))
  const followed = followChanges(context, changes, { quiet: true }).then(() => clock.monotonicMs())
  await clock.advance(120_000)
  return Math.floor((await followed) / 1000)
}

describe('following several services', () => {
  it('monitors twenty services in the time of one', async () => {
    const names = Array.from({ length: 20 }, (_, index) => `s${index}`)
    assert.equal(await secondsToFollow(names, (service) => service), 5)
  })

  it('monitors a task that replaced another from its own start', async () => {
    const replacedOnce = (service: string, atMs: number): string => (service === 'b' && atMs >= 3_000 ? 'b2' : service)
    assert.equal(await secondsToFollow(['a', 'b'], replacedOnce), 8)
  })
})
