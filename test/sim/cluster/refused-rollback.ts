import { must } from '#base/assert.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from './cluster.js'

function publishing(name: string, publishedPort: number, image: string) {
  return serviceSpec(name, {
    task: taskSpec({ container: containerSpec({ image, stopGracePeriodNs: 5e9 }) }),
    update: {
      parallelism: 1,
      delayNs: 0,
      failureAction: 'rollback',
      monitorNs: 60e9,
      maxFailureRatio: 0,
      order: 'stop-first',
    },
    endpoint: {
      mode: 'vip',
      ports: [{ name: '', protocol: 'tcp', targetPort: 80, publishedPort, publishMode: 'ingress' }],
    },
  })
}

/** An update gives up a port, another service takes it, and the update then fails. Throws unless it pauses. */
export async function pausesAtTakenPort(): Promise<void> {
  const cluster = new SimCluster(1)
  const ask = (work: Promise<unknown>): void =>
    void work.catch((thrown: unknown) => cluster.violate(`a change failed: ${String(thrown)}`))
  try {
    await cluster.found(1, 1)
    const { control, store } = must(cluster.leader, 'there is a leader')
    const first = () => must(store.view().byName('service', 'a'), 'the service is there')
    // Its slow stop leaves the other service time to take the port.
    ask(control.createService(publishing('a', 8080, 'stubborn:1')))
    await cluster.until('the task runs', 10_000, () => cluster.containers.all.length === 1)
    ask(control.updateService('a', first().meta.version, publishing('a', 8081, 'crash:1'), false))
    await cluster.until('the port is free', 10_000, () => first().endpoint?.ports[0]?.publishedPort === 8081)
    ask(control.createService(publishing('b', 8080, 'app:1')))
    await cluster.until('the update is paused', 60_000, () => first().updateStatus?.state === 'paused')
  } finally {
    cluster.end()
  }
}
