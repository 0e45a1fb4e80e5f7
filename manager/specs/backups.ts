import { invalid, messageOf } from '#base/errors.js'
import { atLargestScale } from '#model/services/autoscale.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import { asksForBackups, BackupLabel, hasOwnRepository } from '#model/data/backup-labels.js'
import { parseBackupLabels } from '#model/data/backup-settings.js'
import { slotCountOf } from '#model/data/local-volumes.js'
import type { ServiceId } from '#model/ids.js'
import { parseSchedule } from '#model/jobs/cron.js'
import { placeSecretName } from '#model/backups/backup-place.js'
import { httpRoutesOf, secretsOf } from '#model/http/http-route.js'
import { forEach, listing, type Check, type FormCheck } from './check.js'
import { findBackupSecret, scheduledMountsOf, volumeOfMount } from '../data/rules/backup-plans.js'
import { isPlaceSecret } from '../stack-copies/rules/place-secret.js'

const about = ({ source, target }: MountSpec, reason: string): string => `volume ${source || `at ${target}`}: ${reason}`

function checkSchedule(mount: MountSpec, text: string): void {
  try {
    parseSchedule(text)
  } catch (thrown) {
    throw invalid(about(mount, messageOf(thrown)), thrown)
  }
}

/** The backups that the labels of the spec's volumes ask for can be made. */
export const checkBackupLabels: FormCheck = forEach(
  ({ task }) => task.container?.mounts.filter(({ volume }) => asksForBackups(volume?.labels)),
  (mount, spec) => {
    const labels = mount.volume?.labels ?? {}
    if (!hasOwnRepository(labels)) return checkSchedule(mount, labels[BackupLabel.schedule] ?? '')
    parseBackupLabels(mount.source, labels, 'service')
    const refuse = (reason: string): Error => invalid(about(mount, reason))
    const volume = volumeOfMount({ id: 'new' as ServiceId, spec }, mount, 1)
    const slots = slotCountOf(atLargestScale(spec))
    if (!volume) throw refuse('only a local volume whose name stays the same from task to task can have backups')
    if (slots === undefined)
      throw refuse('a global service has one on each node: label each with "skep volume create" on its node instead')
    if (slots > 1 && !volume.isPerSlot)
      throw refuse(
        `${slots} replicas have no single volume to back up: use one replica, or put {{.Task.Slot}} into its name`,
      )
  },
)

/** The secrets of those backups have credentials for their repositories. No service gets the secret of the swarm's place. */
export const checkBackupSecrets: Check = listing(function* (spec, { tx, id }) {
  const named = [
    ...(spec.task.container?.secrets ?? []).flatMap((reference) => tx.get('secret', reference.id)?.spec.name ?? []),
    ...httpRoutesOf(spec.labels).flatMap(secretsOf),
    ...scheduledMountsOf(tx, { id, spec }).map(({ settings }) => settings.credentialsFrom),
  ]
  if (named.some((name) => isPlaceSecret(tx, name)))
    yield `the secret ${placeSecretName} opens all backups of the swarm, so no service can use it: create another one`
  for (const { mount, settings } of scheduledMountsOf(tx, { id, spec })) {
    try {
      findBackupSecret(tx, settings)
    } catch (thrown) {
      yield about(mount, messageOf(thrown))
    }
  }
})
