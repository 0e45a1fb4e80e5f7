import { invalid, messageOf } from '#base/errors.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import { mountsWithBackups } from '#model/data/backup-labels.js'
import { parseCredentials, parseRepository } from '#model/data/backup-repository.js'
import { parseBackupLabels, type BackupSettings } from '#model/data/backup-settings.js'
import { localVolumesOf, slotCountOf, volumeUserOf, type LocalVolume } from '#model/data/local-volumes.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { volumePolicyOf } from '#model/data/volume-policy.js'
import { nodeName } from '#model/node.js'
import type { Secret } from '#model/secret.js'
import type { Service } from '#model/service.js'
import { ownVolumesOf, stackLabel } from '#model/stacks/stack.js'
import { placeSecretName } from '#model/backups/backup-place.js'
import { lastStarted, ownLocation } from './volume-homes.js'
import type { ReadTx } from '../../store/store.js'

/** A volume that a service wants backed up, at its present place. */
export interface BackupPlan {
  /** The id of its record. */
  id: string
  volume: string
  nodeId: string
  nodeName: string
  settings: BackupSettings
  secretId: string
  credentials: string
  /** See `BackupOrder`. */
  stack?: string
  /** Why no backup can be made, such as a secret that is of no use. Empty if one can. */
  problem: string
}

type Described = Pick<Service, 'id' | 'spec'>

/** The settings of a mount, with the full name of its secret: a stack's own comes first. Throws `invalid`. */
function backupSettingsOf(
  tx: ReadTx,
  { source, volume }: MountSpec,
  stackOfService: string | undefined,
): BackupSettings | undefined {
  const labels = volume?.labels ?? {}
  const settings = parseBackupLabels(source, labels, 'service')
  // The mount of an external volume lacks the stack's label.
  const stack = labels[stackLabel] ?? stackOfService
  if (!settings || stack === undefined) return settings
  return { ...settings, credentialsFrom: backupSecretName(tx, stack, settings.credentialsFrom) }
}

/**
 * The secret that a name in a stack's label means. The stack's prefix comes first, but an `app_eu_key` of the stack `app`
 * must not replace the `key` with which `app_eu` encrypts its backups.
 */
export function backupSecretName(tx: ReadTx, stack: string, name: string): string {
  const prefixed = `${stack}_${name}`
  const secret = tx.byName('secret', prefixed)
  if (!secret || name === placeSecretName) return name
  const isForeign = (secret.spec.labels[stackLabel] ?? stack) !== stack
  return isForeign && tx.byName('secret', name) ? name : prefixed
}

/** The current version of the secret. Throws `invalid` unless it has credentials for the repository. */
export function findBackupSecret(
  tx: ReadTx,
  { credentialsFrom: name, repository }: Pick<BackupSettings, 'credentialsFrom' | 'repository'>,
): Secret {
  const secret = tx.byName('secret', name)
  if (!secret || secret.internal) throw invalid(`secret ${name} not found: create it with a line RESTIC_PASSWORD=...`)
  if (secret.spec.driver || secret.spec.templating)
    throw invalid(`secret ${name} comes from a driver or is a template, which only tasks can use: create a plain one`)
  try {
    parseCredentials(Buffer.from(secret.spec.data).toString(), parseRepository(repository).kind)
  } catch (thrown) {
    throw invalid(`secret ${name}: ${messageOf(thrown)}`, thrown)
  }
  return secret
}

/** The volume that a mount gives to a slot. Undefined unless it is local and outlives its task. */
export function volumeOfMount(service: Described, mount: MountSpec, slot: number): LocalVolume | undefined {
  const user = volumeUserOf(service, slot)
  const { container } = user.spec
  return (
    container && localVolumesOf({ ...user, spec: { ...user.spec, container: { ...container, mounts: [mount] } } })[0]
  )
}

/** The mounts with valid settings. Others are stored too, because they only give a warning on an external volume. */
export function scheduledMountsOf(tx: ReadTx, { spec }: Described): { mount: MountSpec; settings: BackupSettings }[] {
  return mountsWithBackups(spec.task).flatMap((mount) => {
    try {
      const settings = backupSettingsOf(tx, mount, spec.labels[stackLabel])
      return settings ? { mount, settings } : []
    } catch {
      return []
    }
  })
}

/** One plan for each volume and node. If several services describe a volume, the first by name decides. */
export function planBackups(tx: ReadTx, services: readonly Service[]): BackupPlan[] {
  const plans = new Map<string, BackupPlan>()
  for (const service of services.toSorted((a, b) => (a.spec.name < b.spec.name ? -1 : 1)))
    for (const { mount, settings } of scheduledMountsOf(tx, service)) {
      const access = { ...readAccess(tx, settings), ...findOwnerToCheck(service, mount) }
      for (const place of findPlaces(tx, service, mount)) {
        const [key, id] = [`${place.volume}/${place.nodeId}`, volumeLocationId(place.volume, service.spec.name)]
        if (!plans.has(key)) plans.set(key, { id, ...place, settings, ...access })
      }
    }
  return [...plans.values()]
}

function findOwnerToCheck({ spec, confinement }: Service, { source }: MountSpec): Pick<BackupPlan, 'stack'> {
  return confinement?.checksBackups && ownVolumesOf(spec).includes(source) ? { stack: confinement.stack } : {}
}

function readAccess(tx: ReadTx, settings: BackupSettings): Pick<BackupPlan, 'secretId' | 'credentials' | 'problem'> {
  try {
    const { id, spec } = findBackupSecret(tx, settings)
    return { secretId: id, credentials: Buffer.from(spec.data).toString(), problem: '' }
  } catch (thrown) {
    return { secretId: '', credentials: '', problem: messageOf(thrown) }
  }
}

/** A volume that no task has used yet has no place, and no data. */
function findPlaces(
  tx: ReadTx,
  service: Service,
  mount: MountSpec,
): Pick<BackupPlan, 'volume' | 'nodeId' | 'nodeName'>[] {
  // After scaling down, the slots that are left need not be the first ones.
  const slots = new Set(tx.tasksByService(service.id).map(({ slot }) => slot))
  for (let slot = Math.max(1, slotCountOf(service.spec) ?? 0); slot > 0; slot--) slots.add(slot)
  const slotsByName = new Map<string, number[]>()
  for (const slot of slots) {
    const name = volumeOfMount(service, mount, slot)?.name
    if (name !== undefined) slotsByName.set(name, [...(slotsByName.get(name) ?? []), slot])
  }
  return [...slotsByName].flatMap(([volume, own]) => {
    const location = ownLocation(tx, service, volume)
    // The volumes of such a service get no location.
    const tasks =
      volumePolicyOf(service.spec) === 'fresh' ? own.flatMap((slot) => tx.tasksBySlot(service.id, slot)) : []
    const nodeId = location?.nodeId ?? lastStarted(tasks)?.nodeId
    if (!nodeId) return []
    const node = tx.get('node', nodeId)
    return { volume, nodeId, nodeName: node ? nodeName(node) : (location?.nodeName ?? nodeId) }
  })
}
