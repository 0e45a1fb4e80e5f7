import { isLimit } from '#model/access/grant.js'
import { protectionFeature, protectionSince } from '#model/access/protection.js'
import { renewalFeature, renewalSince } from '#model/access/user.js'
import type { Control, NewContent } from '#model/control.js'
import { dropOldSince } from '#model/services/file-version.js'
import type { ServiceSpec } from '#model/service.js'
import { sourcesFeature, sourcesSince } from '#model/stacks/stack-source.js'
import { holdFeature, holdsSince } from '#model/stacks/stack-hold.js'
import { lifetimeFeature, lifetimesSince } from '#model/stacks/stack-lifetime.js'
import { featuresOf } from '../specs/features.js'
import { checkManagersHave } from '../store/releases.js'
import type { Store } from '../store/store.js'

/**
 * A control API that checks features against this manager's copy of the store before it asks the leader. A leader of an
 * older release would accept the spec and ignore them.
 */
export function withFeatureChecks(control: Control, store: Store): Control {
  const check = (spec: ServiceSpec): void => {
    for (const { name, since } of featuresOf(spec)) checkManagersHave(store.view(), since, name)
  }
  const checkContent = (content: NewContent | undefined): void => {
    if (content?.dropsOld) checkManagersHave(store.view(), dropOldSince, '--drop-old')
  }
  return {
    ...control,
    async changeGrants(change, actor) {
      if (change.isProtected) checkManagersHave(store.view(), protectionSince, protectionFeature)
      for (const { kind } of change.added.filter(isLimit)) checkManagersHave(store.view(), lifetimesSince, `--${kind}`)
      return control.changeGrants(change, actor)
    },
    async createUser(request, actor) {
      if (request.isRenewable) checkManagersHave(store.view(), renewalSince, renewalFeature)
      return control.createUser(request, actor)
    },
    async inviteUser(request, actor) {
      if (request.isRenewable) checkManagersHave(store.view(), renewalSince, renewalFeature)
      return control.inviteUser(request, actor)
    },
    async holdStack(...request) {
      checkManagersHave(store.view(), holdsSince, holdFeature)
      return control.holdStack(...request)
    },
    async apply(changes, ...rest) {
      if (changes.lifetime?.durationMs) checkManagersHave(store.view(), lifetimesSince, lifetimeFeature)
      return control.apply(changes, ...rest)
    },
    async updateSecret(id, version, spec, content, ...rest) {
      checkContent(content)
      return control.updateSecret(id, version, spec, content, ...rest)
    },
    async updateConfig(id, version, spec, content, ...rest) {
      checkContent(content)
      return control.updateConfig(id, version, spec, content, ...rest)
    },
    async changeSource(change, actor) {
      checkManagersHave(store.view(), sourcesSince, sourcesFeature)
      return control.changeSource(change, actor)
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
