import { flag } from '#base/flags.js'
import { groupBy } from '#base/group.js'
import type { SwarmChanges } from '#model/engine-api/swarm-changes.js'
import {
  hasProblem,
  judgeServices,
  stackHealth,
  stackOf,
  type Health,
  type WatchedSwarm,
} from '#model/monitoring/health.js'
import { stackLabel } from '#model/stacks/stack.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { naturalOrder } from '../../table.js'
import { escapeControls } from '../../terminal-text.js'

interface Row {
  name: string
  services: number
  health: Health | undefined
}

const listing: Listing<Row> = {
  columns: {
    Name: { header: 'NAME', value: ({ name }) => name },
    Services: { header: 'SERVICES', value: ({ services }) => String(services) },
    Status: { header: 'STATUS', value: ({ health }) => health?.label ?? '' },
  },
  table: ['Name', 'Services', 'Status'],
}

const changing: Health = { tone: 'busy', label: 'changing' }

export const ls = verb({
  name: 'ls',
  aliases: ['list'],
  summary: 'List stacks',
  details:
    'The status counts the problems and warnings that "skep doctor" describes. A stack is "healthy" only if its services have health checks, and otherwise "running". Outside a terminal, the table has no status unless --format names it, and stacks with problems are listed on standard error.',
  flags: { format: flag.string(listFormatHelp) },
  async run({ context, flags }) {
    const services = await context.api.services.list({ filters: { label: [stackLabel] } })
    const showsStatus = services.length > 0 && /^(table)?$|json|Status/.test(flags.format ?? '')
    const swarm = showsStatus ? await readSwarm(context) : undefined
    const healthById = swarm && judgeServices(swarm)
    const rows = [...groupBy(services, stackOf)].map(([name, own]): Row => {
      const healths = own.flatMap(({ ID = '' }) => healthById?.get(ID) ?? [])
      // A follower may not have the newest services yet.
      const health = swarm && (healths.length < own.length ? changing : stackHealth(name, healths, swarm.findings))
      return { name, services: own.length, health }
    })
    rows.sort((a, b) => naturalOrder(a.name, b.name))
    if (context.stdout.isTTY || !/^(table)?$/.test(flags.format ?? ''))
      return printListing(context, rows, listing, flags)
    // Scripts read Docker's two columns, and take the rest of a line for the second.
    printListing(context, rows, { ...listing, table: ['Name', 'Services'] }, flags)
    for (const { name, health } of rows)
      if (health && hasProblem(health))
        context.stderr.write(`Stack ${escapeControls(name)}: ${health.label}. See "skep doctor".\n`)
  },
})

/** The state that the dashboard gets. The list does not need it, and another engine or an authorization plugin may refuse it. */
async function readSwarm({ api, signal }: Context): Promise<WatchedSwarm | undefined> {
  const round: SwarmChanges[] = []
  try {
    for await (const line of await api.swarm.watch(signal)) {
      round.push(line)
      if (line.HasLeader !== undefined) break
    }
  } catch {
    signal.throwIfAborted()
  }
  // A part of the state would lack the problems.
  if (round.at(-1)?.HasLeader === undefined) return undefined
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
