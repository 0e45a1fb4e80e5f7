/** `skep compose cp` for a stack. */
import { posix } from 'node:path'
import { conflict, invalid } from '#base/errors.js'
import type { Mount } from '#model/engine-api/container.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { fromContainer, toContainer } from '../../commands/container/cp.js'
import { withPreparedTask } from '../../commands/service/one-off.js'
import type { Context } from '../../context.js'
import type { ProjectContainer } from '../observed.js'
import { isDryRun } from '../root-flags.js'
import { serviceOf, type DeployedStack } from './deployed.js'
import { listStackContainers } from './tasks.js'

export interface StackCopy {
  key: string
  /** The path in the service. */
  path: string
  /** The path on this machine, or `-`. */
  local: string
  isUpload: boolean
  index: number | undefined
  archive: boolean
  followLink: boolean
}

/** Each replica gets the files. Without `archive`, a file keeps the owner of the one that it replaces. */
export async function copyOnStack(context: Context, stack: DeployedStack, copy: StackCopy): Promise<void> {
  const { key, path, local, isUpload, index, archive, followLink } = copy
  if (local === '') throw invalid(`${isUpload ? 'source' : 'destination'} can not be empty`)
  const service = serviceOf(stack, key)
  const all = (await listStackContainers(context, stack, [key])).filter(({ number }) => !index || number === index)
  if (index && all.length === 0) throw conflict(`service "${key}" is not running container #${index}`)
  const choice = { archive, followLink, keepOwners: !archive, quiet: true }
  const transfer = (id: string): Promise<void> =>
    isUpload ? toContainer(context, local, id, path, choice) : fromContainer(context, id, path, local, choice)
  const chosen = chooseContainers(stack, service, all, copy)
  if (isUpload && local === '-' && chosen.length > 1)
    throw invalid(`standard input can go to only one replica of ${key}: choose it with --index`)
  if (isDryRun(context)) return
  if (chosen.length === 0) return withPreparedTask(context, service.ID ?? '', transfer)
  for (const { id } of isUpload ? chosen : chosen.slice(0, 1)) await transfer(id)
}

/**
 * Empty if a new task has to be prepared. A volume is reached that way while nothing runs, because it may have moved since the
 * last task. The other files are in that task's container, from which the next one takes them.
 */
function chooseContainers(
  stack: DeployedStack,
  service: SwarmService,
  all: readonly ProjectContainer[],
  { key, path, isUpload, index }: StackCopy,
): ProjectContainer[] {
  const running = all.filter(({ summary }) => summary.State === 'running')
  if (running.length > 0) return running
  const mount = findMount(service, path)
  if (mount) {
    const { Mode: mode } = service.Spec ?? {}
    const isSeveral = mode?.Global !== undefined || (mode?.Replicated?.Replicas ?? 1) > 1
    const isOwn = mode?.Global !== undefined || mount.Source?.includes('{{')
    if (isSeveral && isOwn && (isUpload || index))
      throw conflict(`each replica of ${key} has its own ${mount.Target}. First run "${stack.compose} start ${key}".`)
    return []
  }
  const ended = all.filter(({ summary }) => summary.State === 'exited')
  if (isUpload && (ended.length === 0 || !stack.json.Defaults))
    throw conflict(
      `service "${key}" is not running, and ${path} is in none of its volumes, so the files would not be kept`,
    )
  return ended
}

/** The innermost mount that has the path, if its files outlast a task. */
function findMount({ Spec }: SwarmService, path: string): Mount | undefined {
  const clean = (text: string): string => posix.resolve('/', text).replace(/\/?$/, '/')
  const [mount] = (Spec?.TaskTemplate?.ContainerSpec?.Mounts ?? [])
    .filter(({ Target = '' }) => clean(path).startsWith(clean(Target)))
    .sort((a, b) => (b.Target?.length ?? 0) - (a.Target?.length ?? 0))
  return mount?.Source ? mount : undefined
}
