import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as wait } from 'node:timers/promises'
import { must } from '#base/assert.js'
import { getOrCreate } from '#base/get-or-create.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { Task } from '#model/engine-api/swarm.js'
import { Lab } from '../lab/lab.js'
import { converged } from '../lab/swarm.js'
import { eventually } from '../support/eventually.js'
import { connectFrom, requestFor, sendRequest, waitUntilAsleep } from '../support/http/sleep-lab.js'
import { repetitions, type BenchContext } from './bench.js'
import { TimedDockerEngine } from './docker-engine.js'
import { getJson, type MeasuredEngine } from './measured-engine.js'
import type { Figure } from './report.js'
import { startSwarm } from './rollout.js'
import { SkepEngine } from './skep-engine.js'
import { rounded, summarise } from './statistics.js'

type Pair = readonly [manager: MeasuredEngine, worker: MeasuredEngine]

const usualRounds = 15
const publishedPort = 8080
/** The ways to the service, each with the port of the nodes. */
const ways = { route: 80, 'published port': publishedPort }
/** The removal of the last container goes on for a moment after its task has gone. */
const settleMs = 300

/**
 * From a request for a sleeping service to its answer, with the request and the task on a worker that has the image.
 * Docker's service is scaled from 0 to 1 through the API, while a client tries its port. That is in host mode, which
 * is Docker's fastest way and needs no IPVS in the kernel.
 */
