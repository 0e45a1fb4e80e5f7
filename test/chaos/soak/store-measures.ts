import { once } from 'node:events'
import { request, type IncomingMessage } from 'node:http'
import { historyBytesMax } from '#manager/history/retention.js'
import { readBackup } from '#manager/swarm-backup/backup-file.js'
import type { Reading } from './growth.js'
import type { LabHost } from '../../lab/lab-host.js'

const passphrase = 'the passphrase of a long run'
const limits: Record<string, Partial<Reading>> = {
  task: { tolerance: 10 },
  // Events are kept for longer than a run, within a bound of bytes. Each has more than 128.
  event: { max: historyBytesMax / 128 },
}

/** Counts the objects of each table in a backup of the swarm, since the API does not list all tables. */
export async function measureStore({ socketPath }: LabHost): Promise<Reading[]> {
  const headers = { 'x-skep-passphrase': Buffer.from(passphrase).toString('base64') }
  const outgoing = request({ socketPath, method: 'POST', path: '/skep/v1/swarm/backup', headers, agent: false })
  const [response] = (await once(outgoing.end(), 'response')) as [IncomingMessage]
  if (response.statusCode !== 200) throw new Error(`a backup of the swarm has failed with ${response.statusCode}`)
  const counts = new Map<string, number>()
  await readBackup(response, passphrase, ({ table }) => counts.set(table, (counts.get(table) ?? 0) + 1))
  return [...counts].map(([table, value]) => ({ name: `store ${table}`, value, tolerance: 1, ...limits[table] }))
}
