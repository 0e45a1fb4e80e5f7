import { invalid } from '#base/errors.js'
import { scheduleLabel } from '../jobs/job-runs.js'
import type { ServiceSpec } from '../service.js'
import { settingsLabel } from '../settings/settings-label.js'
import { shortName, stackLabel } from '../stacks/stack.js'

/** The label of a service whose replicas are members of a cluster: `true`, `etcd`, `etcd,max-away=2` or `max-away=2`. */
export const clusterLabel = 'skep.cluster'

export interface ClusterSettings {
  /** Absent: the service's name in its stack's file. */
  name?: string
  /** How many members may be away at once. */
  maxAway: number
}

/** Software whose members form a quorum, such as etcd. It has nothing to do with `Cluster`, which is the swarm. */
export interface ServiceCluster {
  /** The same for all services of one cluster. A cluster does not reach beyond its stack. */
  key: string
  /** For messages. It begins with the stack's name, as the names of services do. */
  name: string
  /** The budget that this service declares. The smallest among the cluster's services counts. */
  maxAway: number
}

const clusterParser = settingsLabel('cluster', readSettings)

export const parseCluster = clusterParser.parse

/** The cluster that the service belongs to. Jobs belong to none. */
export function clusterOf({
  name,
  labels,
  mode,
}: Pick<ServiceSpec, 'name' | 'labels' | 'mode'>): ServiceCluster | undefined {
  const text = labels[clusterLabel]
  if (text === undefined || labels[scheduleLabel] !== undefined) return undefined
  const settings = mode.kind === 'replicated' || mode.kind === 'global' ? clusterParser.tryParse(text) : undefined
  if (!settings) return undefined
  const stack = labels[stackLabel]
  const short = settings.name ?? shortName(stack, name)
  return { key: `${stack ?? ''}/${short}`, name: stack ? `${stack}_${short}` : short, maxAway: settings.maxAway }
}

/** Whether a service of a cluster is one member among other services, as `etcd1` is in the cluster `etcd`. */
export function isOneMember({ mode, labels }: Pick<ServiceSpec, 'mode' | 'labels'>): boolean {
  return mode.kind === 'replicated' && mode.replicas === 1 && isInNamedCluster(labels)
}

/** Whether a service with these labels joins others in a cluster. */
export function isInNamedCluster(labels: Readonly<Record<string, string>>): boolean {
  const text = labels[clusterLabel]
  return text !== undefined && labels[scheduleLabel] === undefined && clusterParser.tryParse(text)?.name !== undefined
}

function readSettings(text: string): ClusterSettings {
  const given = new Map<string, string>()
  for (const [at, item] of text
    .split(',')
    .map((one) => one.trim())
    .entries()) {
    if (at === 0 && /^true$/i.test(item)) continue
    const [, key = at === 0 ? 'name' : '', value = item] = /^([^=]*)=(.*)$/.exec(item) ?? []
    if (key !== 'name' && key !== 'max-away')
      throw invalid(
        `unknown option ${JSON.stringify(item)}: write true, a name, or both settings as in etcd,max-away=2`,
      )
    if (given.has(key)) throw invalid(`${key} is given twice`)
    given.set(key, value)
  }
  const [name, maxAway = '1'] = [given.get('name'), given.get('max-away')]
  if (name !== undefined && (!/^[a-z][\w.-]*$/i.test(name) || /^(false|yes|no|on|off|none)$/i.test(name)))
    throw invalid('write true, or a name that begins with a letter, as in etcd or etcd,max-away=2')
  if (maxAway === '0') throw invalid('with max-away 0, no member could ever be updated or moved: use 1 or more')
  if (!/^[1-9]\d{0,3}$/.test(maxAway)) throw invalid('max-away needs a number from 1, as in max-away=2')
  return { ...(name !== undefined && { name }), maxAway: Number(maxAway) }
}
