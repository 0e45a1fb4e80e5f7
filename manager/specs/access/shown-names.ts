import { coversStack, type Rights } from '#model/access/user.js'
import type { ServiceSpec } from '#model/service.js'
import type { ReadTx } from '../../store/store.js'
import { ownerOf } from '../../stacks/rules/owner.js'

// Use these in the answer to a request, where the user is known. Anybody may read a stored text, so use `mention` there.

export const hiddenName = '[hidden]'

export function shownStackName(rights: Rights, stack: string): string {
  return coversStack(rights, stack) ? stack : hiddenName
}

export function shownServiceName(tx: ReadTx, rights: Rights, spec: ServiceSpec): string {
  return coversStack(rights, ownerOf(tx, { spec })) ? spec.name : hiddenName
}
