import { coversStack, type Rights } from '#model/access/user.js'
import type { ServiceSpec } from '#model/service.js'
import type { ReadTx } from '../../store/store.js'
import { ownerOf } from './owners.js'

/* Names for the answer to a request, whose reader is known. A text that is stored has any reader, and uses `mention`. */

export const hiddenName = '[hidden]'

export function shownStackName(rights: Rights, stack: string): string {
  return coversStack(rights, stack) ? stack : hiddenName
}

export function shownServiceName(tx: ReadTx, rights: Rights, spec: ServiceSpec): string {
  return coversStack(rights, ownerOf(tx, { spec })) ? spec.name : hiddenName
}
