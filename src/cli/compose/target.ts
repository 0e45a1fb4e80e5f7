import { notFound } from '#base/errors.js'
import { clusterOnlyKeys } from '#compose/cluster-keys.js'
import { refuseJobs } from '#compose/jobs.js'
import { loadProject, type Project, type ProjectOptions } from '#compose/project.js'
import type { Context } from '../context.js'
import { containersOf, type ProjectContainer } from './observed.js'
import type { DeployedStack } from './on-stack/deployed.js'
import { projectOptionsOf } from './project-options.js'
import { isOn, rootFlags } from './root-flags.js'

export interface ReadOptions extends Partial<ProjectOptions> {
  /** Writes a warning for each key that only means something on a cluster. */
  warnsOfClusterKeys?: boolean
}

/**
 * The project that the flags, the environment and the directory tell. Throws `invalid` with the mistakes of its files.
 */
export async function projectOf(
  context: Context,
  { warnsOfClusterKeys = false, ...options }: ReadOptions = {},
): Promise<Project> {
  const { environment, stderr } = context
  const project = await loadProject({ ...(await projectOptionsOf(context)), ...options })
  if (warnsOfClusterKeys) for (const sentence of clusterOnlyKeys(project)) stderr.write(`WARNING: ${sentence}\n`)
  const isCompatible = rootFlags(context).compatibility || isOn(environment, 'COMPOSE_COMPATIBILITY')
  return isCompatible ? { ...project, separator: '_' } : project
}

/** A project's name. Its files are read only if no name is given. */
export async function projectName(context: Context): Promise<string> {
  const given = rootFlags(context)['project-name'] ?? context.environment['COMPOSE_PROJECT_NAME']
  return given || (await projectOf(context, { resolveFiles: false })).name
}

/**
 * A project's name with its files, if they are given or no name is. Files that cannot be read do not matter if the
 * environment has a name. With `services`, the project has only these and their dependencies.
 */
export async function projectOrName(
  context: Context,
  services: readonly string[] = [],
): Promise<{ name: string; project?: Project }> {
  const { file: files, 'project-name': given } = rootFlags(context)
  if (given !== undefined && given !== '' && files.length === 0) return { name: given }
  try {
    const project = await projectOf(context, { resolveFiles: false, services })
    return { name: project.name, project }
  } catch (thrown) {
    const name = context.environment['COMPOSE_PROJECT_NAME']
    if (!name) throw thrown
    return { name }
  }
}

export interface TargetOptions {
  /** Includes the containers of `run`. */
  oneOff?: boolean
  /** Without named services, also containers that the files do not declare. */
  undeclared?: boolean
  /**
   * The project has only the named services and their dependencies, whose profiles are then active. Without the files,
   * a name that no container has is no error.
   */
  selects?: boolean
  /** The containers are the tasks of this stack. */
  stack?: DeployedStack | undefined
}

export interface Targets {
  name: string
  project?: Project
  containers: ProjectContainer[]
}

/** The containers of the named services, or of all. Throws for a service that neither the files nor a container has. */
export async function targets(
  context: Context,
  services: readonly string[],
  { oneOff = false, undeclared = false, selects = false, stack }: TargetOptions = {},
): Promise<Targets> {
  if (stack) {
    const { listStackContainers } = await import('./on-stack/tasks.js')
    return { name: stack.name, containers: await listStackContainers(context, stack, services) }
  }
  const found = await projectOrName(context, selects ? services : [])
  const { project } = found
  const all = await containersOf(context.api, found.name, { oneOff })
  if (project) refuseJobs(project, services)
  const known = project ? { ...project.services, ...project.disabled } : {}
  for (const service of services)
    if (
      !Object.hasOwn(known, service) &&
      !selects &&
      (project !== undefined || !all.some((one) => one.service === service))
    )
      throw notFound(`no such service: ${service}`)
  const wanted = services.length > 0 ? services : project && !undeclared ? Object.keys(project.services) : undefined
  return { ...found, containers: all.filter(({ service }) => wanted?.includes(service) ?? true) }
}
