import { strict as assert } from 'node:assert'
import type { StandbyStatus } from '#model/data/standby-status.js'
import type { VolumeStatusJson } from '#model/data/volume-status.js'
import type { Service } from '#model/engine-api/swarm.js'
import { listPromoteSteps } from '#model/upgrade/promote-step.js'

const auto = { 'skep.copies': '2', 'skep.promote': 'auto' }
const fence = { 'skep.stop-on-disconnect': '30s' }

function service(volumes: Record<string, Record<string, string>>, Labels: Record<string, string> = fence): Service {
  const Mounts = Object.entries(volumes).map(([Source, labels]) => ({
    Type: 'volume' as const,
    Source,
    Target: '/data',
    VolumeOptions: { Labels: labels },
  }))
  return { Spec: { TaskTemplate: { ContainerSpec: { Labels, Mounts } } } }
}

function copied(Name: string, Every: string, AgeSeconds: number, State: StandbyStatus['State'] = 'overdue') {
  return { Name, NodeID: 'n1', Standby: { State, Every, AgeSeconds } } satisfies VolumeStatusJson
}

const namesIn = (steps: string[]): (string | undefined)[] => steps.map((step) => step.split(' ')[1])

describe('the upgrade step for skep.promote=auto', () => {
  it('names each copied volume of a labelled service once, if the swarm has fewer than three managers', () => {
    const services = [service({ rows: auto, logs: { 'skep.copies': '2' }, cache: {} }), service({ rows: auto })]
    const steps = listPromoteSteps({ services, volumes: [], managers: 2 })
    assert.deepEqual(namesIn(steps), ['logs', 'rows'])
    assert.match(
      steps[1] ?? '',
      /three managers, and the swarm has 2\. .*"skep node promote NODE".*skep.promote=manual/,
    )
    assert.deepEqual(listPromoteSteps({ services, volumes: [], managers: 3 }), [])
  })

  it('leaves out the volumes that did not fail over by the label', () => {
    const services = [
      {},
      service({ manual: { ...auto, 'skep.promote': 'manual' } }),
      service({ keyed: auto }, {}),
      service({ single: { ...auto, 'skep.copies': '1' } }),
    ]
    const volumes = [copied('manual', '10s', 900), copied('keyed', '10s', 900)]
    for (const managers of [1, 3]) assert.deepEqual(listPromoteSteps({ services, volumes, managers }), [])
  })

  it('names the copies that are more than two minutes and three periods old', () => {
    const services = [service({ 'db.{{.Task.Slot}}': auto })]
    const volumes = [
      copied('db.1', '10s', 120),
      copied('db.2', '10s', 121),
      copied('db.3', '1h', 10_000),
      copied('db.4', '1m', 600, 'failed'),
      copied('db-5', '10s', 900),
      { Name: 'db.6', NodeID: 'n1', Standby: { State: 'waiting' as const, Every: '10s' } },
    ]
    const steps = listPromoteSteps({ services, volumes, managers: 3 })
    assert.deepEqual(namesIn(steps), ['db.2', 'db.4'])
    assert.match(steps[0] ?? '', /is 2m1s old, .* allows 2m\. .*skep.copy-every/)
    assert.match(steps[1] ?? '', /is 10m old, .* allows 3m\. .*"skep volume copies db.4"/)
  })
})
