import type { BackupContentsBackend } from '#api/backups/contents.js'
import { must } from '#base/assert.js'
import { withTimeout, type Clock } from '#base/clock.js'
import { notFound, unavailable } from '#base/errors.js'
import { listSnapshotsBeforeLosses } from '#manager/stack-copies/rules/held-backups.js'
import { findBackupPlace } from '#manager/stack-copies/rules/place.js'
import type { Manager } from '#manager/manager.js'
import { checkMayReadSavedMount } from '#manager/specs/access/saved-data.js'
import { isDrillCopy } from '#manager/stacks/rules/seal.js'
import type { ReadTx } from '#manager/store/store.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { SwarmNode } from '#node/swarm-node.js'

const catchUpMaxMs = 10_000

export function backupContentsBackend(
  swarm: Pick<SwarmNode, 'membership' | 'control'>,
  clock: Clock,
): BackupContentsBackend {
  const requireManager = (): Manager => {
    // This throws the reason if the node is no manager.
    swarm.control()
    return must(swarm.membership?.manager, 'a node with the control API has a manager')
  }
  const view = (): ReadTx => requireManager().store.view()
  return {
    async findPlace() {
      const late = (): Error => unavailable('this manager does not hear from the leader')
      if (!findBackupPlace(view())) await withTimeout(clock, catchUpMaxMs, requireManager().raft.confirmRead(), late)
      const place = findBackupPlace(view())
      if (place) return place
      throw notFound(
        'this swarm has no place for backups. See "skep backup setup --help", or read another swarm\'s backups with --recovery-file',
      )
    },
    listStacks() {
      const tx = view()
      const stacks = new Set(tx.list('service').flatMap(({ spec }) => spec.labels[stackLabel] || []))
      return [...stacks].filter((stack) => !isDrillCopy(tx, stack))
    },
    listSnapshotsBeforeLosses: () => listSnapshotsBeforeLosses(view()),
    checkMayRead: (...use) => checkMayReadSavedMount(view(), ...use),
  }
}
