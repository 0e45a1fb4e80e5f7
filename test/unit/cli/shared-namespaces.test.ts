import { strict as assert } from 'node:assert'
import type { EngineApi } from '#client/engine.js'
import type { StackFile } from '#cli/stack/load.js'
import { planSharing } from '#cli/stack/namespaces/sharing.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'

async function plan(services: StackFile['services'], deployed: Record<string, SwarmService> = {}, release = '0.6.0') {
  const nodes = ['0.6.0', release].map((EngineVersion) => ({ Description: { Engine: { EngineVersion } } }))
  const api = { nodes: { list: () => Promise.resolve(nodes) } } as unknown as EngineApi
  const file = { services, disabled: { off: {} } } as unknown as StackFile
  const sharing = await planSharing(api, 'app', file, new Map(Object.entries(deployed)))
  const web: ServiceSpec = { Name: 'app_web', TaskTemplate: { ContainerSpec: {} } }
  sharing.applyTo([web])
  return {
    notes: sharing.notes,
    file: sharing.adapt(file),
    shared: web.TaskTemplate?.ContainerSpec?.Skep?.SharedNamespaces,
  }
}

describe('shared namespaces in a Compose file', () => {
  const simple = { vpn: {}, web: { network_mode: 'service:vpn' } }

  it('lead to the service at the end of a chain, also by its container name', async () => {
    const { shared, file } = await plan({
      vpn: { container_name: 'gluetun' },
      side: { network_mode: 'container:gluetun' },
      web: { network_mode: 'service:side', ipc: 'service:side', depends_on: { vpn: { condition: 'service_healthy' } } },
    })
    assert.deepEqual(shared, { Network: 'vpn', Ipc: 'side', AwaitsHealth: true })
    assert.deepEqual(file.services['web'], {
      network_mode: 'none',
      depends_on: {
        vpn: { condition: 'service_healthy', required: true },
        side: { condition: 'service_started', required: true },
      },
    })
  })

  it("give ports and routes to the network's owner, and say so", async () => {
    const [ports, routes] = [[{ target: 80 }], ['web.test=80']]
    const { file, notes } = await plan({ vpn: {}, web: { ...simple.web, ports, 'x-http': routes, hostname: 'h' } })
    assert.deepEqual(file.services['vpn'], {
      ports,
      'x-http': routes,
      deploy: { labels: { 'skep.shared-network': 'true' } },
    })
    assert.match(notes.join('\n'), /^vpn gets the ports and routes of web.*\nIgnoring hostname of web/)
  })

  it('name the correction for a service that ran outside, once', async () => {
    assert.match((await plan(simple, { web: {} })).notes.join(), /"network_mode: service:vpn" now takes effect/)
    const ContainerSpec = { Skep: { SharedNamespaces: { Network: 'vpn' } } }
    const again = await plan(simple, { web: { Spec: { TaskTemplate: { ContainerSpec } } } }, '0.5.0')
    assert.deepEqual([again.notes, again.shared], [[], { Network: 'vpn' }])
  })

  it('wait for the upgrade of all nodes', async () => {
    const { shared, notes, file } = await plan(simple, {}, '0.5.0')
    assert.deepEqual([shared, file.services], [undefined, simple])
    assert.match(notes.join(), /once all nodes run skep 0\.6\.0/)
  })

  it('are refused if the service could never start', async () => {
    await assert.rejects(plan({ web: { pid: 'service:nobody' } }), /services\.web\.pid: the file has no service nobody/)
    await assert.rejects(plan({ web: { network_mode: 'service:off' } }), /the profile of off is not active/)
    await assert.rejects(plan({ web: { container_name: 'w', ipc: 'container:w' } }), /web joins web/)
  })

  it('leave a service that runs outside as it is, if its owner is missing', async () => {
    const services = { web: { network_mode: 'service:off' } }
    const { shared, notes, file } = await plan(services, { web: {} })
    assert.deepEqual([shared, file.services], [undefined, services])
    assert.match(notes.join(), /^web goes on without "network_mode", .* the profile of off is not active/)
    const ContainerSpec = { Skep: { SharedNamespaces: { Network: 'off' } } }
    await assert.rejects(plan(services, { web: { Spec: { TaskTemplate: { ContainerSpec } } } }), /not active/)
  })
})
