import { invalid } from '#base/errors.js'
import type { SourceChange } from '#model/stacks/source-requests.js'
import type { SourceSettings } from '#model/stacks/stack-source.js'
import { changeRepository } from './repository.js'

/** Measured as JSON. Each new commit writes the record again. */
const settingsCharsMax = 100_000
const nameLengthMax = 255

/** The settings after a change. Throws `invalid` and `forbidden`. */
export function changeSettings(
  old: SourceSettings | undefined,
  change: SourceChange,
  isAdmin: boolean,
  keptVariables: Record<string, string> = {},
): SourceSettings {
  const { branch = old?.branch ?? '', directory = old?.directory ?? '' } = change
  // git-check-ref-format(1)
  if (branch.length > nameLengthMax || /^[-/]|[\p{Cc} ~^:?*[\\]|\.\.|@\{|\/\/|[/.]$/u.test(branch))
    throw invalid(`invalid branch ${quote(branch)}: give its name as "git branch" lists it`)
  if (directory.split('/').includes('..') || !isRelative(directory))
    throw invalid(`invalid directory ${quote(directory)}: give a path from the top of the repository`)
  const wrongFile = change.files.find((file) => ['', '-'].includes(file) || !isRelative(file))
  if (wrongFile !== undefined)
    throw invalid(`invalid Compose file ${quote(wrongFile)}: give a path from the stack's directory in the repository`)
  const settings = {
    repository: changeRepository(old?.repository, change, isAdmin),
    branch,
    directory,
    files: change.files.length > 0 ? change.files : (old?.files ?? []),
    variables: changeVariables(old?.variables ?? keptVariables, change),
  }
  if (JSON.stringify(settings).length > settingsCharsMax)
    throw invalid(`the variables and certificates of a stack may have ${settingsCharsMax} characters: use secrets`)
  return settings
}

function changeVariables(old: Record<string, string>, change: SourceChange): Record<string, string> {
  const variables = new Map(Object.entries(old))
  for (const name of change.removedVariables)
    if (!variables.delete(name)) throw invalid(`stack ${change.stack} has no variable ${quote(name)}`)
  for (const [name, value] of Object.entries(change.variables)) {
    // The name is not repeated: by a slip of the shell, it may be a value.
    if (!/^[a-z_][\w.-]*$/i.test(name) || name === '__proto__')
      throw invalid('the name of a variable may have letters, digits, "_", "." and "-", and no digit at its start')
    variables.set(name, value)
  }
  return Object.fromEntries(variables)
}

const isRelative = (path: string): boolean => path.length <= nameLengthMax && !/^\/|\p{Cc}/u.test(path)
const quote = (text: string): string => JSON.stringify(text.slice(0, nameLengthMax))
