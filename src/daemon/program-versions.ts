import { fileStamp, findProgram } from '#engine/runtime/programs.js'
import { hostVersions, isOlder, parseVersion, type VersionName } from '#model/hosts/host-versions.js'
import { exec } from '#sys/exec.js'

const answerTimeoutMs = 10_000

/** The last answers, by the search path and the name. A node checks its programs every few seconds. */
const known = new Map<string, { path: string; stamp: string; version: string | undefined }>()

/** The version of an installed program. Undefined if it does not tell. A program is asked again only after it has changed. */
export async function readProgramVersion(
  name: VersionName,
  environment: NodeJS.ProcessEnv,
): Promise<string | undefined> {
  const key = `${environment['PATH']}\n${name}`
  const last = known.get(key)
  // A newer program may be installed beside an old one, so only the search for a good one is saved.
  if (last && !isOlder(last.version ?? '', hostVersions[name].min) && last.stamp === fileStamp(last.path))
    return last.version
  const [program, ...args] = hostVersions[name].command?.split(' ') ?? []
  const path = program && (await findProgram(program, environment))
  if (!path) return undefined
  const stamp = fileStamp(path)
  if (last?.path === path && last.stamp === stamp) return last.version
  const answer = await exec(path, args, { signal: AbortSignal.timeout(answerTimeoutMs) }).catch(() => undefined)
  const version = answer?.code === 0 ? parseVersion(answer.stdout) : undefined
  known.set(key, { path, stamp, version })
  return version
}
