import { invalid } from '#base/errors.js'
import { journalName } from '#model/hosts/migration.js'
import { parseJournalStates } from '#model/hosts/migration-entry.js'
import type { ConfigSpec } from '#model/secret.js'

/** Throws `invalid` for the config in which `skep migrate` records stacks, unless all of them are back in Docker. */
export function checkUnusedByMigrations({ name, data }: ConfigSpec): void {
  if (name !== journalName) return
  const names = parseJournalStates(data).flatMap(({ Names, Phase }) => (Phase === 'in-docker' ? [] : Names))
  if (names.length > 0)
    throw invalid(
      `config '${name}' is in use by the migration of ${names.join(', ')}, and "skep migrate back" needs it. If you have left Docker for good, empty it first: echo '[]' | skep config update ${name} -`,
    )
}
