import type { VNode } from 'preact'
import type { WeekItemJson, WeekScope } from '#model/monitoring/usage-week.js'
import { Empty, ErrorNote, Loading, PageHeader, Section } from '../components/layout.js'
import { compareNames } from '../format.js'
import { useCall } from '../live/hooks.js'
import type { Page, PageProps } from '../page.js'
import { paths } from '../paths.js'
import { navigate } from '../router.js'
import { WeekCharts, weekColors } from './week-charts.js'
import { WeekTable } from './week-table.js'

export const usagePage: Page = { path: '/usage', navigation: 'Usage', needsSwarm: true, component: Usage }

/** By their hours. */
const periods: Readonly<Record<string, string>> = {
  3: 'Last 3 hours',
  12: 'Last 12 hours',
  24: 'Last 24 hours',
  72: 'Last 3 days',
  168: 'Last 7 days',
}
const everyMs = 60_000

function Usage({ query }: PageProps): VNode {
  const hours = Object.keys(periods).find((one) => one === query.get('hours')) ?? '24'
  const [service, node] = [query.get('service'), query.get('node')]
  const choose = (chosen: string): void =>
    navigate(paths.usage({ hours: chosen, ...(service !== null && { service }), ...(node !== null && { node }) }))
  return (
    <>
      <PageHeader title="Usage" summary="Peaks and means, with gaps where nothing was measured">
        {(service ?? node) !== null && (
          <a class="button" href={paths.usage({ hours })}>
            Show all
          </a>
        )}
        <select aria-label="Period" value={hours} onChange={({ currentTarget }) => choose(currentTarget.value)}>
          {Object.entries(periods).map(([value, title]) => (
            <option key={value} value={value}>
              {title}
            </option>
          ))}
        </select>
      </PageHeader>
      {node === null && <WeekSection scope="services" hours={hours} name={service} />}
      {service === null && <WeekSection scope="nodes" hours={hours} name={node} />}
    </>
  )
}

/** The charts show those with the highest peaks of memory. */
function WeekSection({ scope, hours, name }: { scope: WeekScope; hours: string; name: string | null }): VNode {
  const period = { scope, agoMs: Number(hours) * 3_600_000 }
  const all = useCall('state.usageWeek', { ...period, names: name === null ? [] : [name], history: false }, { everyMs })
  const items = (all.value?.Items ?? []).toSorted(byPeakMemory)
  const names = items.slice(0, weekColors.length).map(({ ID, Name }) => (scope === 'nodes' ? ID : Name))
  const drawn = useCall('state.usageWeek', { ...period, names, history: true }, { everyMs, skip: names.length === 0 })
  const aside = all.value?.IsIncomplete
    ? `In some hours, more ${scope} have run than are kept`
    : items.length > names.length && `The charts show the ${names.length} with the most memory`
  return (
    <Section title={scope === 'nodes' ? 'Nodes' : 'Services'} aside={aside}>
      <ErrorNote error={all.error ?? drawn.error} />
      {!all.value && all.error === undefined && <Loading what="the usage" />}
      {all.value && items.length === 0 && <Empty title="Nothing was measured in this period" />}
      {drawn.value && <WeekCharts week={{ ...drawn.value, Items: drawn.value.Items.toSorted(byPeakMemory) }} />}
      {items.length > 0 && <WeekTable scope={scope} items={items} hours={hours} />}
    </Section>
  )
}

const byPeakMemory = (a: WeekItemJson, b: WeekItemJson): number =>
  (b.PeakMemoryBytes ?? -1) - (a.PeakMemoryBytes ?? -1) || compareNames(a.Name, b.Name)
