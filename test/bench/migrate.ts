import { once } from 'node:events'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { findProgram } from '#engine/runtime/programs.js'
import { settleMs } from '#engine/volume/capture/change-tracker.js'
import { Lab } from '../lab/lab.js'
import type { LabHost } from '../lab/lab-host.js'
import { programsFolder } from '../lab/lab-paths.js'
import { TwoSwarms } from '../support/hosts/docker-swarm.js'
import { eventually } from '../support/eventually.js'
import { repetitions, type BenchContext } from './bench.js'
import { timed, writeData } from './move.js'
import type { Figure } from './report.js'
import { rounded, summarise } from './statistics.js'

const patiently = { timeoutMs: 600_000, everyMs: 50 }
/** Like a database, it writes to its large file when it stops, so the last pass has to read that. */
const script = `trap 'date | dd of=/data/large conv=notrunc; exit' TERM; sleep 10000 & wait`

interface Pause {
  megabytes: number
  stopMs: number
  passMs: number
  startMs: number
  pauseMs: number
}

const apiOf = ({ socketPath }: LabHost): EngineApi => new EngineApi(new Client({ host: `unix://${socketPath}` }))

/**
 * The pause of a service with a health check and 1 GB in a volume, on a worker: from the order to stop in Docker until its
 * task is healthy in skep, by the times that the two swarms record. Beside it, each of its three parts alone. Then the same
 * for a Compose project on that worker.
 */
