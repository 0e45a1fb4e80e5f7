import { strict as assert } from 'node:assert'
import { decodeServiceSpec } from '#api/services/empty-objects.js'
import { portName } from '#model/networks/port-access.js'
import { serviceSpec, type ServiceSpec } from '#model/service.js'
import { pendingPortRows, withoutPendingPorts } from '#model/upgrade/pending-ports.js'

/** As the commands of 0.5.0 and 0.6.0 send it. The ports 80 and 81 stand in for those that admit everybody. */
const sent = {
  Name: 'web',
  Labels: {
    'io.skep.pending-ports': '0.0.0.0:80-81:80-81, 127.0.0.1:90:90, [::]:80:80',
    'io.skep.pending-proxy-protocol.90': 'v2',
  },
  TaskTemplate: { ContainerSpec: { Image: 'web' } },
  EndpointSpec: { Ports: [70, 80, 81].map((port) => ({ PublishedPort: port, TargetPort: port })) },
}
const pending = serviceSpec.fromJson(sent, '')
const labels = { 'skep.private-ports': sent.Labels['io.skep.pending-ports'], 'skep.ingress.proxy-protocol.90': 'v2' }
const opened = [labels, ['70/tcp', '0.0.0.0:80/tcp', '[::]:80/tcp', '0.0.0.0:81/tcp', '127.0.0.1:90/tcp']]

const show = (spec: ServiceSpec | undefined): unknown[] => [spec?.labels, spec?.endpoint?.ports.map(portName)]
const convert = <Row extends object>(table: string, row: Row): Row => pendingPortRows[table]?.(row as never) as Row

describe('private ports that a spec has only in a label', () => {
  it('become its ports, if a command of 0.6.0 sends them', () => {
    assert.deepEqual(show(decodeServiceSpec(sent, '')), opened)
  })

  it('leave an empty or wrong value to the admission', () => {
    for (const value of ['', 'nonsense']) {
      const spec = withoutPendingPorts({ ...pending, labels: { 'io.skep.pending-ports': value } })
      assert.deepEqual(show(spec), [{ 'skep.private-ports': value }, ['70/tcp', '80/tcp', '81/tcp']])
    }
  })

  it('become the ports of a spec that can only come back through the admission', () => {
    assert.deepEqual(show(convert('service', { spec: pending, previousSpec: pending }).previousSpec), opened)
    assert.deepEqual(show(convert('stackEntry', { service: pending }).service), opened)
    assert.deepEqual(
      show(convert('stackDescription', { objects: { services: [pending] } }).objects.services[0]),
      opened,
    )
  })

  it('change neither the ports nor the tasks of a service', () => {
    assert.deepEqual(convert('service', { spec: pending }).spec, { ...pending, labels })
  })

  it('leave a row of today as it is', () => {
    const spec = withoutPendingPorts(pending)
    const rows = {
      service: { spec },
      stackEntry: { service: spec },
      stackDescription: { objects: { services: [spec] } },
    }
    for (const [table, row] of Object.entries(rows)) assert.equal(convert(table, row), row)
  })
})
