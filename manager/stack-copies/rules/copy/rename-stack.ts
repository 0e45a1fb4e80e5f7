import type { StackDescription, StackObjects } from '#model/backups/stack-backup.js'
import { httpRoutesOf, secretsOf } from '#model/http/http-route.js'
import { isPredefinedNetwork } from '#model/network.js'
import { currentNameOf } from '#model/services/file-version.js'
import type { CopiedName } from '#model/stacks/stack-seal.js'
import { checkStackName, shortName, stackLabel } from '#model/stacks/stack.js'
import { CopyVolumes, type CopyVolume } from './copy-volumes.js'
import { CopyNames, objectNameLengthMax } from './names.js'
import { ObjectRenamer } from './rename-objects.js'

export interface RenamedStack {
  /** The copy defines all of them, so none is external. */
  objects: StackObjects
  /** By the names of the sources in the backup. Bound directories are volumes too. */
  volumes: Map<string, CopyVolume>
  /** The names of the copy's services, by those of the original's. */
  services: Map<string, string>
  names: CopiedName[]
}

/** Gives all objects and data of a backup the names of another stack. Throws `invalid` for a name that cannot be used. */
export function renameStack(description: StackDescription, copy: string): RenamedStack {
  checkStackName(copy)
  const { stack } = description
  const networks = description.objects.networks.filter((spec) => !isPredefinedNetwork({ spec }))
  const objects = { ...description.objects, networks, secrets: listCopiedSecrets(description) }
  const names = (['services', 'networks', 'secrets', 'configs'] as const).flatMap((kind) => {
    const old = objects[kind].map(({ name }) => name).sort()
    const chosen = new CopyNames(stack, copy, objectNameLengthMax, old)
    return old.map((original) => ({
      kind,
      original,
      copy: chosen.of(original, shortName(stack, currentNameOf(original))),
    }))
  })
  const volumes = new CopyVolumes(description, copy)
  const renamer = new ObjectRenamer(
    copy,
    (kind, name) => names.find((one) => one.kind === kind && one.original === name)?.copy,
    (mount, spec) => volumes.rename(mount, spec),
  )
  const completed = objects.completed.map((name) => renamer.nameOf('services', name))
  return {
    objects: { ...objects, ...renamer.renameAll(objects), external: [], completed },
    volumes: volumes.list(),
    services: new Map(objects.services.map(({ name }) => [name, renamer.nameOf('services', name)])),
    names,
  }
}

/** The copy's deployers can read all its secrets. So it gets none that was only lent to the original for its backups. */
function listCopiedSecrets({ stack, objects: { services, secrets } }: StackDescription): StackObjects['secrets'] {
  const used = services.flatMap(({ labels, task }) => [
    ...(task.container?.secrets.map(({ name }) => name) ?? []),
    ...httpRoutesOf(labels).flatMap(secretsOf),
  ])
  return secrets.filter(({ name, labels }) => labels[stackLabel] === stack || used.includes(name))
}
