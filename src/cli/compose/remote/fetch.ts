import { homedir } from 'node:os'
import { join } from 'node:path'
import type { Context } from '../../context.js'

const artifactPrefix = 'oci://'

/** Whether a path is the address of a git repository. */
function isRepository(path: string): boolean {
  return /^(https?:\/\/[^#]+\.git(#.*)?$|(git|ssh):\/\/|git@|github\.com\/)/.test(path)
}

/** Whether a Compose file is in a registry or a git repository. */
export function isRemote(path: string): boolean {
  return path.startsWith(artifactPrefix) || isRepository(path)
}

/** Fetches remote Compose files, each once. Other paths have no local copy. */
export function remoteFiles(context: Context): (path: string) => Promise<string | undefined> {
  const { environment } = context
  const cache = join(
    environment['XDG_CACHE_HOME'] ?? join(environment['HOME'] ?? homedir(), '.cache'),
    'skep',
    'compose',
  )
  const known = new Map<string, Promise<string>>()
  return async (path) => {
    if (!isRemote(path)) return undefined
    const fetchResource = async (): Promise<string> =>
      path.startsWith(artifactPrefix)
        ? (await import('./artifact.js')).pullArtifact(context, path.slice(artifactPrefix.length), cache)
        : (await import('./git.js')).fetchRepository(context, path, cache)
    const found = known.get(path) ?? fetchResource()
    known.set(path, found)
    return found
  }
}
