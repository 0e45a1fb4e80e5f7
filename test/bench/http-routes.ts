import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { certificateDirectory } from '#agent/http/proxy-certificates.js'
import { Semaphore } from '#base/semaphore.js'
import { startSwarm } from '../lab/swarm.js'
import type { LabHost } from '../lab/lab-host.js'
import type { Lab } from '../lab/lab.js'
import { eventually } from '../support/eventually.js'
import { proxyPids } from '../support/http/http-lab.js'
import { waitUntilServed } from '../support/http/requests-through-changes.js'
import { repetitions, type BenchContext } from './bench.js'
import { memoryOf } from './measured-engine.js'
import type { Figure } from './report.js'
import { rounded, summarise } from './statistics.js'

const usualNames = 1_000
const runs = 5
const createdAtOnce = 50

/**
 * The time from the request for a new route until three nodes serve it by HTTPS with its certificate, in an empty swarm
 * and beside many names. Each of those has a service and a certificate of its own, and no task.
 */
export async function benchHttpRoutes(context: BenchContext, daemon: string): Promise<Figure[]> {
  const lab = await startSwarm({
    hosts: 3,
    managers: 1,
    heartbeat: '10s',
    daemon: [daemon],
    flags: ['--log-level', 'info'],
  })
  try {
    const manager = lab.host(1)
    await createService(manager, 'first', 1)
    await waitUntilServed(lab, 'first.internal')
    const figures = await measure(lab, 'few', 'a few names')
    const names = repetitions(context, usualNames)
    context.say(`http-routes: creating ${names} services`)
    const limit = new Semaphore(createdAtOnce)
    await Promise.all(
      Array.from({ length: names - 1 }, (_, n) =>
        limit.run(() => createService(manager, `idle-${n}`, 0), new AbortController().signal),
      ),
    )
    await createService(manager, 'last', 1)
    context.say('http-routes: waiting for their certificates')
    const hasAllCertificates = ({ execRoot }: LabHost): boolean =>
      readdirSync(join(execRoot, 'http', certificateDirectory)).length > names + 2 * runs
    await eventually('all nodes have all certificates', () => lab.hosts.every(hasAllCertificates), {
      timeoutMs: 600_000,
      everyMs: 500,
    })
    await waitUntilServed(lab, 'last.internal')
    await eventually('the old workers have ended', () => lab.hosts.every((host) => proxyPids(host).length === 2), {
      timeoutMs: 60_000,
    })
    return [...figures, ...(await measure(lab, 'many', `${names} names`))]
  } finally {
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

async function measure(lab: Lab, prefix: string, beside: string): Promise<Figure[]> {
  const [manager, worker] = [lab.host(1), lab.host(2)]
  const time = async (name: string, act: () => Promise<unknown>): Promise<number> => {
    const fromMs = performance.now()
    await act()
    await waitUntilServed(lab, `${name}.internal`)
    return performance.now() - fromMs
  }
  const [newServiceMs, newNameMs]: [number[], number[]] = [[], []]
  for (let n = 0; n < runs; n++) {
    const name = `${prefix}-${n}`
    newServiceMs.push(await time(name, () => createService(manager, name, 1)))
    const { Version } = JSON.parse(await call(manager, 'GET', `/services/${name}`)) as { Version: { Index: number } }
    const spec = specOf(name, 1, `${name}.internal=80, other-${name}.internal=80`)
    newNameMs.push(
      await time(`other-${name}`, () =>
        call(manager, 'POST', `/services/${name}/update?version=${Version.Index}`, spec),
      ),
    )
  }
  const figureOf = (subject: string, figure: string, unit: Figure['unit'], value: number): Figure => ({
    bench: 'http-routes',
    subject: `${subject}, ${beside}`,
    figure,
    unit,
    skep: rounded(value),
  })
  const timesOf = (subject: string, values: number[]): Figure[] => [
    figureOf(subject, 'median', 'ms', summarise(values).median),
    figureOf(subject, 'slowest', 'ms', Math.max(...values)),
  ]
  const proxy = memoryOf(proxyPids(worker))
  return [
    ...timesOf('a new route of a running service', newNameMs),
    ...timesOf("a new service with its task's start", newServiceMs),
    figureOf('HAProxy', 'resident', 'MB', proxy.residentMb),
    figureOf('HAProxy', 'own', 'MB', proxy.anonymousMb),
    figureOf('skepd on a worker', 'own', 'MB', memoryOf([worker.daemon?.pid ?? -1]).anonymousMb),
  ]
}

function specOf(name: string, replicas: number, routes = `${name}.internal=80`): object {
  return {
    Name: name,
    Labels: { 'skep.http': routes },
    TaskTemplate: { ContainerSpec: { Image: 'web:1' } },
    Mode: { Replicated: { Replicas: replicas } },
  }
}

function createService(manager: LabHost, name: string, replicas: number): Promise<string> {
  return call(manager, 'POST', '/services/create', specOf(name, replicas))
}

async function call(host: LabHost, method: string, path: string, spec?: object): Promise<string> {
  const { status, body } = await host.api(method, `/v1.45${path}`, spec)
  if (status >= 300) throw new Error(`${method} ${path}: ${status} ${body}`)
  return body
}
