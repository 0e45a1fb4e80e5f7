/** Finds out whether a project is deployed as a stack, so that the verbs of `skep compose` act on that. */
import { conflict, kindOf, messageOf, notFound, unavailable } from '#base/errors.js'
import { joinWords } from '#base/words.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import { shortName, stackLabel } from '#model/stacks/stack.js'
import type { Context } from '../../context.js'
import { checkRights } from '../../rights.js'
import { listStackServices, ofStack } from '../../stack/names.js'
import { findLocalProject, type LocalProject } from '../../stack/own-stack/local-project.js'
import { escapeInLines } from '../../terminal-text.js'
import { containersOf } from '../observed.js'
import { rootFlags } from '../root-flags.js'

export interface DeployedStack {
  name: string
  json: StackJson
  /** By their keys in the file. If the command names its files, only the services that these have. */
  services: ReadonlyMap<string, SwarmService>
  /** Whether `services` has all of the stack's. */
  isWhole: boolean
  /** `skep compose`, with the flag that leads to this stack if it needs one. */
  compose: string
  /** The command that deploys it from the same files. */
  deploy: string
}

/**
 * Undefined if the project has containers on the daemon's host, or no stack. Throws if the stack would be a guess. If a
 * manager cannot tell, it throws too, or only warns with `mayNotKnow`.
 */
export async function findDeployedStack(
  context: Context,
  { mayNotKnow = false } = {},
): Promise<DeployedStack | undefined> {
  const project = await findLocalProject(context)
  if (await runsAsProject(context, project.name)) return undefined
  const stacks = await listStacks(context, project.name, mayNotKnow)
  const json = stacks.length > 0 ? await chooseRunning(context, project, stacks) : undefined
  // The list lacks the stacks that the user may not see.
  if (!json && project.name !== '') await checkRights(context, 'viewer', project.name)
  const stack = json && (await describeStack(context, project, json))
  return stack?.services.size ? stack : undefined
}

async function chooseRunning(
  context: Context,
  project: LocalProject,
  stacks: StackJson[],
): Promise<StackJson | undefined> {
  const { findOwnStack, hasServices } = await import('../../stack/own-stack/resolve.js')
  return findOwnStack(context, project, stacks.filter(hasServices), (stack) => `with "skep compose -p ${stack}"`)
}

/** The containers of `compose run` do not count, because they outlive `down`. */
async function runsAsProject(context: Context, name: string): Promise<boolean> {
  if (name === '') return false
  const containers = await containersOf(context.api, name).catch(noneIfRefused)
  if (containers.length > 0 && (await hasLocalTasks(context, name)))
    context.stderr.write(
      `WARNING: ${name} also runs as a stack. While the project has containers, such as ${containers[0]?.name}, "skep compose" acts only on those. Give the project another name with -p.\n`,
    )
  return containers.length > 0
}

/** Any node can tell this, even without a leader. */
async function hasLocalTasks({ api }: Context, name: string): Promise<boolean> {
  if (name === '') return false
  const running = await api.containers.list({ filters: ofStack(name) }).catch(noneIfRefused)
  return running.some(({ Labels }) => Labels?.[stackLabel] === name)
}

/** Empty for Docker's engine, and for a host that is no manager. */
async function listStacks(context: Context, name: string, mayNotKnow: boolean): Promise<StackJson[]> {
  try {
    return await context.api.stacks.list().catch(noneIfRefused)
  } catch (thrown) {
    const { Swarm: swarm } = await context.api.system.info()
    if (await hasLocalTasks(context, name))
      throw unavailable(`${name} runs as a stack, which this host cannot reach. ${messageOf(thrown)}`, thrown)
    if (swarm?.ControlAvailable !== true) return []
    const sentence = `It is not known whether this project runs as a stack. ${messageOf(thrown)}`
    if (!mayNotKnow) throw unavailable(sentence, thrown)
    context.stderr.write(`WARNING: ${escapeInLines(sentence)}\n`)
    return []
  }
}

/** Docker's engine lacks the route, or the user's role or an authorization plugin hides the answer. */
function noneIfRefused(thrown: unknown): never[] {
  if (['notFound', 'unsupported', 'forbidden'].includes(kindOf(thrown))) return []
  throw thrown
}

async function describeStack(context: Context, project: LocalProject, json: StackJson): Promise<DeployedStack> {
  const [{ Name: name }, { namedFiles }] = [json, project]
  const { file: files, 'env-file': envFiles, profile: profiles } = rootFlags(context)
  const [all, keys] = await Promise.all([
    listStackServices(context.api, name),
    namedFiles.length > 0 ? project.readKeys() : undefined,
  ])
  if (namedFiles.length > 0 && !keys)
    throw conflict(
      `The services of ${namedFiles.join(', ')} cannot be read. To see why, run the verb config with them.`,
    )
  const services = all
    .map((service) => [shortName(name, service.Spec?.Name ?? ''), service] as const)
    .filter(([key]) => keys?.includes(key) ?? true)
    .sort(([a], [b]) => (a < b ? -1 : 1))
  const flagged = (flag: string, values: readonly string[]): string[] => values.flatMap((value) => [flag, value])
  const inputs = [...flagged('-f', files), ...flagged('--env-file', envFiles), ...flagged('--profile', profiles)]
  const isPlain = project.source !== 'command' && files.length === 0
  return {
    name,
    json,
    services: new Map(services),
    isWhole: services.length === all.length,
    compose: joinWords(['skep', 'compose', ...(isPlain ? [] : ['-p', name, ...flagged('-f', files)])]),
    deploy: joinWords(['skep', 'deploy', ...inputs, name]),
  }
}

/** Throws `notFound` with Compose's text. */
export function serviceOf({ name, services }: DeployedStack, key: string): SwarmService {
  const service = services.get(key)
  if (!service) throw notFound(`no such service: ${key}. The stack ${name} has ${[...services.keys()].join(', ')}.`)
  return service
}

/** The named services with their keys, or all. */
export function chooseServices(stack: DeployedStack, keys: readonly string[]): [string, SwarmService][] {
  return keys.length === 0 ? [...stack.services] : [...new Set(keys)].map((key) => [key, serviceOf(stack, key)])
}

/** Ends a verb that has no meaning for a stack. */
export function refuseOnStack({ name }: DeployedStack, remedy: string): never {
  throw conflict(`${name} runs as a stack. ${remedy}`)
}
