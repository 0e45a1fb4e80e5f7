import './stacks.css'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { describeVersion } from '#model/monitoring/status-report.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import { listFindingsOf, stackHealth, stackOf } from '#model/monitoring/health.js'
import { formatName } from '../../format-name.js'
import { Empty, ErrorNote, Facts, Loading, PageHeader, Section } from '../components/layout.js'
import { ActionWarnings } from '../components/plan.js'
import { Badge } from '../components/status.js'
import { useCall } from '../live/hooks.js'
import { mayDeploy } from '../live/rights.js'
import { useSites, withSites } from '../live/sites.js'
import { findings, healthByService, services } from '../live/state.js'
import { ProblemRow } from '../overview/problems.js'
import { StackSites } from '../overview/sites.js'
import { useStatus } from '../overview/use-status.js'
import type { Page, PageProps } from '../page.js'
import { paths } from '../paths.js'
import { ServiceTable, summarizeServices } from '../services/service-table.js'
import { StackLosses } from '../volumes/host-losses.js'
import { Backups } from './backups.js'
import { Builds } from './builds.js'
import { Copies, CopyFacts } from './copies.js'
import { DeploymentFacts } from './deployment.js'
import { History, Revision } from './history.js'
import { operationsOf, withRestore } from './live-operations.js'
import { Moments } from './moments.js'
import { RemovedNote } from './removed.js'
import { RestoreDialog } from './restore.js'
import { RollbackDialog } from './rollback.js'

/** The live state has the services, but not the revisions. */
const historyEveryMs = 2_000

export const stackPage: Page = { path: '/stacks/:ref', needsSwarm: true, component: Stack }

function Stack({ reference: name, query }: PageProps): VNode {
  const [rollbackTo, setRollbackTo] = useState<number>()
  const [warnings, setWarnings] = useState<readonly string[]>([])
  const [undoing, setUndoing] = useState<string>()
  const { value: inspected, error } = useCall('stack.inspect', name, { everyMs: historyEveryMs })
  const own = [...services.value.values()].filter((service) => stackOf(service) === name)
  const { UndoMoment: undoMoment, Removed: removed } = operationsOf(name) ?? {}
  // The last answer outlasts a failed call, and so would outlast the stack.
  const stack = removed || (error !== undefined && own.length === 0) ? undefined : inspected
  const status = useStatus(name, own.length === 0)
  const running = status.value?.Stacks.find(({ Kind, Name }) => Kind === 'stack' && Name === name)
  const versions = own.length > 0 ? (running?.Versions ?? []).map(describeVersion).filter(Boolean) : []
  const healths = own.flatMap(({ ID = '' }) => healthByService.value.get(ID) ?? [])
  const sites = useSites(name)
  const problems = listFindingsOf('stack', name, findings.value)
  const revisions = stack?.Revisions ?? []
  const newest = revisions.at(-1)
  const chosen = revisions.find((one) => String(one.Number) === query.get('revision')) ?? newest
  return (
    <>
      <PageHeader
        title={`Stack ${name}`}
        badge={
          own.length > 0 ? (
            <Badge {...withSites(withRestore(name, stackHealth(name, healths, problems)), sites.sites)} />
          ) : (
            removed && <Badge tone="idle" label="removed" />
          )
        }
        summary={!removed && [summarizeServices(own), ...versions].join(' · ')}
      >
        <a class="button" href={paths.logs({ stack: name })}>
          Logs
        </a>
        {mayDeploy.value && undoMoment !== undefined && (
          <button type="button" class="service-action" onClick={() => setUndoing(undoMoment)}>
            Undo the restore
          </button>
        )}
        {mayDeploy.value && undoMoment === undefined && stack?.RollbackTo !== undefined && (
          <button type="button" class="service-action" onClick={() => setRollbackTo(stack.RollbackTo)}>
            Roll back
          </button>
        )}
      </PageHeader>
      <ActionWarnings warnings={warnings} onDismiss={() => setWarnings([])} />
      {problems.length > 0 && (
        <ul class="problems card" aria-label="What is wrong">
          {problems.map((problem) => (
            <ProblemRow key={problem.Message} {...problem} />
          ))}
        </ul>
      )}
      {stack?.Copy && <CopyFacts stack={stack} copy={stack.Copy} />}
      {stack && <DeploymentFacts stack={stack} />}
      <StackSites {...sites} />
      {removed ? (
        <RemovedNote stack={name} removed={removed} />
      ) : (
        <Section title="Services">
          {own.length > 0 ? <ServiceTable services={own} /> : <Empty title="No service is in this stack" />}
        </Section>
      )}
      {own.length > 0 && <Backups status={running} error={status.error} />}
      {own.length > 0 && <StackLosses stack={name} />}
      <Copies original={name} />
      <Moments key={name} stack={name} revisions={revisions} hasServices={own.length > 0} />
      {!removed && (
        <Section title="History">
          <ErrorNote error={error} />
          {chosen ? (
            <History stack={name} revisions={revisions} chosen={chosen.Number} />
          ) : stack ? (
            <Empty title="No history">{stack.WhyNoHistory}</Empty>
          ) : (
            error === undefined && <Loading what="the history" />
          )}
        </Section>
      )}
      {chosen && (
        <Revision stack={name} revision={chosen}>
          {mayDeploy.value && chosen !== newest && (
            <button type="button" class="service-action" onClick={() => setRollbackTo(chosen.Number)}>
              Roll back to this revision
            </button>
          )}
        </Revision>
      )}
      {stack?.Source && <Builds stack={name} chosenId={query.get('build')} />}
      {stack && <OtherObjects stack={stack} />}
      {undoing !== undefined && <RestoreDialog stack={name} moment={undoing} onClose={() => setUndoing(undefined)} />}
      {rollbackTo !== undefined && (
        <RollbackDialog
          stack={name}
          number={rollbackTo}
          onWarnings={setWarnings}
          onClose={() => setRollbackTo(undefined)}
        />
      )}
    </>
  )
}

function OtherObjects({ stack: { Networks, Volumes, Secrets, Configs } }: { stack: StackJson }): VNode | null {
  const kinds = Object.entries({ Networks, Volumes, Secrets, Configs }).filter(([, names]) => names.length > 0)
  if (kinds.length === 0) return null
  return (
    <Section title="Other objects">
      <Facts facts={Object.fromEntries(kinds.map(([kind, names]) => [kind, names.map(formatName).join(', ')]))} />
    </Section>
  )
}
