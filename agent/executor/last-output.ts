import { excerptLog, LogEnd, searchedLinesMax } from '#model/monitoring/log-excerpt.js'
import type { TaskEngine } from './task-engine.js'

const lastBytesMax = 4096

/** Answers `questions.lastOutput`. */
export async function readLastOutput(engine: Pick<TaskEngine, 'logs'>, containerId: string): Promise<string> {
  const options = { stdout: true, stderr: true, follow: false, timestamps: false, tail: searchedLinesMax }
  const { chunks } = await engine.logs(containerId, options, new AbortController().signal)
  const end = new LogEnd()
  for await (const { data } of chunks) end.add(data)
  return excerptLog(end.lines, lastBytesMax).join('\n')
}
