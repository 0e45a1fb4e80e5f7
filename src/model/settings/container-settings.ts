import { parseDuration } from '#base/values.js'
import { parseSeverity, severities, vulnerabilityLimitLabel } from '../engine-api/image-scan.js'
import { isOneOff } from '../jobs/one-off.js'
import type { ServiceSpec } from '../service.js'
import { autoscaleOf } from '../services/autoscale.js'
import { isOneMember } from '../services/service-cluster.js'
import { parseStopOnDisconnectMs, stopOnDisconnectLabel } from '../services/stop-on-disconnect.js'
import {
  parseTrafficCheck,
  swallowsReplicaOption,
  trafficCheckLabel,
  type TrafficCheck,
} from '../services/traffic-check.js'
import { serviceSettings } from './service-settings.js'
import { declareSetting, valueOf } from './setting.js'
import { lowerCase, respellDuration } from './spelling.js'

/** The settings in the labels of a service's containers. A change replaces the tasks. */
export const containerSettings = {
  stopOnDisconnect: declareSetting({
    label: stopOnDisconnectLabel,
    on: 'container',
    help: 'stops a task whose node is [cut off](swarm.md#network-partitions) for this long',
    parse: parseStopOnDisconnectMs,
    respell: respellDuration,
    flag: {
      name: 'stop-on-disconnect',
      help: 'Stop tasks on a node that cannot reach a manager for this long (s|m|h|d), 0 for never',
      valueName: 'duration',
    },
    isRemovedBy: (text) => parseDuration(text) === 0,
    lost: (old, next) =>
      old && !next ? ['stop-on-disconnect, so a task on a node that is cut off keeps running'] : [],
  }),

  trafficCheck: declareSetting({
    label: trafficCheckLabel,
    on: 'container',
    help: 'a task gets traffic only while it passes this [check](services.md#traffic-checks)',
    parse: parseTrafficCheck,
    flag: {
      name: 'traffic-check',
      help: 'Send traffic only to tasks that pass a check (http=8080/ready, tcp=5432 or test=COMMAND; primary=true, replica-http=8008/replica), or "none"',
    },
    composeKey: 'x-traffic-check',
    isRemovedBy: (text) => text === 'none',
    warn: explainWeakTrafficCheck,
    lost(old, next) {
      if (old && !next) return ['its traffic check, so every running task gets traffic']
      if (old?.selectsPrimary && !next?.selectsPrimary) return ['the choice of one primary by its traffic check']
      return old?.replica && !next?.replica ? ['the check that its replicas have caught up'] : []
    },
  }),

  vulnerabilityLimit: declareSetting({
    label: vulnerabilityLimitLabel,
    on: 'container',
    help: '[blocks images](../advanced/scanning.md#block-vulnerable-images) with vulnerabilities of this severity or higher',
    parse: (text, label) => parseSeverity(text, ` in the label ${label}`),
    respell: lowerCase,
    lost: (old, next) =>
      old && (!next || severities.indexOf(next) > severities.indexOf(old)) ? [`the vulnerability limit ${old}`] : [],
  }),
}

function explainWeakTrafficCheck(check: TrafficCheck, spec: ServiceSpec): string | undefined {
  const { selectsPrimary } = check
  const { mode, endpoint } = spec
  if (mode.kind !== 'replicated' && mode.kind !== 'global')
    return isOneOff(spec) ? undefined : 'has no effect on a job: leave it out'
  if (swallowsReplicaOption(check))
    return 'takes the option for replicas as a part of its command: put test=COMMAND last'
  if (endpoint?.ports.some(({ publishMode }) => publishMode === 'host'))
    return 'does not guard ports in host mode, which always lead to the task on their node: use the mode ingress'
  if (selectsPrimary && (autoscaleOf(spec)?.max ?? 1) > 1)
    return 'sends all traffic to one task, so the replicas that autoscaling adds take no load: leave one of them out'
  if (selectsPrimary && endpoint?.mode === 'dnsrr')
    return 'cannot close connections to a former primary with the endpoint mode dnsrr: use vip'
  if (endpoint?.mode === 'dnsrr' && valueOf(serviceSettings.startingTasks, spec.labels) && !isOneMember(spec))
    return "keeps starting tasks out of the service's name: let members use their host names or tasks.NAME"
  return undefined
}
