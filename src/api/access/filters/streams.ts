import type { ObjectFinding, SwarmChanges } from '#model/engine-api/swarm-changes.js'
import type { EventMessage } from '#model/engine-api/system.js'
import { isEventOfStack } from '#model/monitoring/history.js'
import type { SubjectJson } from '#model/monitoring/problem-json.js'
import type { Scope } from '../scope.js'
import { seesContainer } from './containers.js'
import { describeInGeneral, filterFindings, visibilityOf } from './problems.js'
import { filterService } from './services.js'
import { filterLabels, filterMessages, filterTexts, pick } from './values.js'
import { taskWithoutOutput } from './failures.js'

/** Undefined for an event that the user may not see. */
export function filterEvent(scope: Scope, event: EventMessage): EventMessage | undefined {
  if (event.scope !== 'swarm') return filterHostEvent(scope, event)
  if (event.Action !== 'problem')
    return seesSwarmEvent(scope, event) ? filterTexts(scope, filterMessages(scope, event)) : undefined
  const { ID = '', Attributes: attributes = {} } = event.Actor ?? {}
  const { code = '', subject = '', name = '' } = attributes
  const visibility = visibilityOf(scope, code, { Kind: subject as SubjectJson['Kind'], ID, Name: name })
  if (visibility !== 'general') return visibility === 'whole' ? filterMessages(scope, event) : undefined
  return { ...event, Actor: { ID, Attributes: { ...attributes, message: `${name}: ${describeInGeneral(code)}` } } }
}

function seesSwarmEvent(scope: Scope, { Type: type, Action: action, Actor: object = {} }: EventMessage): boolean {
  switch (type) {
    case 'node':
      return true
    case 'service':
    case 'network':
    case 'secret':
    case 'config':
      return scope.seesStack(object.Attributes?.['stack'])
    case 'volume':
      return scope.sees('volume', object.Attributes?.['name'])
    default:
      return isEventOfStack(action, object.ID)
        ? scope.seesStack(object.ID)
        : action === 'certificate' && scope.sees('route', object.ID)
  }
}

/** The action of an exec has its command line, which may be an admin's. */
function filterHostEvent(scope: Scope, event: EventMessage): EventMessage | undefined {
  const { ID = '', Attributes: all = {} } = event.Actor ?? {}
  if (event.Type !== 'container' || !seesContainer(scope, all['name'] ?? '', all)) return undefined
  const Attributes = { ...filterLabels(scope, all), ...pick(all, 'name', 'image', 'exitCode', 'signal') }
  return {
    ...pick(event, 'Type', 'scope', 'time', 'timeNano'),
    Action: (event.Action ?? '').replace(/^(exec_\w+):.*/s, '$1'),
    Actor: { ID, Attributes },
  }
}

/** An object that an admin moves to another stack is reported as removed. */
export async function* filterChanges(scope: Scope, lines: AsyncIterable<SwarmChanges>): AsyncIterable<SwarmChanges> {
  const sentIds = new Set<string>()
  const withOwnUsers = (finding: ObjectFinding): ObjectFinding =>
    finding.UsedBy ? { ...finding, UsedBy: finding.UsedBy.filter((id) => scope.sees('service', id)) } : finding
  for await (const line of lines) {
    const { Nodes, Services, Tasks, Findings } = line
    const Removed = (line.Removed ?? []).filter((id) => sentIds.delete(id))
    const admit = (isSeen: boolean, id = ''): boolean => {
      if (isSeen) sentIds.add(id)
      else if (sentIds.delete(id)) Removed.push(id)
      return isSeen
    }
    for (const { ID } of Nodes ?? []) admit(true, ID)
    const services = Services?.filter(({ ID }) => admit(scope.sees('service', ID), ID))
    const tasks = Tasks?.filter(({ ID }) => admit(scope.sees('task', ID), ID))
    yield {
      ...pick(line, 'Nodes', 'HasProblemSet', 'HasLeader'),
      ...(services && { Services: services.map((service) => filterService(scope, service)) }),
      ...(tasks && {
        Tasks: filterTexts(scope, filterMessages(scope, scope.seesValues ? tasks : tasks.map(taskWithoutOutput))),
      }),
      ...(Findings && { Findings: filterFindings(scope, Findings).map(withOwnUsers) }),
      ...(Removed.length > 0 && { Removed }),
    }
  }
}
