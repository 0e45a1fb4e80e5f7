import { listSome } from '#base/list-some.js'
import { capitalize } from '#base/sentence.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { describeMove, describeRecovery } from '#model/hosts/migration.js'
import type { MigrationState } from '#model/hosts/migration-entry.js'
import { problem, withCode } from './finding.js'

/**
 * Finds problems of migrations that no command is working on. `inDocker` are the services, projects and
 * plain containers that Docker runs here.
 */
export function migrationFindings(
  states: readonly MigrationState[],
  inDocker: readonly string[],
  isInSkep: (service: string) => boolean,
): Finding[] {
  return states.flatMap((state) => {
    const { Phase: phase, Services: services } = state
    const names = state.Names.join(' ')
    if (phase !== 'in-skep' && phase !== 'in-docker') {
      const message = `The migration of ${names} was interrupted (${phase}), so its services may be down.`
      return withCode(
        'migration-unfinished',
        problem('migration', message, `${capitalize(describeRecovery(state))}.`),
        names,
      )
    }
    const twice = [...new Set([...services, ...state.Names])].filter(
      (name) => inDocker.includes(name) && (phase === 'in-skep' || isInSkep(name)),
    )
    if (twice.length === 0) return []
    const [message, remedy] =
      phase === 'in-skep'
        ? [
            `Docker runs ${listSome(twice)} again after the move to skep. What it writes to volumes does not reach skep.`,
            `Stop it there with ${describeMove(state)}, and point your deployments at skep.`,
          ]
        : [
            `skep has ${listSome(twice)} again after the return to Docker, without Docker's data.`,
            `Remove it from skep, then run ${describeMove(state)}.`,
          ]
    return withCode('runs-in-both-swarms', problem('migration', message, remedy), names)
  })
}
