import type { ServiceSpec } from '#model/service.js'
import { currentNameOf, isEarlierVersion } from '#model/services/file-version.js'
import type { ReadTx } from '../store/store.js'
import { secretsOf } from '../store/tables.js'

/** A value is often replaced because it has leaked. */
export function olderValueRemedy(name: string): string {
  return `If that value has leaked, run "skep secret update --drop-old ${name} FILE"`
}

/** A sentence for each secret whose replaced value a service gets back with `next`. */
export function olderSecretWarnings(tx: ReadTx, old: ServiceSpec, next: ServiceSpec): string[] {
  const present = secretsOf(old.task)
  return [...new Set(secretsOf(next.task))].flatMap((id) => {
    const stored = tx.get('secret', id)?.spec.name ?? ''
    if (present.includes(id) || !isEarlierVersion(stored)) return []
    const name = currentNameOf(stored)
    return `service ${next.name} gets an older value of secret ${name} back. ${olderValueRemedy(name)}`
  })
}
