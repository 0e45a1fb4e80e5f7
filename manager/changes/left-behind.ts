/* A stack with the defaults keeps its data, even if its file no longer has it. */
import { localVolumesOf, volumeUserOf } from '#model/data/local-volumes.js'
import type { Service } from '#model/service.js'
import { limited } from '#model/settings/warnings.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import { hasDefaults } from '../stacks/rules/defaults.js'
import { membersOf } from '../stacks/rules/members.js'
import type { ReadTx } from '../store/store.js'

/** Whether the request removes what its file no longer has without asking for `prune`, which would spare nothing. */
export function prunesByDefault(tx: ReadTx, { stack, prune, file }: ChangeRequest): boolean {
  return !prune && file !== undefined && hasDefaults(tx, stack)
}

/** Sentences about what the deployment has left. `before` is the store without it, and `after` with it. */
export function describeLeftBehind(before: ReadTx, after: ReadTx, request: ChangeRequest): string[] {
  const { stack } = request
  if (stack === undefined || request.file === undefined || !hasDefaults(after, stack)) return []
  const [old, next] = [membersOf(before, stack, 'service'), membersOf(after, stack, 'service')]
  const dropped = (namesOf: (service: Service) => string[]): string[] => {
    const used = new Set(next.flatMap(namesOf))
    return [...new Set(old.flatMap(namesOf))].filter((name) => !used.has(name))
  }
  const volumes = dropped((service) => localVolumesOf(volumeUserOf(service, 1)).map(({ name }) => name)).map(
    (name) => `the volume ${name} stays with its data, but the stack no longer uses it`,
  )
  if (!prunesByDefault(after, request)) return limited(volumes, 'volumes stay')
  const defined = new Set([...request.secrets.map(({ name }) => name), ...(request.external ?? [])])
  const secrets = dropped(({ spec }) => spec.task.container?.secrets.map(({ name }) => name) ?? [])
    .filter((name) => !defined.has(name) && after.byName('secret', name))
    .map(
      (name) => `the secret ${name} stays although the file no longer has it, because its value may exist nowhere else`,
    )
  return limited([...volumes, ...secrets], 'objects stay')
}
