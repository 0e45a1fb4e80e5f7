import { parseDuration } from '#base/values.js'
import { parseSeverity, severities, vulnerabilityLimitLabel } from '../engine-api/image-scan.js'
import { parseStopOnDisconnectMs, stopOnDisconnectLabel } from '../services/stop-on-disconnect.js'
import { declareSetting } from './setting.js'
import { lowerCase, respellDuration } from './spelling.js'

/** The settings in the labels of a service's containers. A change replaces the tasks. */
export const containerSettings = {
  stopOnDisconnect: declareSetting({
    label: stopOnDisconnectLabel,
    on: 'container',
    since: '0.2.0',
    help: 'stops a task whose node is [cut off](cluster.md#network-partitions) for this long',
    parse: parseStopOnDisconnectMs,
    respell: respellDuration,
    flag: {
      name: 'stop-on-disconnect',
      help: 'Stop tasks on a node that cannot reach a manager for this long (s|m|h|d), 0 for never',
      valueName: 'duration',
    },
    isRemovedBy: (text) => parseDuration(text) === 0,
    feature: { isUsed: (text) => (parseDuration(text) ?? 0) > 0 },
    isForAgents: true,
    lost: (old, next) =>
      old && !next ? ['stop-on-disconnect, so a task on a node that is cut off keeps running'] : [],
  }),

  vulnerabilityLimit: declareSetting({
    label: vulnerabilityLimitLabel,
    on: 'container',
    since: '0.1.0',
    help: '[blocks images](images.md#block-vulnerable-images) with vulnerabilities of this severity or higher',
    parse: (text, label) => parseSeverity(text, ` in the label ${label}`),
    respell: lowerCase,
    acceptsWrongValue: true,
    lost: (old, next) =>
      old && (!next || severities.indexOf(next) > severities.indexOf(old)) ? [`the vulnerability limit ${old}`] : [],
  }),
}
