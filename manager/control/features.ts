import type { Control } from '#model/control.js'
import { fixedIdsOf, fixedImagesSince } from '#model/fixed-image.js'
import { httpRoutesSince } from '#model/http-route.js'
import { schedulesSince } from '#model/job-runs.js'
import { rebalanceSince } from '#model/rebalance.js'
import type { ServiceSpec } from '#model/service.js'
import { featuresIn, labelSetsOf } from '#model/settings/settings.js'
import { isSizeRequest } from '#model/subnet.js'
import { rebalanceCommand, rebalanceSetting } from '../balance/requests.js'
import { cronjobFeature } from '../schedules/cronjob-setting.js'
import { checkManagersHave, useRelease } from '../store/releases.js'
import type { Store, WriteTx } from '../store/store.js'

/** Something that a user can ask for in a service, and that older managers would lose or misread. */
interface ServiceFeature {
  /** As users know it. */
  name: string
  /** The first release that has it. */
  since: string
  isUsedBy(spec: ServiceSpec): boolean
}

/** Those in fields of the spec. The features in labels follow from the declarations of the settings. */
const fieldFeatures: readonly ServiceFeature[] = [
  { name: '--log-opt without --log-driver', since: '0.2.0', isUsedBy: ({ task }) => task.logDriver?.name === '' },
  {
    name: 'an image that no registry has',
    since: fixedImagesSince,
    isUsedBy: ({ task }) => fixedIdsOf(task).length > 0,
  },
]

export const httpSettingsFeature = 'a setting for HTTP routes'

/** Records the features that the spec uses. Throws `conflict` with the managers to upgrade for one of them. */
export function useServiceFeatures(tx: WriteTx, spec: ServiceSpec): void {
  for (const { name, since } of featuresOf(spec)) useRelease(tx, since, name)
}

/**
 * A control API that checks features against this manager's copy of the store before it asks the leader. A leader of an
 * older release would accept the spec and ignore them.
 */
export function withFeatureChecks(control: Control, store: Store): Control {
  const check = (spec: ServiceSpec): void => {
    for (const { name, since } of featuresOf(spec)) checkManagersHave(store.view(), since, name)
  }
  return {
    ...control,
    async updateCluster(version, spec, rotate) {
      if (spec.http) checkManagersHave(store.view(), httpRoutesSince, httpSettingsFeature)
      if (spec.swarmCronjob) checkManagersHave(store.view(), schedulesSince, cronjobFeature)
      if (spec.rebalance === 'auto') checkManagersHave(store.view(), rebalanceSince, rebalanceSetting)
      return control.updateCluster(version, spec, rotate)
    },
    async rebalance() {
      checkManagersHave(store.view(), rebalanceSince, rebalanceCommand)
      return control.rebalance()
    },
    async planRebalance() {
      checkManagersHave(store.view(), rebalanceSince, rebalanceCommand)
      return control.planRebalance()
    },
    async createNetwork(spec) {
      if (spec.ipam?.configs.some(({ subnet }) => isSizeRequest(subnet)))
        checkManagersHave(store.view(), '0.2.0', 'a --subnet that only names a size')
      return control.createNetwork(spec)
    },
    async createService(spec) {
      check(spec)
      return control.createService(spec)
    },
    async updateService(id, version, spec, rollback) {
      if (!rollback) check(spec)
      return control.updateService(id, version, spec, rollback)
    },
  }
}

function featuresOf(spec: ServiceSpec): Omit<ServiceFeature, 'isUsedBy'>[] {
  return [...featuresIn(labelSetsOf(spec)), ...fieldFeatures.filter((feature) => feature.isUsedBy(spec))]
}
