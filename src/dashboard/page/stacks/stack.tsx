import './stacks.css'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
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
import type { Page, PageProps } from '../page.js'
import { paths } from '../paths.js'
import { ServiceTable, summarizeServices } from '../services/service-table.js'
import { StackLosses } from '../volumes/host-losses.js'
import { Backups } from './backups.js'
import { Builds } from './builds.js'
import { DeploymentFacts } from './deployment.js'
import { History, Revision } from './history.js'
import { Moments } from './moments.js'
import { RollbackDialog } from './rollback.js'

/** The live state has the services, but not the revisions. */
const historyEveryMs = 2_000

export const stackPage: Page = { path: '/stacks/:ref', needsSwarm: true, component: Stack }

function Stack({ reference: name, query }: PageProps): VNode {
  const [rollbackTo, setRollbackTo] = useState<number>()
  const [warnings, setWarnings] = useState<readonly string[]>([])
  const { value: stack, error } = useCall('stack.inspect', name, { everyMs: historyEveryMs })
  const own = [...services.value.values()].filter((service) => stackOf(service) === name)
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
        badge={own.length > 0 && <Badge {...withSites(stackHealth(name, healths, problems), sites.sites)} />}
        summary={`${summarizeServices(own)}${newest ? ` · revision ${newest.Number}` : ''}`}
      >
        <a class="button" href={paths.logs({ stack: name })}>
          Logs
        </a>
        {mayDeploy.value && stack?.RollbackTo !== undefined && (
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
      {stack && <DeploymentFacts stack={stack} />}
      <StackSites {...sites} />
      <Section title="Services">
        {own.length > 0 ? <ServiceTable services={own} /> : <Empty title="No service is in this stack" />}
      </Section>
      {own.length > 0 && <Backups stack={name} />}
      {own.length > 0 && <StackLosses stack={name} />}
      <Moments key={name} stack={name} revisions={revisions} hasServices={own.length > 0} />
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
