import { stripVTControlCharacters } from 'node:util'
import { defineCall } from '../operation.js'
import { compareSpecs } from '../spec-changes.js'

const tasksMax = 50
const linesMax = 20
const lineLengthMax = 400

export interface LastLines {
  /** By the ids of tasks, oldest first, without colours. */
  lines: Record<string, string[]>
  /** Why lines may be missing. */
  warnings: string[]
}

export const serviceOperations = {
  'service.changes': defineCall('read', async ({ api }, id: string) => {
    const { PreviousSpec: before, Spec: after } = await api.services.inspect(id)
    if (!before || !after) return []
    const hasNetworks = [before, after].some(({ TaskTemplate }) => TaskTemplate?.Networks?.length)
    const networks = hasNetworks ? await api.networks.list() : []
    return compareSpecs(before, after, new Map(networks.map(({ Id = '', Name = '' }) => [Id, Name])))
  }),
  /** The only operation that returns the values of a service's variables. */
  'service.variables': defineCall('read', async ({ api }, id: string) => {
    const { Env: entries = [] } = (await api.services.inspect(id)).Spec?.TaskTemplate?.ContainerSpec ?? {}
    return entries.map((entry) => {
      const [name = ''] = entry.split('=', 1)
      return { name, value: entry.slice(name.length + 1) }
    })
  }),
  'service.lastLines': defineCall(
    'read',
    async ({ api, signal }, { taskIds, count }: { taskIds: string[]; count: number }): Promise<LastLines> => {
      const result: LastLines = { lines: {}, warnings: [] }
      const tail = Math.min(count, linesMax)
      const query = { service: [], task: taskIds.slice(0, tasksMax), stdout: true, stderr: true, tail: String(tail) }
      for await (const item of await api.services.mergedLogs(query, signal)) {
        if ('Data' in item) {
          const earlier = result.lines[item.TaskID] ?? []
          result.lines[item.TaskID] = [...earlier, shortenLine(item.Data)].slice(-tail)
        } else result.warnings.push('Warning' in item ? item.Warning : item.Error)
      }
      return result
    },
  ),
}

function shortenLine(base64: string): string {
  const text = stripVTControlCharacters(Buffer.from(base64.slice(0, lineLengthMax * 16), 'base64').toString()).trimEnd()
  return text.length > lineLengthMax ? `${text.slice(0, lineLengthMax)}…` : text
}
