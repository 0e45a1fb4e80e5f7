/** Prints the logs of a stack's services from all nodes, merged by time, with Compose's prefixes. */
import { anySignal } from '#base/abort.js'
import { getOrCreate } from '#base/get-or-create.js'
import type { Output } from '#client/streams.js'
import type { LogLineJson, MergedLogJson } from '#model/engine-api/merged-logs.js'
import type { Context } from '../../context.js'
import { ExitError } from '../../errors.js'
import { timeQuery } from '../../options/formats.js'
import { writeOutput } from '../../streams/write-all.js'
import { escapeInLines } from '../../terminal-text.js'
import type { LogLines } from '../log-lines.js'
import { chooseServices, type DeployedStack } from './deployed.js'
import { listStackContainers, slotsOf } from './tasks.js'

export interface StackLogFlags {
  follow: boolean
  index: number | undefined
  since: string | undefined
  tail: string
  timestamps: boolean
  until: string | undefined
}

/** The longest delay that a timer of Node.js can have. */
const timerMaxMs = 2 ** 31 - 1
const newline = Buffer.from('\n')

export async function printStackLogs(
  context: Context,
  stack: DeployedStack,
  keys: readonly string[],
  lines: LogLines,
  { follow, index, since, tail, timestamps, until }: StackLogFlags,
): Promise<void> {
  const { api, clock } = context
  const nowMs = clock.nowMs()
  const untilMs = until === undefined ? Infinity : Number(timeQuery(until, nowMs)) * 1000
  const keyById = new Map(chooseServices(stack, keys).map(([key, { ID = '' }]) => [ID, key]))
  const replicas = await listStackContainers(context, stack, keys)
  const shown = replicas.filter(({ number }) => index === undefined || number === index)
  for (const { service, number } of shown) lines.add(`${service}-${number}`)
  const slotOf = await slotsOf(context, [...keyById.keys()])
  const names = new Map<string, Promise<string | undefined>>()
  /** Undefined for a replica that `--index` leaves out. */
  async function nameOf({ TaskID, ServiceID, NodeID, Slot }: LogLineJson): Promise<string | undefined> {
    const key = keyById.get(ServiceID) ?? ServiceID
    const slot = Slot || (await slotOf(TaskID))
    const number = slot || replicas.find(({ service, node }) => service === key && node?.id === NodeID)?.number
    if (index !== undefined && number !== index) return undefined
    const name = number === undefined ? key : `${key}-${number}`
    lines.add(name)
    return name
  }
  async function* format(source: AsyncIterable<MergedLogJson>): AsyncGenerator<Output> {
    for await (const line of source) {
      if ('Error' in line) throw new ExitError(1, escapeInLines(line.Error))
      if ('Warning' in line) {
        yield { stream: 'stderr', data: Buffer.from(`WARNING: ${escapeInLines(line.Warning)}\n`) }
        continue
      }
      const name = await getOrCreate(names, line.TaskID, () => nameOf(line))
      if (name === undefined || (untilMs < Infinity && Date.parse(line.Time) > untilMs)) continue
      const text = Buffer.from(line.Data, 'base64')
      const head = Buffer.from(`${lines.prefixOf(name)}${timestamps ? `${line.Time} ` : ''}`)
      yield { stream: line.Stream, data: Buffer.concat([head, text, ...(text.at(-1) === newline[0] ? [] : [newline])]) }
    }
  }
  const query = {
    service: [...keyById.keys()],
    task: [],
    stdout: true,
    stderr: true,
    follow: follow && untilMs > nowMs,
    tail,
    ...(since !== undefined && { since: timeQuery(since, nowMs) }),
  }
  const ended = new AbortController()
  const leftMs = untilMs - nowMs
  const timer = query.follow && leftMs < timerMaxMs ? clock.setTimer(leftMs, () => ended.abort()) : undefined
  using signal = anySignal(context.signal, ended.signal)
  try {
    await writeOutput(context, format(await api.services.mergedLogs(query, signal)))
  } catch (thrown) {
    if (!signal.aborted) throw thrown
  } finally {
    timer?.cancel()
  }
}
