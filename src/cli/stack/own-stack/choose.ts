/** Decides which of a swarm's stacks is a project's. Where that would be a guess, it says how to name one. */
import { conflict } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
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

export type KnownStack = Pick<StackJson, 'Name' | 'Services' | 'Origin' | 'Source'>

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
  // Such files are a second project in the directory, such as `monitoring.yml`.
  if (namedFiles.length > 0 && (!namesake || !sharesService(project, namesake))) return undefined
  const doubt = namesake && explainDoubt(project, namesake)
  if (source === 'dotenv' && namesake && doubt === undefined) return namesake
  const own = stacks.filter((stack) =>
    stack === namesake
      ? doubt === undefined
      : stack.Origin && isSameProject(stack.Origin, origin) && sharesService(project, stack),
  )
  const [first, second] = own
  if (first && second)
    throw conflict(
      `This project runs as the stacks ${listSome(
        own.map(({ Name }) => Name),
        10,
      )}. Name the one that you mean ${naming('NAME')}.`,
    )
  if (first && source === 'dotenv')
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

/** Why the stack of the project's name may not be its own. A directory such as `app` has its name by chance. */
function explainDoubt(project: ProjectFacts, stack: KnownStack): string | undefined {
  const { source, origin, keys } = project
  const { Origin: before, Source: followed } = stack
  if (!sharesService(project, stack)) return "has none of this file's services"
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
