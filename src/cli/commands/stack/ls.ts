import { kindOf } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { groupBy } from '#base/group.js'
import type { SwarmChanges } from '#model/engine-api/swarm-changes.js'
import { judgeServices, stackHealth, stackOf, type WatchedSwarm } from '#model/monitoring/health.js'
import { stackLabel } from '#model/stacks/stack.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { naturalOrder } from '../../table.js'

interface Row {
  name: string
  services: number
  status: string
}

const listing: Listing<Row> = {
  columns: {
    Name: { header: 'NAME', value: ({ name }) => name },
    Services: { header: 'SERVICES', value: ({ services }) => String(services) },
    Status: { header: 'STATUS', value: ({ status }) => status },
  },
  table: ['Name', 'Services', 'Status'],
}

export const ls = verb({
  name: 'ls',
  aliases: ['list'],
  summary: 'List stacks',
  details:
    'The status counts the problems and warnings that "skep doctor" describes. A stack is "healthy" only if its services define health checks, and otherwise "running".',
  flags: { format: flag.string(listFormatHelp) },
  async run({ context, flags }) {
    const services = await context.api.services.list({ filters: { label: [stackLabel] } })
    const showsStatus = services.length > 0 && /^(table)?$|json|Status/.test(flags.format ?? '')
    const swarm = showsStatus ? await readSwarm(context) : undefined
    const healthById = swarm && judgeServices(swarm)
    const rows = [...groupBy(services, stackOf)].map(([name, own]): Row => {
      const healths = own.flatMap(({ ID = '' }) => healthById?.get(ID) ?? [])
      // A follower may not have the newest services yet.
      const status =
        swarm && (healths.length < own.length ? 'changing' : stackHealth(name, healths, swarm.findings).label)
      return { name, services: own.length, status: status ?? '' }
    })
    rows.sort((a, b) => naturalOrder(a.name, b.name))
    printListing(context, rows, listing, flags)
  },
})

/** The state that the dashboard gets. Undefined from another engine, and if an authorization plugin refuses it. */
async function readSwarm({ api, signal }: Context): Promise<WatchedSwarm | undefined> {
  const round: SwarmChanges[] = []
  try {
    for await (const line of await api.swarm.watch(signal)) {
      round.push(line)
      if (line.HasLeader !== undefined) break
    }
  } catch (thrown) {
    if (['unsupported', 'notFound', 'forbidden'].includes(kindOf(thrown))) return undefined
    throw thrown
  }
  const byId = <T extends { ID?: string }>(objects: T[]): Map<string, T> =>
    new Map(objects.map((object) => [object.ID ?? '', object]))
  const tasks = round.flatMap(({ Tasks = [] }) => Tasks)
  return {
    nodes: byId(round.flatMap(({ Nodes = [] }) => Nodes)),
    services: byId(round.flatMap(({ Services = [] }) => Services)),
    tasksByService: groupBy(tasks, ({ ServiceID = '' }) => ServiceID),
    findings: round.at(-1)?.Findings ?? [],
  }
}
