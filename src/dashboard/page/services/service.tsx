import './services.css'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { stackOf } from '#model/monitoring/health.js'
import { Empty, PageHeader, RefusalNote } from '../components/layout.js'
import { ActionWarnings } from '../components/plan.js'
import { Badge } from '../components/status.js'
import { Time } from '../components/time.js'
import { formatCount, formatImage } from '../format.js'
import { serviceName } from '../live/objects.js'
import { useRefusals } from '../live/rights.js'
import { findService, healthByService, tasksByService } from '../live/state.js'
import type { Page, PageProps } from '../page.js'
import { paths } from '../paths.js'
import { Protection } from '../volumes/protection.js'
import { ActionButtons, ServiceActionDialog, type ActionKind } from './actions.js'
import { Charts } from './charts.js'
import { Configuration, Variables } from './configuration.js'
import { Decisions, Runs } from './history.js'
import { describeMode, imageOf } from './service-facts.js'
import { Tasks } from './tasks.js'
import { Troubles } from './troubles.js'
import { isUpdateOpen } from './update-progress.js'
import { LastUpdate, OpenUpdate } from './update.js'

export const servicePage: Page = { path: '/services/:ref', needsSwarm: true, component: ServiceByName }

function ServiceByName({ reference }: PageProps): VNode {
  const service = findService(reference)
  // The key hides the values of variables again when another service takes the name.
  if (service) return <Service key={service.ID} service={service} />
  return (
    <>
      <PageHeader title={reference} />
      <Empty title="No service has this name">
        It may have been removed. See <a href={paths.logs({ service: reference })}>its last logs</a>, or{' '}
        <a href={paths.services}>all services</a>.
      </Empty>
    </>
  )
}

function Service({ service }: { service: SwarmService }): VNode {
  const [actionKind, setActionKind] = useState<ActionKind>()
  const [warnings, setWarnings] = useState<readonly string[]>([])
  const [id, name, stack] = [service.ID ?? '', serviceName(service), stackOf(service)]
  const tasks = tasksByService.value.get(id) ?? []
  const health = healthByService.value.get(id)
  const refusals = useRefusals('service', id, service.Version?.Index)
  const restarts = service.Skep?.Restarts
  const summary = (
    <>
      {stack !== '' && (
        <>
          <a href={paths.stack(stack)}>{stack}</a> ·{' '}
        </>
      )}
      {describeMode(service)} · {formatImage(imageOf(service))}
      {health &&
        health.desired > 0 &&
        ` · ${health.running.toLocaleString('en')} of ${formatCount(health.desired, 'task')} running`}
      {restarts && (
        <>
          {' '}
          · {formatCount(restarts.Total, 'restart')}, the last <Time at={restarts.LastAt} />
        </>
      )}
    </>
  )
  return (
    <>
      <PageHeader title={name} badge={health && <Badge {...health} />} summary={summary}>
        <a class="button" href={paths.logs({ service: name })}>
          Logs
        </a>
        <ActionButtons service={service} refusals={refusals} place="header" onChoose={setActionKind} />
      </PageHeader>
      <ActionWarnings warnings={warnings} onDismiss={() => setWarnings([])} />
      {refusals?.Update && <RefusalNote title="You may not change this service" text={refusals.Update} />}
      <Troubles service={service} tasks={tasks} />
      {isUpdateOpen(service) && (
        <OpenUpdate service={service} tasks={tasks}>
          <ActionButtons service={service} refusals={refusals} place="update" onChoose={setActionKind} />
        </OpenUpdate>
      )}
      <Runs service={service} tasks={tasks} />
      <Tasks service={service} tasks={tasks} />
      <Protection service={name} stack={stack || name} />
      <Charts id={id} />
      <Decisions service={service} />
      {!isUpdateOpen(service) && (
        <LastUpdate service={service}>
          <ActionButtons service={service} refusals={refusals} place="update" onChoose={setActionKind} />
        </LastUpdate>
      )}
      <Configuration service={service} />
      <Variables service={service} />
      {actionKind && (
        <ServiceActionDialog
          kind={actionKind}
          service={service}
          tasks={tasks}
          onWarnings={setWarnings}
          onClose={() => setActionKind(undefined)}
        />
      )}
    </>
  )
}
