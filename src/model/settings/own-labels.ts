import type { DeclaredLabel } from './setting.js'
import { sharedNetworkLabel } from '../containers/shared-namespaces.js'
import { volumesFromLabel } from '../data/default-volumes.js'
import {
  changedLaterLabel,
  keptAsideLabel,
  keptUntilLabel,
  momentLabel,
  momentStackLabel,
  supersededLabel,
} from '../data/kept-volume.js'
import { backedUpWithLabel, backupSeriesLabel } from '../data/volume-backup.js'
import { chosenPortsLabel, dockerNodeIdLabel, holderLabel, ignoreKeysLabel } from '../hosts/migration.js'
import { dockerIdLabel } from '../hosts/moved-containers.js'
import { lostContentLabel } from '../data/volume-loss.js'
import {
  oneOffDetachedLabel,
  oneOffOptionsSince,
  oneOffServiceLabel,
  oneOffSharesLabel,
  oneOffsSince,
} from '../jobs/one-off.js'
import { wentBackLabel } from '../data/volume-stamp.js'
import { pulledImageLabel } from '../images/pulled-image.js'
import { rebootLabel } from '../hosts/reboot.js'
import type { Service } from '../service.js'
import { awaitedLabel } from '../services/sleep.js'
import { projectPathsLabel, replacedPathLabel } from '../stacks/project-paths.js'
import { sealedPortsLabel, sealedRoutesLabel } from '../stacks/sealed-sites.js'
import { buildInputsLabel } from '../stacks/stack-source.js'
import { inheritedPathLabel } from '../stacks/takeover.js'

/** The labels of the job that runs a service's `pre_start`. */
export const PreStartLabel = {
  owner: 'skep.pre-start.service',
  version: 'skep.pre-start.version',
  hook: 'skep.pre-start.hook',
} as const

/** On a migration that a deployment or rollback has removed from its stack. The service goes when its run has ended. */
export const removedMigrationLabel = 'skep.removed-migration'

/** On the container of a replica that keeps its host name, with that name. */
export const hostnameLabel = 'skep.task.hostname'

/** The id of the service whose `pre_start` a job runs. Undefined for other services. */
export function preStartOwnerOf({ spec }: Pick<Service, 'spec'>): string | undefined {
  return spec.labels[PreStartLabel.owner]
}

const own = (label: string, on: DeclaredLabel['on'], since: string, help: string): DeclaredLabel => ({
  label,
  on,
  since,
  help,
})

/** The labels that skep sets itself. */
export const ownLabels: readonly DeclaredLabel[] = [
  own(PreStartLabel.owner, 'service', '0.1.0', 'the ID of the service whose `pre_start` this job runs'),
  own(PreStartLabel.version, 'service', '0.1.0', 'the version of the service whose `pre_start` this job runs'),
  own(PreStartLabel.hook, 'service', '0.1.0', 'the entry of `pre_start` that this job runs'),
  own(
    removedMigrationLabel,
    'service',
    '0.5.0',
    'this [migration](services.md#migrations) is removed when it has ended',
  ),
  own(
    oneOffServiceLabel,
    'service',
    oneOffsSince,
    'the ID of the service whose [one-off command](services.md#one-off-commands) this job runs',
  ),
  own(oneOffSharesLabel, 'service', oneOffsSince, 'the task of a one-off command was run with `--share-volumes`'),
  own(oneOffDetachedLabel, 'service', oneOffOptionsSince, 'a one-off command was run with `--detach`'),
  own(chosenPortsLabel, 'service', '0.3.0', 'the ports that Docker chose before a [migration](migration.md)'),
  own(
    ignoreKeysLabel,
    'service',
    '0.3.0',
    'deployments skip the [keys that Docker ignores](migration.md#keys-that-docker-ignores)',
  ),
  own(buildInputsLabel, 'service', '0.4.0', 'a digest of what its image was built from, in a stack that follows git'),
  own(projectPathsLabel, 'service', '0.5.0', "which of its mounts stand for the project's paths"),
  own(pulledImageLabel, 'service', '0.6.0', 'the image that `compose pull` has found for the next deployment'),
  own(sharedNetworkLabel, 'service', '0.6.0', 'other services join its network'),
  own(volumesFromLabel, 'service', '0.6.0', 'the services in its `volumes_from`'),
  own(sealedRoutesLabel, 'service', '0.6.0', 'the routes under which the tasks of a sealed copy are asked for pages'),
  own(sealedPortsLabel, 'service', '0.6.0', 'the published ports at which the tasks of a sealed copy are asked'),
  own(dockerIdLabel, 'container', '0.4.0', 'its ID in Docker before a [migration](migration.md)'),
  own(
    holderLabel,
    'container',
    '0.4.0',
    'keeps an anonymous volume of this service during a [migration](migration.md)',
  ),
  own(awaitedLabel, 'container', '0.2.0', 'marks a task that requests may be waiting for'),
  own(hostnameLabel, 'container', '0.6.0', 'the host name that its replica keeps from task to task'),
  own(backedUpWithLabel, 'volume', '0.2.0', 'the other volumes in its last backup'),
  own(backupSeriesLabel, 'volume', '0.2.0', 'distinguishes its backups from those of other volumes with the same name'),
  own(
    lostContentLabel,
    'volume',
    '0.3.0',
    'sizes and times of a [loss](volumes.md#lost-data) that nobody has confirmed',
  ),
  own(
    wentBackLabel,
    'volume',
    '0.4.0',
    'the time whose [writes it lacks](volumes.md#lost-data), until you confirm that',
  ),
  own(inheritedPathLabel, 'volume', '0.4.0', 'where a stack mounts this anonymous volume of its former project'),
  own(replacedPathLabel, 'volume', '0.5.0', 'the path whose place it takes'),
  own(keptAsideLabel, 'volume', '0.2.0', "an [old copy](volumes.md#old-copies)'s original name"),
  own(keptUntilLabel, 'volume', '0.2.0', 'when an old copy is deleted'),
  own(supersededLabel, 'volume', '0.2.0', 'time of the standby copy that replaced an old copy'),
  own(changedLaterLabel, 'volume', '0.2.0', 'whether an old copy may have writes that a failover has dropped'),
  own(momentLabel, 'volume', '0.6.0', 'the ID under which `skep restore` lists that old copy'),
  own(momentStackLabel, 'volume', '0.6.0', 'the stack of that moment'),
  own(rebootLabel, 'node', '0.3.0', 'the state of its reboot'),
  own(dockerNodeIdLabel, 'node', '0.3.0', "its ID in Docker's swarm"),
]

export function preStartJobName(service: { spec: { name: string } }): string {
  return `${service.spec.name}_pre-start`
}
