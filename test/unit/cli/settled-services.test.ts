import { strict as assert } from 'node:assert'
import { findSettled } from '#cli/stack/settled-services.js'
import type { RolloutJson, SwarmService } from '#model/engine-api/extensions.js'

describe('a service that a deployment leaves unchanged', () => {
  const web = (version: number, image: string, ...rollouts: RolloutJson[]): SwarmService => ({
    ID: 's1',
    Version: { Index: version },
    Spec: { Name: 'web', TaskTemplate: { ContainerSpec: { Image: image } } },
    Skep: { Rollouts: rollouts },
  })
  const completed: RolloutJson = { ID: 1, Outcome: 'completed' }
  const running = (id: number): RolloutJson => ({ ID: id, Outcome: 'running' })

  async function isSettled(before: SwarmService, after: SwarmService, rollout: number): Promise<boolean> {
    const applied = { Kind: 'service', Name: 'web', Id: 's1', Action: 'unchanged', Rollout: rollout } as const
    return (await findSettled([before], { Changes: [{ ...applied, Warnings: [] }] }, async () => [after])).has('web')
  }

  it('needs no waiting, also if the leader has written to it meanwhile', async () => {
    assert.equal(await isSettled(web(5, 'a', completed), web(8, 'a', completed, running(7)), 7), true)
  })

  it('is waited for if its last change still runs, or somebody has changed it meanwhile', async () => {
    assert.equal(await isSettled(web(5, 'a', completed, running(4)), web(6, 'a', completed, running(4)), 4), false)
    assert.equal(await isSettled(web(5, 'a', completed), web(8, 'b', completed, running(5)), 5), false)
    const undone = web(9, 'a', completed, { ID: 5, Outcome: 'superseded' }, running(7))
    assert.equal(await isSettled(web(5, 'a', completed), undone, 7), false)
  })
})
