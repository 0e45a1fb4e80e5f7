import { strict as assert } from 'node:assert'
import type { StackFile } from '#cli/stack/load.js'
import { planSharing } from '#cli/stack/namespaces/sharing.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'

function plan(services: StackFile['services'], deployed: Record<string, SwarmService> = {}) {
  const file = { services, disabled: { off: {} } } as unknown as StackFile
  const sharing = planSharing('app', file, new Map(Object.entries(deployed)))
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

  it('lead to the service at the end of a chain, also by its container name', () => {
    const { shared, file } = plan({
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

  it("give ports and routes to the network's owner, and say so", () => {
    const [ports, routes] = [[{ target: 80 }], ['web.test=80']]
    const { file, notes } = plan({ vpn: {}, web: { ...simple.web, ports, 'x-http': routes, hostname: 'h' } })
    assert.deepEqual(file.services['vpn'], {
      ports,
      'x-http': routes,
      deploy: { labels: { 'skep.shared-network': 'true' } },
    })
    assert.match(notes.join('\n'), /^vpn gets the ports and routes of web.*\nIgnoring hostname of web/)
  })

  it('name the correction for a service that ran outside, once', () => {
    assert.match(plan(simple, { web: {} }).notes.join(), /"network_mode: service:vpn" now takes effect/)
    const ContainerSpec = { Skep: { SharedNamespaces: { Network: 'vpn' } } }
    const again = plan(simple, { web: { Spec: { TaskTemplate: { ContainerSpec } } } })
    assert.deepEqual([again.notes, again.shared], [[], { Network: 'vpn' }])
  })

  it('are refused if the service could never start', () => {
    assert.throws(() => plan({ web: { pid: 'service:nobody' } }), /services\.web\.pid: the file has no service nobody/)
    assert.throws(() => plan({ web: { network_mode: 'service:off' } }), /the profile of off is not active/)
    assert.throws(() => plan({ web: { container_name: 'w', ipc: 'container:w' } }), /web joins web/)
    assert.throws(() => plan({ web: { network_mode: 'service:off' } }, { web: {} }), /not active/)
  })
})
