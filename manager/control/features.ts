import { cleanupSetting, cleanupSince } from '#model/images/cleanup.js'
import type { Control } from '#model/control.js'
import { httpOptionsSince, httpRoutesSince } from '#model/http/http-route.js'
import { newerSettingOf } from '#model/http/http-settings.js'
import { schedulesSince } from '#model/jobs/job-runs.js'
import { oneOffFeature, oneOffsSince } from '#model/jobs/one-off.js'
import { rebalanceSince } from '#model/services/rebalance.js'
import type { ServiceSpec } from '#model/service.js'
import { stacksFeature, stacksSince } from '#model/stacks/stack-record.js'
import { isSizeRequest } from '#model/networks/subnet.js'
import { apiPortFeature, usersFeature, usersSince } from '#model/access/user.js'
import { rebalanceCommand, rebalanceSetting } from '../activities/balance/requests.js'
import { cronjobFeature } from '../activities/schedules/cronjob-setting.js'
import { featuresOf } from '../specs/features.js'
import { checkManagersHave } from '../store/releases.js'
import type { Store } from '../store/store.js'

export const httpSettingsFeature = 'a setting for HTTP routes'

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
    async updateCluster(version, spec, rotate, actor) {
      if (spec.http) checkManagersHave(store.view(), httpRoutesSince, httpSettingsFeature)
      const httpSetting = newerSettingOf(spec.http)
      if (httpSetting) checkManagersHave(store.view(), httpOptionsSince, httpSetting)
      if (spec.api) checkManagersHave(store.view(), usersSince, apiPortFeature)
      if (spec.swarmCronjob) checkManagersHave(store.view(), schedulesSince, cronjobFeature)
      if (spec.rebalance === 'auto') checkManagersHave(store.view(), rebalanceSince, rebalanceSetting)
      if (spec.stackHistoryLimit !== undefined) checkManagersHave(store.view(), stacksSince, stacksFeature)
      if (spec.cleanup && spec.cleanup !== store.view().list('cluster')[0]?.spec.cleanup)
        checkManagersHave(store.view(), cleanupSince, cleanupSetting)
      return control.updateCluster(version, spec, rotate, actor)
    },
    async createUser(user, actor) {
      checkManagersHave(store.view(), usersSince, usersFeature)
      return control.createUser(user, actor)
    },
    async rebalance() {
      checkManagersHave(store.view(), rebalanceSince, rebalanceCommand)
      return control.rebalance()
    },
    async planRebalance() {
      checkManagersHave(store.view(), rebalanceSince, rebalanceCommand)
      return control.planRebalance()
    },
    async createOneOff(request, actor) {
      checkManagersHave(store.view(), oneOffsSince, oneOffFeature)
      return control.createOneOff(request, actor)
    },
    async createNetwork(spec, actor) {
      if (spec.ipam?.configs.some(({ subnet }) => isSizeRequest(subnet)))
        checkManagersHave(store.view(), '0.2.0', 'a --subnet that only names a size')
      return control.createNetwork(spec, actor)
    },
    async createService(spec, ...rest) {
      check(spec)
      return control.createService(spec, ...rest)
    },
    async updateService(id, version, spec, rollback, ...rest) {
      if (!rollback) check(spec)
      return control.updateService(id, version, spec, rollback, ...rest)
    },
  }
}
