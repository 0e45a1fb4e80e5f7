/** Decides which of a swarm's stacks is a project's. Where that would be a guess, it says how to name one. */
import { isDeepStrictEqual } from 'node:util'
import { conflict } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import { composeFileNames, overrideNames } from '#compose/project.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import type { StackOriginJson } from '#model/stacks/stack-origin.js'
import { shortName } from '#model/stacks/stack.js'
import { isSameProject, nameRepository } from '../../commands/deploy/origin.js'
import type { LocalProject } from './local-project.js'

export interface ProjectFacts extends Pick<LocalProject, 'name' | 'source' | 'namedFiles'> {
  origin: StackOriginJson
  /** The keys of its services. Undefined if they are not known. */
  keys: readonly string[] | undefined
}

export type KnownStack = Pick<StackJson, 'Name' | 'Services' | 'Origin' | 'Source'> & {
  Inputs?: { Files: readonly string[] }
}

/** How the command would name this stack: `in the command`. */
export type Naming = (stack: string) => string

/**
 * The stack that has the project's name, or the one that was deployed from its directory. Throws `conflict` if there are
 * several, or if the name belongs to another project.
 */
export function chooseStack<T extends KnownStack>(
  project: ProjectFacts,
  stacks: readonly T[],
  naming: Naming,
): T | undefined {
  const { name, source, namedFiles, origin } = project
  const namesake = stacks.find(({ Name }) => Name === name)
  if (source === 'command') return namesake
  const doubt = namesake && explainDoubt(project, namesake)
  if (source === 'dotenv' && namesake && doubt === undefined) return namesake
  const own = stacks.filter((stack) =>
    stack === namesake
      ? doubt === undefined
      : stack.Origin &&
        isSameProject(stack.Origin, origin) &&
        sharesService(project, stack) &&
        hasFiles(project, stack),
  )
  // Other files are a second project in the directory, such as `monitoring.yml` or the tests of a script.
  const isMeant = (stack: T): boolean =>
    stack === namesake ? sharesService(project, stack) : isOfFiles(project, stack)
  if (namedFiles.length > 0 && ![...own, ...(namesake ? [namesake] : [])].some(isMeant)) return undefined
  const [first] = own
  // `skep deploy` would go to the namesake from a second clone, so the other stack is no safe choice.
  const isOfClone = namesake?.Origin && origin.Repository !== '' && namesake.Origin.Repository === origin.Repository
  const rivals = new Set([...own.map(({ Name }) => Name), ...(isOfClone && namedFiles.length === 0 ? [name] : [])])
  if (first && rivals.size > 1)
    throw conflict(
      `This project runs as the stacks ${listSome([...rivals].sort(), 10)}. Name the one that you mean ${naming('NAME')}.`,
    )
  if (first && source === 'dotenv' && namedFiles.length === 0)
    throw conflict(
      `This project runs as the stack ${first.Name}, but .env calls it ${name}. Name the one that you mean ${naming('NAME')}.`,
    )
  if (!first && doubt !== undefined)
    throw conflict(
      `The stack ${name} ${doubt}, so it may be another project's. If you mean it, name it ${naming(name)}.\nOtherwise give this project another "name" in its Compose file.`,
    )
  return first
}

const keysOf = ({ Name, Services }: KnownStack): string[] => Services.map((service) => shortName(Name, service))

function sharesService({ keys }: ProjectFacts, stack: KnownStack): boolean {
  return !keys || stack.Services.length === 0 || keysOf(stack).some((key) => keys.includes(key))
}

/** Whether the stack was deployed from all files that the command names, as far as that is known. */
function hasFiles({ namedFiles }: ProjectFacts, { Inputs: inputs }: KnownStack): boolean {
  if (!inputs) return true
  const files = inputs.Files.length > 0 ? inputs.Files : [...composeFileNames, ...overrideNames]
  return namedFiles.every((file) => files.includes(file))
}

/** Whether the stack's deployment has named exactly the same files. */
function isOfFiles({ namedFiles }: ProjectFacts, { Inputs: inputs }: KnownStack): boolean {
  return isDeepStrictEqual(namedFiles, inputs?.Files)
}

/** Why the stack of the project's name may not be its own. A directory such as `app` has its name by chance. */
function explainDoubt(project: ProjectFacts, stack: KnownStack): string | undefined {
  const { source, origin, keys } = project
  const { Origin: before, Source: followed } = stack
  // The services of the directory's own file say nothing about a stack that remembers other files.
  const hasOtherFiles = project.namedFiles.length === 0 && Boolean(stack.Inputs?.Files.length)
  if (!hasOtherFiles && !sharesService(project, stack)) return "has none of this file's services"
  if (!hasFiles(project, stack)) return `was not deployed from ${project.namedFiles.join(' and ')}`
  const repository = followed && nameRepository(followed.URL)
  if (followed && repository && origin.Repository) {
    const place = `${repository}/${followed.Directory}`.replace(/\/\.?\/?$/, '')
    if (place === origin.Repository) return undefined
    if (!before) return `follows ${place}`
  }
  if (before) {
    const isOtherRepository = before.Repository && origin.Repository && before.Repository !== origin.Repository
    const isOwn = isSameProject(before, origin) || (source !== 'directory' && !isOtherRepository)
    return isOwn ? undefined : `was last deployed from ${before.Directory} on ${before.Machine}`
  }
  // `stack deploy` records no origin.
  const foreign = keysOf(stack).filter((key) => !keys?.includes(key))
  return source === 'directory' && foreign.length > 0 ? `has ${listSome(foreign)}, unlike this file` : undefined
}
