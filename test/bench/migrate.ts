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

const apiOf = ({ socketPath }: LabHost): EngineApi => new EngineApi(new Client({ host: `unix://${socketPath}` }))

/**
 * The pause of a service with a health check and 1 GB in a volume, on a worker: from the order to stop in Docker until its
 * task is healthy in skep, by the times that the two swarms record. Beside it, each of its three parts alone.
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
    const rounds: Awaited<ReturnType<typeof timeRound>>[] = []
    for (let n = 0; n < repetitions(context, 3); n++) rounds.push(await timeRound(swarms, `db${n}`, context.scale))
    const about = { bench: 'migrate', subject: `migration of ${rounds[0]?.megabytes} MB`, unit: 'ms' } as const
    const middle = (part: keyof (typeof rounds)[number]): number => summarise(rounds.map((round) => round[part])).median
    const sumMs = rounded(middle('stopMs') + middle('passMs') + middle('startMs'))
    return [
      { ...about, figure: "Docker's stop", skep: middle('stopMs') },
      { ...about, figure: 'last pass', skep: middle('passMs') },
      { ...about, figure: "skep's start", skep: middle('startMs') },
      { ...about, figure: 'pause, beside the sum of these', skep: middle('pauseMs'), peer: sumMs },
    ]
  } finally {
    await swarms.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

async function timeRound(swarms: TwoSwarms, name: string, scale: number) {
  const [docker, skep] = [apiOf(swarms.engine(1).host), apiOf(swarms.lab.host(1))]
  const [dockerWorker, worker] = [apiOf(swarms.engine(2).host), apiOf(swarms.lab.host(2))]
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

  const session = await worker.migration.open(name, { socket: swarms.engine(2).host.socketPath, exclusive: true })
  const heartbeat = setInterval(() => session.write('\n'), 5_000).unref()
  const pass = (IsLast: boolean): Promise<unknown> =>
    worker.migration.runStep(name, { Kind: 'copy-volumes', To: 'skep', Volumes: [name], IsLast })
  await pass(false)
  const stopMs = await timed(() => scaleTo(docker, 0))
  const passMs = await timed(() => pass(true))
  clearInterval(heartbeat)
  await once(session.end().resume(), 'close')
  await worker.volumes.remove(name)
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
