import { policyOf } from '#model/backups/restore-kind.js'
import type { StackRestore } from '#model/backups/stack-restore.js'
import { waitForMigration } from '../../../orchestrator/rules/migrations.js'
import type { Activity } from './activities.js'

/** Continues "waiting for". */
export const nameActivity = (activity: Activity): string => describe(activity).name

/** Says what is going on. It has no full stop at its end. */
export const describeActivity = (activity: Activity): string => describe(activity).state

/** Says what is going on, and what the user can do. It has no full stop at its end. */
export function explainActivity(activity: Activity): string {
  const { state, remedy } = describe(activity)
  return `${state}. ${remedy}`
}

interface Words {
  name: string
  state: string
  remedy: string
}

function describe(activity: Activity): Words {
  const { stack } = activity
  const remedy = 'Wait until that has ended'
  switch (activity.kind) {
    case 'download':
    case 'swap':
    case 'stuck-swap':
    case 'head-start':
      return describeRestore(activity.restore, activity.kind === 'stuck-swap')
    case 'half-restored': {
      const { name } = policyOf(activity.restore)
      const state = `the ${name} of stack ${stack} has broken off, so its nodes may have data of different moments`
      return { name: `the ${name} of the stack`, state, remedy: `First ${activity.repair}` }
    }
    case 'awaited-backup':
      return {
        name: 'the recovery of the stack',
        state: `the recovery of the swarm is about to replace stack ${stack} with its backup`,
        remedy: `Wait until that has ended. "skep status ${stack}" says what it waits for`,
      }
    case 'recovery':
      return {
        name: 'the recovery of the stack',
        state: `the data of stack ${stack} has yet to be restored`,
        remedy: `"skep status ${stack}" says what that waits for`,
      }
    case 'move': {
      const { volumes, directory, sourceName, targetName } = activity.move
      const data = directory ?? volumes.join(', ')
      const way = directory === undefined ? `from ${sourceName} to ${targetName}` : `into the volume ${volumes[0]}`
      return {
        name: `the move of ${data}`,
        state: `${data} is being moved ${way}`,
        remedy: `Wait until "skep volume moves" shows that it has arrived, or run "skep volume move --cancel ${volumes[0]}"`,
      }
    }
    case 'migration': {
      const name = `the migration ${activity.service.spec.name}`
      return { name, state: `${name} still runs`, remedy: `Wait for it. ${waitForMigration(activity.service).remedy}` }
    }
    case 'deployment':
    case 'image-deployment':
    case 'canary':
    case 'scaling':
      return {
        name: `the deployment of revision ${activity.revision}`,
        state: `stack ${stack} is being deployed`,
        remedy: `Wait until "skep stack history ${stack}" shows the outcome`,
      }
    case 'snapshot':
      return { name: 'the snapshot of the stack', state: `a snapshot of stack ${stack} is being taken`, remedy }
    case 'fork':
      return {
        name: 'the fork of the stack',
        state: `a snapshot of stack ${stack} is being taken for a fork, or on request`,
        remedy,
      }
    case 'build':
      return { name: 'the build of a commit', state: `a new commit of stack ${stack} is being built`, remedy }
    case 'backup':
      return { name: 'the backup of the stack', state: `stack ${stack} is being backed up`, remedy }
    case 'test':
      return { name: 'the test of a backup', state: `a backup of stack ${stack} is being tested`, remedy }
    case 'stop': {
      const { name } = activity.service.spec
      return {
        name: `the start of ${name}`,
        state: `${name} is stopped`,
        remedy: `Run "skep compose start" in its project's directory`,
      }
    }
  }
}

function describeRestore(restore: StackRestore, isStuck: boolean): Words {
  const { stack } = restore
  const { name: what, source } = policyOf(restore)
  const name = `the ${what} of the stack`
  const state = `stack ${stack} is being restored from a ${source}`
  const remedy = `Wait until that ${what} has ended`
  if (isStuck) return { name, state, remedy: `${remedy}. It is stuck, and "skep status ${stack}" says why` }
  const orWatch = source === 'backup' ? ", or run the restore's command again to see how far it is" : ''
  return { name, state, remedy: remedy + orWatch }
}
