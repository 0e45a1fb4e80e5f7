/* Finds data that a user may expect in a path's volume, and that the leader's plan does not know about. */
import { kindOf } from '#base/errors.js'
import { cleanPath } from '../takeover/inherited.js'
import type { DecidedPaths } from './decide.js'
import { surveyData } from './local-data.js'
import { hasData, type ProjectPath } from './project-path.js'

/** A user whose first deployment has failed, or who has removed the stack, may have gone on with the directory here. */
export async function describeNewerData(path: ProjectPath, { data, mounted }: DecidedPaths): Promise<string[]> {
  const held = data.Volumes.find(({ Name }) => Name === path.volume?.name)
  if (!held?.CreatedAt || !hasData(path) || (mounted.has(held.Name) && !data.HasNeverWorked)) return []
  const changedMs = await surveyData(path).then(
    (found) => found.changedMs,
    (thrown: unknown) => {
      // The directory is in use, or cannot be read.
      if (kindOf(thrown) === 'invalid') return undefined
      throw thrown
    },
  )
  if (changedMs !== undefined && changedMs <= Date.parse(held.CreatedAt)) return []
  return [
    `${path.written} ${changedMs === undefined ? 'may have' : 'has'} changed here since an earlier deployment made the volume ${held.Name}, which is used without those changes. To start from the files here, first remove the stack with its volumes`,
  ]
}

/** A path may have been renamed while its service was removed. */
export function describeFormerData({ written, volume, mounts }: ProjectPath, decided: DecidedPaths): string[] {
  const { data, paths } = decided
  const exists = (name: string | undefined): boolean => data.Volumes.some(({ Name }) => Name === name)
  if (exists(volume?.name)) return []
  const past = data.PastMounts.find(
    ({ Path, Mount: { Type, Source, Target = '', ReadOnly } }) =>
      Path !== undefined &&
      !ReadOnly &&
      !paths.some((one) => one.written === Path) &&
      mounts.some(({ target }) => target === cleanPath(Target)) &&
      (Type === 'bind' || exists(Source)),
  )
  if (!past) return []
  const { Type: type, Source: source, Target: target } = past.Mount
  return [
    `${written} gets a new volume, but ${past.Service} had ${past.Path} at ${target}, whose data is in ${type === 'bind' ? '' : 'the volume '}${source}. To use that data, mount ${past.Path} again`,
  ]
}