export async function benchWake(context: BenchContext, deps: { daemon: string; peer: boolean }): Promise<Figure[]> {
  const lab = await Lab.create({ hosts: deps.peer ? 4 : 2, daemon: [deps.daemon] })
  const skep: Pair = [new SkepEngine(lab.host(1)), new SkepEngine(lab.host(2))]
  const docker: Pair | undefined = deps.peer
    ? [new TimedDockerEngine(lab.host(3)), new TimedDockerEngine(lab.host(4))]
    : undefined
  try {
    const labels = ['--label', 'skep.autoscale=min=0,idle=1s']
    await startService(lab, skep, 'route', [...labels, '--label', 'skep.http=route.internal=80 https=off'])
    await createService(skep, 'port', [...labels, '--publish', `${publishedPort}:80`])
    if (docker) await startService(lab, docker, 'port', ['--publish', `mode=host,published=${publishedPort},target=80`])
    const samples = new Map<string, number[]>()
    const rounds = repetitions(context, usualRounds)
    // Round 0 creates the networks on the worker.
    for (let round = 0; round <= rounds; round++) {
      context.say(`wake: round ${round} of ${rounds}`)
      const add = (subject: string, ms: number): void => {
        if (round > 0) getOrCreate(samples, subject, () => []).push(ms)
      }
      for (const [way, port] of Object.entries(ways))
        for (const [step, ms] of await timeWake(lab, skep, port, round === 0)) add(`by a ${way}: ${step}`, ms)
      if (docker) add('docker', await timeScaling(lab, docker))
    }
    for (const { host } of [...skep, ...(docker ?? [])].reverse()) await host.docker('swarm', 'leave', '--force')
    const median = (values: number[]): number => rounded(summarise(values).median)
    const peer = samples.get('docker')
    samples.delete('docker')
    return [...samples].map(([subject, values]) => ({
      bench: 'wake',
      subject,
      figure: 'median',
      unit: 'ms',
      skep: median(values),
      ...(peer && subject.endsWith('first answer') && { peer: median(peer) }),
    }))
  } finally {
    for (const engine of [...(docker ?? [])].reverse())
      await engine.stop().catch((thrown: unknown) => context.say(`docker does not stop: ${String(thrown)}`))
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

async function startService(lab: Lab, pair: Pair, name: string, flags: string[]): Promise<void> {
  await startSwarm(lab, pair)
  await pair[1].host.docker('load', '-q', '-i', join(lab.folder, 'busybox.tar'))
  await createService(pair, name, flags)
}

async function createService([{ host }]: Pair, name: string, flags: string[]): Promise<void> {
  // With a name, each task would ask a registry first.
  const image = await host.docker('image', 'inspect', '--format', '{{.Id}}', 'busybox')
  await host.docker(
    ...['service', 'create', '-d', '--name', name, '--replicas', '0', '--no-resolve-image', ...flags],
    ...['--constraint', 'node.role==worker', '--stop-signal', 'SIGKILL', image, 'httpd', '-f', '-h', '/'],
  )
}

/** The program has no page, so its answer is 404, which it alone gives in HTML. */
const isAnswer = (answer: string): boolean => answer.includes('<HTML>')

/** The whole time, and its steps by the times in the objects. All hosts of the lab have one clock. */
async function timeWake(
  lab: Lab,
  [manager, worker]: Pair,
  port: number,
  isFirst: boolean,
): Promise<[string, number][]> {
  const name = port === publishedPort ? 'port' : 'route'
  const ask = async (): Promise<boolean> => isAnswer(await sendRequest(lab, worker.host, port, 'route.internal'))
  for (const one of ['route', 'port']) await waitUntilAsleep(manager.host, one)
  await wait(settleMs)
  const sentMs = Date.now()
  if (isFirst) await eventually('the service answers', ask, { timeoutMs: 60_000 })
  else if (!(await ask())) throw new Error(`the service ${name} has not answered`)
  const answeredMs = Date.now()
  const { ID, Skep } = await getJson<SwarmService>(manager, `/v1.45/services/${name}`)
  const task = must(
    (await getJson<Task[]>(manager, '/v1.45/tasks')).find(({ ServiceID }) => ServiceID === ID),
    'it has a task',
  )
  const containerId = task.Status?.ContainerStatus?.ContainerID ?? ''
  const container = await getJson<ContainerInspectResponse>(worker, `/v1.45/containers/${containerId}/json`)
  const marks: [string, number][] = [
    ['until the leader wakes it', Date.parse(Skep?.Decisions?.at(-1)?.Time ?? '')],
    ['until it has a task', Date.parse(task.CreatedAt ?? '')],
    ['until the worker has its container', Date.parse(container.Created ?? '')],
    ['until the program runs', Date.parse(container.State?.StartedAt ?? '')],
    ['until its port accepts', Date.parse(task.Status?.Timestamp ?? '')],
    ['until the nodes know it and the answer is there', answeredMs],
  ]
  return [
    ['from asleep to the first answer', answeredMs - sentMs],
    ...marks.map(([step, atMs], at): [string, number] => [`${at + 1}. ${step}`, atMs - (marks[at - 1]?.[1] ?? sentMs)]),
  ]
}

async function timeScaling(lab: Lab, [manager, worker]: Pair): Promise<number> {
  const scale = async (Replicas: number): Promise<number> => {
    const { Version, Spec } = await getJson<SwarmService>(manager, '/v1.41/services/port')
    const fromMs = performance.now()
    const spec = { ...Spec, Mode: { Replicated: { Replicas } } }
    const { status, body } = await manager.host.api(
      'POST',
      `/v1.41/services/port/update?version=${Version?.Index}`,
      spec,
    )
    if (status !== 200) throw new Error(`cannot scale the service: ${body}`)
    return fromMs
  }
  const ask = async (): Promise<boolean> => {
    // A port without a task may drop the first packet, which would be sent again only after a second.
    const socket = connectFrom(lab.outside, worker.host.ipv4, publishedPort)
    socket.setTimeout(50, () => socket.destroy()).write(requestFor('port.internal'))
    return isAnswer(await text(socket))
  }
  const fromMs = await scale(1)
  await eventually("Docker's service answers", ask, { timeoutMs: 60_000, everyMs: 5 })
  const tookMs = performance.now() - fromMs
  // Docker never removes a task whose state changes while its service is scaled down.
  await converged(manager.host, 'port', 1)
  await scale(0)
  await eventually('no container is left', async () => (await worker.host.docker('ps', '-aq')) === '', {
    timeoutMs: 60_000,
  })
  return tookMs
}
