import type { EngineApi } from '#client/engine.js'
import type { Project } from '#compose/project.js'
import type { Service } from '#compose/specification.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import { labelOf } from './names.js'

/** A container of a project. */
export interface ProjectContainer {
  id: string
  name: string
  service: string
  number: number
  /** Made by `run`. */
  oneOff: boolean
  running: boolean
  /** The `depends_on` of its service when it was created. */
  dependsOn: NonNullable<Service['depends_on']>
  summary: ContainerSummary
  /** Only a stack's task has one. It is empty until the task is scheduled. */
  node?: { id: string; name: string }
}

/** The containers of a project by service and number, the containers of `run` only if they are asked for. */
export async function containersOf(
  api: EngineApi,
  project: string,
  { services = [], oneOff = false }: { services?: readonly string[]; oneOff?: boolean } = {},
): Promise<ProjectContainer[]> {
  const found = await api.containers.list({ all: true, filters: { label: [`${labelOf.project}=${project}`] } })
  return (
    found
      // Containers of `pre_start` are nobody's.
      .filter(({ Labels: labels = {} }) => labels[labelOf.hook] === undefined)
      // A container that somebody ran from an image of the project has the image's labels, but neither of these.
      .filter(({ Labels: labels = {} }) => labelOf.configHash in labels || labels[labelOf.oneOff] === 'True')
      .map(projectContainer)
      .filter((one) => (oneOff || !one.oneOff) && (services.length === 0 || services.includes(one.service)))
      .sort((a, b) => (a.service === b.service ? a.number - b.number : a.service < b.service ? -1 : 1))
  )
}

/** A task that waits for its start counts as running, so that it is listed, but has no process yet. */
export function hasProcesses({ running, node, summary }: ProjectContainer): boolean {
  return node ? summary.State === 'running' : running
}

/** The services as the labels of their containers describe them, for a project whose files are not known. */
export function servicesOf(containers: readonly ProjectContainer[]): Record<string, Service> {
  return Object.fromEntries(containers.map(({ service, dependsOn }) => [service, { depends_on: dependsOn }]))
}

/** Whether a container is of a service that the files no longer have, or is one of `run` that has ended. */
export function isOrphan(
  { oneOff, service, summary: { State: state } }: ProjectContainer,
  { services, disabled }: Pick<Project, 'services' | 'disabled'>,
): boolean {
  if (oneOff) return state === 'exited' || state === 'dead'
  return !Object.hasOwn(services, service) && !Object.hasOwn(disabled, service)
}

function projectContainer(summary: ContainerSummary): ProjectContainer {
  const { Id: id = '', Names: names = [], Labels: labels = {}, State: state } = summary
  return {
    id,
    name: (names[0] ?? '').replace(/^\//, ''),
    service: labels[labelOf.service] ?? '',
    number: Number(labels[labelOf.number] ?? 0),
    oneOff: labels[labelOf.oneOff] === 'True',
    running: state === 'running' || state === 'restarting' || state === 'paused',
    dependsOn: parseDependencies(labels),
    summary,
  }
}

/** Reads a label such as `db:service_healthy:true,cache:service_started:false`. */
export function parseDependencies(labels: Readonly<Record<string, string>>): NonNullable<Service['depends_on']> {
  const dependencies = (labels[labelOf.dependencies] ?? '').split(',').map((text) => text.split(':'))
  return Object.fromEntries(
    dependencies.flatMap(([name, text, restart]) => {
      const condition =
        text === 'service_healthy' || text === 'service_completed_successfully' ? text : 'service_started'
      return name ? [[name, { condition, restart: restart === 'true' }]] : []
    }),
  )
}
