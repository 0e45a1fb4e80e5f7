import { own } from '#base/own.js'
import { sharedNetworkLabel } from '#model/containers/shared-namespaces.js'
import { baseImagesLabel } from '#model/images/base-images.js'
import { pulledImageLabel } from '#model/images/pulled-image.js'
import { volumesFromLabel } from '#model/data/default-volumes.js'
import { externalVolumesLabel } from '#model/data/external-volumes.js'
import { httpLabel, httpRoutesOf } from '#model/http/http-route.js'
import type { Carrier } from '#model/settings/setting.js'
import { findSetting } from '#model/settings/settings.js'
import { projectPathsLabel, replacedPathLabel } from '#model/stacks/project-paths.js'
import { sealedPortsLabel, sealedRoutesLabel } from '#model/stacks/sealed-sites.js'
import { stackLabel } from '#model/stacks/stack.js'
import { buildInputsLabel } from '#model/stacks/stack-source.js'
import { notAttachableLabel } from '#model/networks/attachable.js'
import { bridgedLabel } from '#model/networks/bridged.js'
import { projectLabel } from '#model/stacks/takeover.js'
import { isOwnRepositoryLabel } from '#model/upgrade/own-repositories.js'
import { routesRule } from './route-rules.js'
import { allow, checkedAbove, open, quoted, type Rule } from './rules.js'

/** What a deployer needs for each setting. One that is missing here is refused. */
export const settingRules: Readonly<Record<string, Rule<string>>> = {
  'skep.autoscale': open,
  'skep.backup': open,
  // It runs inside a sealed copy of the service's own container.
  'skep.backup.check': open,
  'skep.backup.paths': open,
  'skep.backup.schedule': open,
  'skep.backup.test': open,
  'skep.canary': open,
  'skep.cluster': open,
  'skep.copies': checkedAbove,
  'skep.copy-every': open,
  'skep.dns.starting-tasks': open,
  // It copies only volumes with which a task has started, so their nodes have checked the owner.
  'skep.failover': open,
  'skep.follow': open,
  'skep.http': (text, context) => routesRule(httpRoutesOf({ [httpLabel]: text }), context),
  'skep.http.expect-errors': open,
  'skep.ingress.proxy-protocol.': open,
  'skep.lb.prefer': open,
  'skep.max-pause-seconds': open,
  // It only narrows ports, which need their own grants.
  'skep.private-ports': open,
  'skep.promote': open,
  'skep.ready': open,
  'skep.rebalance': open,
  'skep.schedule': open,
  'skep.schedule.overlap': open,
  'skep.schedule.timeout': open,
  'skep.schedule.window': open,
  'skep.schedule.zone': open,
  'skep.shares-volumes': open,
  'skep.snapshot': open,
  'skep.snapshot.hourly': open,
  'skep.snapshot.paths': open,
  'skep.stop-on-disconnect': open,
  // It runs inside the task's own container or network namespace, as a health check does.
  'skep.traffic-check': open,
  'skep.volume-policy': open,
  'skep.vulnerability-limit': open,
}

/** The daemon and the clients act on labels with these prefixes. */
const reserved = /^(skep[._-]|com\.docker\.(swarm|volume|network|compose)\.)/i

/** The rule for the labels of an object. Networks, secrets and configs carry no settings. */
export function labelsOn(carrier?: Carrier): Rule<Record<string, string>> {
  return (labels, context) =>
    Object.entries(labels).flatMap(([label, text]) => {
      if (label === stackLabel) return text === context.stack ? [] : `each label ${stackLabel} must be ${context.stack}`
      // It marks the mounts that a stack has inherited from its project.
      if (label === projectLabel && carrier === 'volume' && text === context.stack) return []
      // It only closes a network.
      if (label === notAttachableLabel && carrier === undefined) return []
      // The hosts get an address and a route in its subnet, as for any bridge.
      if (label === bridgedLabel && carrier === undefined)
        return { ...allow('NetworkDriver', 'bridge'), hint: 'A network with "driver: overlay" does not need this' }
      // They only lead later deployments to mounts, which have their own rules.
      if ([projectPathsLabel, replacedPathLabel, volumesFromLabel].includes(label)) return []
      // It only keeps a volume from being created.
      if (label === externalVolumesLabel) return []
      // The deployment or build that takes these images needs the grants for them.
      if (label === pulledImageLabel || label === baseImagesLabel) return []
      // They publish nothing, and only have the service's own tasks asked.
      if (label === sealedRoutesLabel || label === sealedPortsLabel) return []
      // Stored specs have them, and nothing acts on them. Admission refuses new ones.
      if (isOwnRepositoryLabel(label)) return []
      if (!reserved.test(label) || label === buildInputsLabel || label === sharedNetworkLabel) return []
      const setting = findSetting(label)
      if (setting && setting.on !== carrier) return `the label ${setting.label} belongs on a ${setting.on}`
      const rule = setting && own(settingRules, setting.label)
      return rule?.(text, context) ?? `only admins may set the label ${quoted(label)}`
    })
}
