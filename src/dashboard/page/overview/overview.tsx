import './overview.css'
import type { VNode } from 'preact'
import { countTasks } from '#model/monitoring/health.js'
import { PageHeader } from '../components/layout.js'
import { formatCount } from '../format.js'
import { useSites } from '../live/sites.js'
import { containers, healthByService, host, nodes, services } from '../live/state.js'
import type { Page } from '../page.js'
import { paths } from '../paths.js'
import { RemovedStacks } from '../stacks/removed.js'
import { Containers } from './containers.js'
import { NodeColumns } from './node-columns.js'
import { Problems } from './problems.js'
import { Stacks } from './stacks.js'

export const overviewPage: Page = { path: paths.overview, navigation: 'Overview', component: Overview }

function Overview(): VNode {
  const isManager = host.value?.isManager
  const sites = useSites()
  return (
    <>
      <PageHeader title="Overview" summary={isManager ? <SwarmSummary /> : <HostSummary />} />
      <Problems {...sites} />
      <Stacks {...sites} />
      <RemovedStacks />
      {isManager ? <NodeColumns /> : <Containers />}
    </>
  )
}

function SwarmSummary(): VNode {
  const { running, desired } = countTasks(healthByService.value.values())
  return (
    <>
      {formatCount(nodes.value.size, 'node')} · {formatCount(services.value.size, 'service')} ·{' '}
      {running.toLocaleString('en')} of {formatCount(desired, 'task')} running
    </>
  )
}

function HostSummary(): VNode {
  const running = containers.value.filter(({ State }) => State === 'running').length
  return (
    <>
      {host.value?.name} · {running} of {formatCount(containers.value.length, 'container')} running
    </>
  )
}