export async function benchMigrate(context: BenchContext, daemon: string): Promise<Figure[]> {
  if (!(await findProgram('dockerd', process.env))) {
    context.say('migrate: skipped, because it needs dockerd: run scripts/setup.sh --peer')
    return []
  }
  const swarms = new TwoSwarms(await Lab.create({ hosts: 2, daemon: [daemon] }))
  try {
    await swarms.start()
    await swarms.loadIntoDocker([{ name: 'db:1', command: ['sh', '-c', script] }], [2])
    await swarms.docker('network', 'create', '-d', 'overlay', 'back')
    const rounds: Pause[] = []
    for (let n = 0; n < repetitions(context, 3); n++) rounds.push(await timeRound(swarms, `db${n}`, context.scale))
    const projects: Pause[] = []
    for (let n = 0; n < repetitions(context, 3); n++) projects.push(await timeProject(swarms, `app${n}`, context.scale))
    return [...describePauses('migration', rounds), ...describePauses("project's migration", projects)]
  } finally {
    await swarms.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

function describePauses(what: string, rounds: readonly Pause[]): Figure[] {
  const about = { bench: 'migrate', subject: `${what} of ${rounds[0]?.megabytes} MB`, unit: 'ms' } as const
  const middle = (part: keyof Pause): number => summarise(rounds.map((round) => round[part])).median
  const sumMs = rounded(middle('stopMs') + middle('passMs') + middle('startMs'))
  return [
    { ...about, figure: "Docker's stop", skep: middle('stopMs') },
    { ...about, figure: 'last pass', skep: middle('passMs') },
    { ...about, figure: "skep's start", skep: middle('startMs') },
    { ...about, figure: 'pause, beside the sum of these', skep: middle('pauseMs'), peer: sumMs },
  ]
}

async function timeRound(swarms: TwoSwarms, name: string, scale: number): Promise<Pause> {
  const [docker, skep] = [apiOf(swarms.engine(1).host), apiOf(swarms.lab.host(1))]
  const dockerWorker = apiOf(swarms.engine(2).host)
  const findRunning = async (api: EngineApi) =>
    (await api.tasks.list({ service: [name] })).find(({ Status }) => Status?.State === 'running')
  const scaleTo = async (api: EngineApi, Replicas: number): Promise<void> => {
    const { Spec, Version } = await api.services.inspect(name)
    await api.services.update(name, Version?.Index ?? 0, { ...Spec, Mode: { Replicated: { Replicas } } })
    await eventually(
      `${name} has ${Replicas} tasks`,
      async () => Boolean(await findRunning(api)) === Replicas > 0,
      patiently,
    )
  }
  await dockerWorker.volumes.create({ Name: name })
  const { megabytes } = writeData(join(swarms.engine(2).host.dataRoot, 'volumes', name, '_data'), scale)
  await swarms.docker(
    ...['service', 'create', '-d', '--no-resolve-image', '--name', name, '--constraint', 'node.role==worker'],
    ...['--network', 'back', '--endpoint-mode', 'dnsrr', '--mount', `src=${name},dst=/data`],
    ...['--health-cmd', 'true', '--health-interval', '1s', 'db:1'],
  )
  await eventually(`${name} runs`, () => findRunning(docker), patiently)
  await pause(settleMs)

  const { stopMs, passMs } = await timeStopAndPass(swarms, name, () => scaleTo(docker, 0))
  await scaleTo(docker, 1)

  const command = [join(programsFolder, 'skep'), '-H', `unix://${swarms.lab.host(1).socketPath}`, 'migrate', 'stack']
  await swarms.lab.host(1).runOk(process.execPath, [...command, name, ...swarms.from], patiently)
  // Docker creates the task that fits no node in the transaction that stops the old one.
  const stoppedAt = (await docker.tasks.list({ service: [name] })).find(({ NodeID }) => !NodeID)?.CreatedAt ?? ''
  const pauseMs = Date.parse((await findRunning(skep))?.Status?.Timestamp ?? '') - Date.parse(stoppedAt)

  await scaleTo(skep, 0)
  const startMs = await timed(() => scaleTo(skep, 1))
  await scaleTo(skep, 0)
  return { megabytes, stopMs, passMs, startMs, pauseMs }
}

/** The project's container is the only one on its network, and has the labels by which Compose knows it. */
async function timeProject(swarms: TwoSwarms, name: string, scale: number): Promise<Pause> {
  const [dockerHost, host] = [swarms.engine(2).host, swarms.lab.host(2)]
  const [docker, skep] = [apiOf(dockerHost), apiOf(host)]
  const waitUntilHealthy = ({ containers }: EngineApi): Promise<unknown> =>
    eventually(
      `${name} is healthy`,
      async () => (await containers.inspect(name)).State?.Health?.Status === 'healthy',
      patiently,
    )
  await docker.volumes.create({ Name: name })
  await docker.networks.create({ Name: name })
  const { megabytes } = writeData(join(dockerHost.dataRoot, 'volumes', name, '_data'), scale)
  await dockerHost.docker(
    ...['run', '-d', '--name', name, '--network', name, '--restart', 'always', '-v', `${name}:/data`],
    ...['-l', `com.docker.compose.project=${name}`, '-l', 'com.docker.compose.oneoff=False'],
    ...['--health-cmd', 'true', '--health-interval', '1s', 'db:1'],
  )
  await pause(settleMs)
  const { stopMs, passMs } = await timeStopAndPass(swarms, name, () => docker.containers.stop(name))
  await docker.containers.start(name)
  await waitUntilHealthy(docker)

  const command = [join(programsFolder, 'skep'), '-H', `unix://${host.socketPath}`, 'migrate', 'compose', name]
  const printed = await host.runOk(process.execPath, [...command, ...swarms.from], patiently)
  const pauseMs = Number(/after a pause of ([\d.]+) s/.exec(printed)?.[1]) * 1000

  // As for a task, the start includes the creation of the container and of its network on the host.
  const { Config, HostConfig = {} } = await skep.containers.inspect(name)
  await skep.containers.remove(name, { force: true })
  await skep.networks.remove(name)
  const startMs = await timed(async () => {
    await skep.networks.create({ Name: name })
    await skep.containers.create({ ...Config, HostConfig }, { name })
    await skep.containers.start(name)
    await waitUntilHealthy(skep)
  })
  await skep.containers.remove(name, { force: true })
  return { megabytes, stopMs, passMs, startMs, pauseMs }
}

/** Copies the worker's volume as a migration does, around Docker's `stop`, and removes the copy. */
async function timeStopAndPass(
  swarms: TwoSwarms,
  name: string,
  stop: () => Promise<void>,
): Promise<Pick<Pause, 'stopMs' | 'passMs'>> {
  const worker = apiOf(swarms.lab.host(2))
  const session = await worker.migration.open(name, { socket: swarms.engine(2).host.socketPath, exclusive: true })
  const heartbeat = setInterval(() => session.write('\n'), 5_000).unref()
  const pass = (IsLast: boolean): Promise<unknown> =>
    worker.migration.runStep(name, { Kind: 'copy-volumes', To: 'skep', Volumes: [name], IsLast })
  await pass(false)
  const stopMs = await timed(stop)
  const passMs = await timed(() => pass(true))
  clearInterval(heartbeat)
  await once(session.end().resume(), 'close')
  await worker.volumes.remove(name)
  return { stopMs, passMs }
}
