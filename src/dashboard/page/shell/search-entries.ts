import { hasEnded, stackOf } from '#model/monitoring/health.js'
import { compareNames, formatImage } from '../format.js'
import { containerName, nodeName, serviceName, taskName } from '../live/objects.js'
import { containers, nodes, services, tasks } from '../live/state.js'
import type { SearchEntry } from '../page.js'
import { paths } from '../paths.js'

/** The objects of the live state as they are now. Of equally good matches, the earlier kind comes first. */
export function listLiveEntries(): SearchEntry[] {
  const sortByName = (entries: SearchEntry[]): SearchEntry[] => entries.sort((a, b) => compareNames(a.name, b.name))
  const allServices = [...services.peek().values()]
  const stacks = new Set(allServices.map(stackOf).filter((name) => name !== ''))
  const allTasks = [...tasks.peek().values()].sort((a, b) => Number(hasEnded(a)) - Number(hasEnded(b)))
  return [
    allServices.map((service) => ({
      kind: 'service',
      name: serviceName(service),
      detail: formatImage(service.Spec?.TaskTemplate?.ContainerSpec?.Image ?? ''),
      id: service.ID,
      href: paths.service(serviceName(service)),
    })),
    [...stacks].map((name) => ({ kind: 'stack', name, href: paths.stack(name) })),
    [...nodes.peek()].map(([id, node]) => ({
      kind: 'node',
      name: nodeName(node),
      detail: node.Status?.Addr,
      id,
      href: paths.node(id),
    })),
    containers.peek().map((container) => ({
      kind: 'container',
      name: containerName(container),
      detail: formatImage(container.Image ?? ''),
      id: container.Id,
      href: paths.container(container.Id ?? ''),
    })),
    allTasks.map((task) => {
      const node = nodes.peek().get(task.NodeID ?? '')
      return {
        kind: 'task',
        name: taskName(task, services.peek().get(task.ServiceID ?? '')),
        detail: `${task.Status?.State ?? ''}${node ? ` on ${nodeName(node)}` : ''}`,
        id: task.ID,
        href: paths.task(task.ID ?? ''),
      }
    }),
  ].flatMap(sortByName)
}

/** The entries that have all words: first the name itself, then names that begin with it, then others. Tasks come last. */
export function findEntries(entries: readonly SearchEntry[], text: string): SearchEntry[] {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean)
  const [first = ''] = words
  const matches = ({ kind, name, detail = '', id = '' }: SearchEntry): boolean => {
    const all = `${kind} ${name} ${detail}`.toLowerCase()
    return words.every((word) => all.includes(word) || (word.length >= 4 && id.startsWith(word)))
  }
  const rankOf = ({ kind, name }: SearchEntry): number => {
    const lower = name.toLowerCase()
    return (
      (kind === 'task' ? 4 : 0) + (lower === first ? 0 : lower.startsWith(first) ? 1 : lower.includes(first) ? 2 : 3)
    )
  }
  return entries
    .filter(matches)
    .map((entry) => ({ entry, rank: rankOf(entry) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ entry }) => entry)
}
