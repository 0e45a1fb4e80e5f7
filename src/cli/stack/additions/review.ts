/* What cannot be done as a Compose file says is refused, but only if the deployment adds it: a stack that runs stays deployable. */
import { basename } from 'node:path'
import type { IgnoredKey } from '#compose/ignored-key.js'
import { limited } from '#model/settings/warnings.js'
import { refusedChanges } from '#model/stacks/change-plan.js'
import type { FileReadingJson } from '#model/stacks/file-reading.js'
import { describeUnnamedOverride, overrideKey } from '../inputs/override.js'
import type { StackFile } from '../load.js'
import { explainLostVariables } from './lost-variables.js'
import { addsNothing, type SpecPairs } from './spec-pairs.js'

/**
 * Throws `invalid` with all that the file adds and must not. Returns what the stack notes for its next deployment. `before` is
 * absent if it has no such note. Its services then keep their keys, because nobody can tell which of them are new.
 */
export function reviewAdditions(
  stack: string,
  file: StackFile,
  ignored: readonly IgnoredKey[],
  before: FileReadingJson | undefined,
  specs: SpecPairs,
): FileReadingJson {
  const added = Object.keys(file.services).filter((name) => !specs.running.has(name))
  const isTolerated = (key: string): boolean =>
    before?.ToleratedKeys.includes(key) ??
    (specs.running.size > 0 && !added.some((name) => key.startsWith(`services.${name}.`)))
  const { unaskedOverride: override, files, variables } = file
  const cwd = file.checkoutRoot === undefined ? process.cwd() : file.folder
  const reasons = [
    ...(override === undefined || (isTolerated(overrideKey) && (before || mayHaveHadOverride(file, specs)))
      ? []
      : [describeUnnamedOverride(override, '--compose-file', cwd)]),
    ...explainLostVariables(stack, variables?.blank ?? [], before?.Variables, specs),
    ...ignored
      .filter(({ key }) => !isTolerated(key))
      .map(({ key, sentence }) => file.locations.prefix({ key, message: sentence })),
  ]
  if (reasons.length > 0) throw refusedChanges(limited(reasons, 'keys have no effect'))
  const hasOverride = files.slice(1).some((path) => basename(path).includes('.override.'))
  return {
    Variables: [...(variables?.set ?? [])].sort(),
    ToleratedKeys: [...new Set([...(hasOverride ? [overrideKey] : []), ...ignored.map(({ key }) => key)])].sort(),
  }
}

/** For a stack without the note. Each followed commit has read its override file, and for others the services have to show it. */
function mayHaveHadOverride({ checkoutRoot, services }: StackFile, specs: SpecPairs): boolean {
  const isAsRunning = (name: string): boolean =>
    (['ports', 'mounts', 'variables'] as const).every((part) => addsNothing(specs, name, part))
  return checkoutRoot !== undefined || Object.keys(services).every(isAsRunning)
}
