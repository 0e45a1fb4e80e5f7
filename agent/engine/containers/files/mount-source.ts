import { dirname, normalize } from 'node:path'
import type { EngineContext } from '../context.js'
import { userFilesHere, type UserFiles } from './user-files.js'

/** Looks up the source of a mount. Secrets and configs are in the daemon's own tmpfs, which cannot hang, so they need no process. */
export function findMountSource(
  { paths, files }: Pick<EngineContext, 'paths' | 'files'>,
  source: string,
): ReturnType<UserFiles['find']> {
  const isTaskFile = normalize(source) === source && dirname(dirname(source)) === paths.taskFilesDir
  return (isTaskFile ? userFilesHere : files).find(source)
}
