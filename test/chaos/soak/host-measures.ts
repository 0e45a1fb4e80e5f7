import { join } from 'node:path'
import { logBounds } from '#agent/logs/retention.js'
import { must } from '#base/assert.js'
import { historyBytesMax } from '#manager/history/retention.js'
import type { LabHost } from '../../lab/lab-host.js'
import { cgroupsBelow, cgroupsOf, mountsOf, processesOf } from '../../lab/lab-paths.js'
import { eventually } from '../../support/eventually.js'
import { proxyPids } from '../../support/http/http-lab.js'
import type { Reading } from './growth.js'
import { measureKernelTables } from './kernel-tables.js'
import { heapProbe, measureNodeProcess, measureProcesses } from './process-measures.js'

/** Put in front of the daemon's script. A daemon runs in its host's directory. */
export const probedNode = ['env', 'HEAP_PROBE=heap', process.execPath, '--require', heapProbe]

/** A segment of the Raft log has 64 MB, and is removed when a snapshot covers all of it. */
const raftLogMbMax = 2 * 64 + 1
/** A snapshot has the kept events, which grow for longer than a run. The other tables are counted by their rows. */
const snapshotsKbMax = historyBytesMax / 1024
/** Of the services whose tasks are replaced, only the job writes a log. */
const keptLogsMax = logBounds.serviceCount + 10

export async function measureHost(host: LabHost): Promise<Reading[]> {
  if (!host.running) throw new Error(`the daemon of ${host.name} has ended`)
  const proxies = proxyPids(host)
  const [hierarchy] = cgroupsOf(host.cgroupParent)
  const images = JSON.parse((await host.api('GET', '/images/json?all=1')).body) as unknown[]
  const readings = [
    ...(await measureNodeProcess('skepd', must(host.daemon, 'the daemon runs').pid, join(host.folder, 'heap'))),
    ...measureProcesses('HAProxy', proxies),
    { name: 'HAProxy processes', value: proxies.length, tolerance: 1 },
    { name: 'processes', value: processesOf(host.folder).length, tolerance: 10 },
    { name: 'images', value: images.length, tolerance: 4 },
    { name: 'mounts', value: mountsOf(host.folder).length, tolerance: 10 },
    { name: 'cgroups', value: cgroupsBelow(must(hierarchy, 'the host has a cgroup')).length, tolerance: 4 },
    // A tool's output may be incomplete if a table changes while it is listed.
    ...(await eventually('the kernel lists its tables', () => measureKernelTables(host), { timeoutMs: 60_000 })),
    ...(await measureDisk(host)),
  ]
  return readings.map((reading) => ({ ...reading, name: `${host.name} ${reading.name}` }))
}

/** The database's own files grow with its rows, so only its directories are counted. */
async function measureDisk(host: LabHost): Promise<Reading[]> {
  const format = ['-printf', '%k %p\\n']
  const pruned = ['-type', 'd', '-name', 'postgres', '-prune', ...format]
  // The exit code does not count: files disappear during the search.
  const { stdout } = await host.run('find', [host.dataRoot, host.execRoot, '-xdev', ...pruned, '-o', ...format])
  const files = [...stdout.matchAll(/^(\d+) (.*)$/gm)].map(([, kb, path = '']) => ({ kb: Number(kb), path }))
  const take = (pattern: RegExp): { count: number; kb: number } => {
    const taken = files.filter(({ path }) => pattern.test(path.slice(host.folder.length)))
    for (const file of taken) files.splice(files.indexOf(file), 1)
    return { count: taken.length, kb: taken.reduce((total, { kb }) => total + kb, 0) }
  }
  const databases = take(/\/postgres$/)
  const raftLog = take(/\/raft\/wal\//)
  const snapshots = take(/\/raft\/snap/)
  const keptLogs = take(/\/task-logs\/[^/]+$/)
  const keptLogFiles = take(/\/task-logs\//)
  const audit = take(/^\/data\/audit\//)
  const logs = take(/\.log(\.\d+)?$/)
  const data = take(/^\/data/)
  const run = take(/^\/exec/)
  return [
    { name: 'copies of the database', value: databases.count, tolerance: 1 },
    { name: 'Raft log MB', value: raftLog.kb / 1024, tolerance: 0, max: raftLogMbMax },
    { name: 'Raft snapshots kB', value: snapshots.kb, tolerance: 0, max: snapshotsKbMax },
    { name: 'logs of removed tasks', value: keptLogs.count, tolerance: 0, max: keptLogsMax },
    { name: 'logs of removed tasks kB', value: keptLogFiles.kb, tolerance: 0, max: keptLogsMax * 16 },
    { name: 'audit log MB', value: audit.kb / 1024, tolerance: 0, max: 42 },
    { name: 'container logs kB', value: logs.kb, tolerance: 128 },
    { name: 'data directory kB', value: data.kb, tolerance: 1024 },
    { name: 'data directory files', value: data.count, tolerance: 100 },
    { name: 'run directory kB', value: run.kb, tolerance: 256 },
    { name: 'run directory files', value: run.count, tolerance: 40 },
  ]
}
