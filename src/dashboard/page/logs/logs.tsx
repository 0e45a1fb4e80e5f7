import './logs.css'
import type { VNode } from 'preact'
import { useRef, useState } from 'preact/hooks'
import { groupBy } from '#base/group.js'
import { stackOf, type Health } from '#model/monitoring/health.js'
import { Empty, PageHeader } from '../components/layout.js'
import { Tile } from '../components/status.js'
import { readNowMs } from '../components/time.js'
import { compareNames } from '../format.js'
import { containerHealth, containerName, serviceName } from '../live/objects.js'
import { containers, healthByService, host, services } from '../live/state.js'
import type { Page, PageProps } from '../page.js'
import { paths } from '../paths.js'
import { navigate } from '../router.js'
import { AccessLogButton } from './access-log-links.js'
import { LiveLog } from './live-log.js'
import { MomentLog } from './moment-log.js'
import { SearchField } from './search-field.js'
import { resolveSelection, selectionKinds, type Selection } from './selection.js'

export const logsPage: Page = { path: paths.logs(), navigation: 'Logs', component: Logs }

/** A stack with its services, the services outside of stacks, or the containers. */
interface SubjectGroup {
  title: string
  stackHref?: string
  members: (Health & { name: string; href: string })[]
}

function Logs({ query }: PageProps): VNode {
  const [isRaw, setRaw] = useState(false)
  const shownKey = useRef('')
  const [openedAt] = useState(() => new Date(readNowMs()).toISOString())
  const kind = selectionKinds.findLast((one) => query.get(one))
  if (!kind) return <Subjects />
  const selection: Selection = { kind, reference: query.get(kind) ?? '' }
  const { name, source } = resolveSelection(selection)
  const search = query.get('search') ?? ''
  const at = query.get('at')
  const key = JSON.stringify([selection, search, at])
  const options = { selection, search, isRaw }
  // The lines stay on the page when their subject is removed.
  if (source) shownKey.current = key
  const isGone = !source && (at !== null || shownKey.current !== key)
  return (
    <div class="logs-page">
      <PageHeader
        title={`Logs of ${name}`}
        badge={
          source && (
            <a class="logs-subject muted" href={paths[kind](selection.reference)}>
              Go to the {kind}
            </a>
          )
        }
      >
        <SearchField search={search} />
        <SubjectMenu selection={selection} name={name} search={search} />
        <AccessLogButton selection={selection} search={search} />
        <label class="row logs-raw">
          <input type="checkbox" checked={isRaw} onChange={() => setRaw(!isRaw)} />
          Raw JSON
        </label>
      </PageHeader>
      {isGone && kind === 'service' ? (
        <MomentLog key={key} at={at ?? openedAt} line={query.get('line')} {...options} />
      ) : isGone ? (
        <Empty title={`There is no ${kind} ${name}`}>
          {kind === 'container' ? 'Its logs were removed with it.' : 'The log of a service may still have its lines.'}{' '}
          <a href={paths.logs()}>Choose another log</a>.
        </Empty>
      ) : at ? (
        <MomentLog key={key} at={at} line={query.get('line')} {...options} />
      ) : (
        <LiveLog key={key} {...options} />
      )}
    </div>
  )
}

function SubjectMenu({ selection, name, search }: { selection: Selection; name: string; search: string }): VNode {
  const groups = listSubjects()
  const current = paths.logs({ [selection.kind]: selection.reference })
  const isListed = groups.some(
    (group) => group.stackHref === current || group.members.some((one) => one.href === current),
  )
  const suffix = search && `&${new URLSearchParams({ search }).toString()}`
  return (
    <select
      class="logs-menu"
      aria-label="Log to show"
      value={current}
      onChange={(event) => navigate(event.currentTarget.value + suffix)}
    >
      {!isListed && <option value={current}>{name}</option>}
      {groups.map(({ title, stackHref, members }) => (
        <optgroup key={stackHref ?? ''} label={title}>
          {stackHref && <option value={stackHref}>All of {title}</option>}
          {members.map((member) => (
            <option key={member.href} value={member.href}>
              {member.name}
            </option>
          ))}
        </optgroup>
      ))}
    </select>
  )
}

function Subjects(): VNode {
  const groups = listSubjects()
  const command = host.value?.isManager ? 'skep service create --name web nginx' : 'skep run -d nginx'
  return (
    <>
      <PageHeader title="Logs" summary={groups.length > 0 && 'Choose a log to follow.'}>
        {host.value?.isManager && (
          <a class="button" href={paths.accessLog()}>
            Access log
          </a>
        )}
      </PageHeader>
      {groups.length === 0 && (
        <Empty title="No logs yet" command={command}>
          Start something, and it appears here.
        </Empty>
      )}
      <div class="grid">
        {groups.map(({ title, stackHref, members }) => (
          <section key={stackHref ?? ''} class="card padded logs-group" aria-label={title}>
            <div class="section-header">
              <h2>{title}</h2>
              {stackHref && (
                <a class="button" href={stackHref}>
                  Whole stack
                </a>
              )}
            </div>
            {members.map(({ name, href, tone, label }) => (
              <Tile key={href} name={name} href={href} tone={tone} label={label} />
            ))}
          </section>
        ))}
      </div>
    </>
  )
}

function listSubjects(): SubjectGroup[] {
  const byName = (a: { name: string }, b: { name: string }): number => compareNames(a.name, b.name)
  if (containers.value.length > 0) {
    const members = containers.value.map((one) => {
      const name = containerName(one)
      return { ...containerHealth(one), name, href: paths.logs({ container: name }) }
    })
    return [{ title: 'Containers', members: members.sort(byName) }]
  }
  return [...groupBy(services.value.values(), stackOf)]
    .sort(([a], [b]) => Number(a === '') - Number(b === '') || compareNames(a, b))
    .map(([stack, group]) => ({
      title: stack || 'Without a stack',
      ...(stack && { stackHref: paths.logs({ stack }) }),
      members: group
        .map((service) => {
          const { tone = 'idle', label = '' } = healthByService.value.get(service.ID ?? '') ?? {}
          return { tone, label, name: serviceName(service), href: paths.logs({ service: serviceName(service) }) }
        })
        .sort(byName),
    }))
}
