import { strict as assert } from 'node:assert'
import type { ServiceSpec } from '#model/service.js'
import { ownPortsOf } from '#model/http/task-routes.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'

const version = (image: string, routes: string, forceUpdate = 0): ServiceSpec =>
  serviceSpec('web', {
    labels: { 'skep.http': routes },
    task: taskSpec({ container: containerSpec({ image }), forceUpdate }),
  })

/** The own ports of a task that was made from the first spec, once the service has the last two. */
function ownPortsAfter(first: ServiceSpec, ...later: ServiceSpec[]): Record<string, number> | undefined {
  const [previousSpec = first, spec = first] = [first, ...later].slice(-2)
  return ownPortsOf({ spec, previousSpec }, { spec: first.task, serviceAnnotations: first })?.byRoutePort
}

describe("the ports of a task's routes", () => {
  const first = version('v1', 'a.test=80')

  it('stay when the container changes too, however many updates follow', () => {
    assert.deepEqual(ownPortsAfter(first, version('v2', 'a.test=8080 sticky')), { 8080: 80 })
    assert.deepEqual(ownPortsAfter(first, version('v2', 'a.test=8080'), version('v3', 'a.test=9090')), { 9090: 80 })
  })

  it('follow a port that is corrected alone, also through the next update or restart', () => {
    const corrected = version('v1', 'a.test=3000')
    assert.equal(ownPortsAfter(first, corrected), undefined)
    assert.equal(ownPortsAfter(first, corrected, version('v2', 'a.test=3000')), undefined)
    assert.deepEqual(ownPortsAfter(first, corrected, version('v2', 'a.test=80')), { 80: 3000 })
    assert.equal(ownPortsAfter(first, version('v1', 'a.test=3000', 1)), undefined)
  })

  it('never lead one route to the port of another', () => {
    const two = version('v1', 'admin.test=81 basic-auth=users, a.test=80')
    assert.deepEqual(ownPortsAfter(two, version('v2', 'a.test=81, admin.test=80, b.test=90')), { 81: 80, 80: 81 })
    assert.equal(ownPortsAfter(two, version('v2', 'admin.test=8080 basic-auth=users, a.test=8080')), undefined)
  })
})
