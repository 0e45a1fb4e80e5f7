import './services.css'
import type { VNode } from 'preact'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { UsageItemJson } from '#model/monitoring/usage.js'
import { hasProblem, type ServiceHealth } from '#model/monitoring/health.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { Time } from '../components/time.js'
import { compareNames, formatBytes, formatCount, formatImage, formatPercent } from '../format.js'
import { useCall } from '../live/hooks.js'
import { serviceName } from '../live/objects.js'
import { hasProblemSet, healthByService } from '../live/state.js'
import { paths } from '../paths.js'
import { describeMode, imageOf } from './service-facts.js'

const usageEveryMs = 5_000

interface Row {
  service: SwarmService
  name: string
  health: ServiceHealth
  usage: UsageItemJson['Usage'] | undefined
}

const columns: readonly Column<Row>[] = [
  {
    title: 'Name',
    render: ({ name }) => (
      <a class="service-name" href={paths.service(name)}>
        {name}
      </a>
    ),
  },
  { title: 'State', render: ({ health }) => <Badge {...health} /> },
  { title: 'Tasks', isNumber: true, render: ({ health }) => `${health.running}/${health.desired}` },
  {
    title: 'Restarts',
    isNumber: true,
    render: ({ service }) => (hasProblemSet.value ? (service.Skep?.Restarts?.Total ?? 0).toLocaleString('en') : '–'),
  },
  { title: 'Mode', isOptional: true, render: ({ service }) => <span class="muted">{describeMode(service)}</span> },
  { title: 'Image', isOptional: true, render: ({ service }) => <code>{formatImage(imageOf(service))}</code> },
  {
    title: 'CPU',
    isNumber: true,
    isOptional: true,
    render: ({ usage }) => (usage?.CPUs == null ? '–' : formatPercent(usage.CPUs)),
  },
  {
    title: 'Memory',
    isNumber: true,
    isOptional: true,
    render: ({ usage }) => (usage?.MemoryBytes == null ? '–' : formatBytes(usage.MemoryBytes)),
  },
  {
    title: 'Changed',
    isNumber: true,
    isOptional: true,
    render: ({ service }) => (
      <span class="muted">
        <Time at={service.Skep?.ChangedAt ?? service.UpdatedAt} />
      </span>
    ),
  },
]

/** The services with problems come first. */
export function ServiceTable({ services }: { services: readonly SwarmService[] }): VNode {
  const usage = useCall(
    'state.usage',
    { scope: 'services', services: [], nodes: [], history: false },
    { everyMs: usageEveryMs },
  )
  const usageById = new Map(usage.value?.Items.map(({ ID, Usage }) => [ID, Usage]))
  const rows = services.flatMap((service): Row[] => {
    const health = healthByService.value.get(service.ID ?? '')
    return health ? [{ service, name: serviceName(service), health, usage: usageById.get(service.ID ?? '') }] : []
  })
  rows.sort((a, b) => Number(isTroubled(b.service)) - Number(isTroubled(a.service)) || compareNames(a.name, b.name))
  return <Table label="Table of services" columns={columns} rows={rows} keyOf={({ name }) => name} />
}

/** `3 services · 1 with problems`. */
export function summarizeServices(services: readonly SwarmService[]): string {
  const troubled = services.filter(isTroubled).length
  return `${formatCount(services.length, 'service')}${troubled > 0 ? ` · ${troubled} with problems` : ''}`
}

function isTroubled({ ID: id = '' }: SwarmService): boolean {
  const health = healthByService.value.get(id)
  return health !== undefined && hasProblem(health)
}
