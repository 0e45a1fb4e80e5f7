import { strict as assert } from 'node:assert'
import { Client } from '#client/client.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'

const added = { SecurityOpt: ['no-new-privileges'], ShmSize: 2 ** 25, PullPolicy: 'never' }

describe('an update of a service with fields that Docker lacks', () => {
  let daemon: ManagerDaemon
  let client: Client
  const inspect = (): Promise<{ Version: { Index: number }; Spec: ServiceSpec }> => client.json('GET', '/services/web')

  beforeEach(async () => {
    daemon = await startManagerDaemon(1)
    client = new Client({ host: daemon.host })
    await client.json('POST', '/networks/create', { body: { Name: 'back', Driver: 'overlay' } })
    const TaskTemplate = {
      ContainerSpec: { Image: 'nginx:1', Skep: added },
      Networks: [{ Target: 'back', Skep: { GwPriority: 5 } }],
    }
    await client.json('POST', '/services/create', {
      body: { Name: 'web', TaskTemplate, Skep: { DependsOn: [{ Service: 'db' }] } },
    })
  })
  afterEach(() => daemon[Symbol.asyncDispose]())

  /** Scales it, with `replacement` in place of each object named `Skep`. */
  async function scale(agent: string, replacement?: object): Promise<ServiceSpec> {
    const { Version, Spec } = await inspect()
    const text = JSON.stringify(Spec, (key, value: unknown) => (key === 'Skep' ? replacement : value))
    const body = { ...(JSON.parse(text) as ServiceSpec), Mode: { Replicated: { Replicas: 2 } } }
    const headers = { 'User-Agent': agent }
    await client.json('POST', '/services/web/update', { query: { version: Version.Index }, headers, body })
    return (await inspect()).Spec
  }

  it('keeps them for a client that cannot see them', async () => {
    const { Spec } = await inspect()
    assert.deepEqual(await scale('Docker-Client/28.2.2 (linux)'), { ...Spec, Mode: { Replicated: { Replicas: 2 } } })
  })

  it('removes them for a program that sends empty objects', async () => {
    assert.doesNotMatch(JSON.stringify(await scale('curl/8', {})), /SecurityOpt|GwPriority|DependsOn/)
  })

  it("removes them for skep's own clients, which leave empty objects out", async () => {
    assert.doesNotMatch(JSON.stringify(await scale('skep')), /SecurityOpt|GwPriority|DependsOn/)
  })
})
