import { journalName } from '#model/hosts/migration.js'
import { parseJournalStates } from '#model/hosts/migration-entry.js'
import type { ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { ReadTx } from '../store/store.js'

/** After a migration, the same bind mount leads to skep in a moved service, and to Docker in any other. */
export function dockerSocketWarnings(tx: ReadTx, { name, labels, task }: ServiceSpec): string[] {
  const mount = task.container?.mounts.find(({ type, source }) => type === 'bind' && source.endsWith('/docker.sock'))
  const journal = mount && tx.byName('config', journalName)
  const moved = journal ? parseJournalStates(journal.spec.data).flatMap(({ Names }) => Names) : []
  if (moved.length === 0 || moved.includes(labels[stackLabel] ?? name)) return []
  return [
    `service ${name} binds ${mount?.source}, so it talks to Docker as long as that is installed. Only moved services get skep's socket there. To see skep's services, use /var/run/skep.sock as the source`,
  ]
}
