import { warnOnce } from '#compose/dotenv.js'
import type { Project } from '#compose/project.js'
import { withServiceFiles } from '#compose/service-files.js'
import type { PreStart, Service } from '#compose/specification.js'
import type { Context } from '../context.js'
import { ExitError } from '../errors.js'
import { containerRequest } from './container-request.js'
import { copyData } from './files.js'
import { lastLines } from './hooks.js'
import { imageName, labelOf, serviceLabels } from './names.js'

export interface PreStartOptions {
  /** No container of the service runs yet. Without it, only hooks for each replica are run. */
  isFirst: boolean
  /** The containers that will be started. */
  containers: readonly string[]
  containerOf: (service: string) => string
}

/** Runs the hooks of `pre_start` in containers of their own, one after the other. Throws if one fails. */
export async function runPreStart(
  context: Context,
  project: Project,
  name: string,
  service: Service,
  { isFirst, containers, containerOf }: PreStartOptions,
): Promise<void> {
  for (const [index, hook] of (service.pre_start ?? []).entries())
    for (const container of hook.per_replica === true ? containers : isFirst ? containers.slice(0, 1) : [])
      await runOne(context, project, { name, service, hook, index, container }, containerOf)
}

interface Hook {
  name: string
  service: Service
  hook: PreStart
  index: number
  /** The container of the service: the hook has its volumes. */
  container: string
}

async function runOne(
  { api, stderr }: Context,
  project: Project,
  { name, service, hook, index, container }: Hook,
  containerOf: (service: string) => string,
): Promise<void> {
  const { per_replica: _, ...given } = hook
  const warn = warnOnce((sentence) => stderr.write(`WARNING: ${sentence}\n`))
  const settings = withServiceFiles(name, given, project.environment, undefined, warn)
  const own: Service = { ...settings, image: settings.image ?? imageName(project, name, service), restart: 'no' }
  const wanted = containerRequest({
    project,
    name,
    service: own,
    number: 0,
    inherited: [],
    useAliases: false,
    containerOf,
    labels: { ...serviceLabels(project, name, own), [labelOf.hook]: 'pre_start' },
  })
  const { VolumesFrom: others = [] } = wanted.HostConfig ?? {}
  const request = { ...wanted, HostConfig: { ...wanted.HostConfig, VolumesFrom: [...(others ?? []), container] } }
  const { Id: id = '' } = await api.containers.create(request)
  try {
    await copyData(api, id, own, project)
    const { exit } = await api.containers.wait(id, 'next-exit')
    await api.containers.start(id)
    const { StatusCode: code = 0 } = await exit
    let output = ''
    for await (const { data } of await api.containers.logs(id, own.tty ?? false, { stdout: true, stderr: true })) {
      stderr.write(data)
      output = (output + data.toString('utf8')).slice(-2048)
    }
    if (code !== 0)
      throw new ExitError(
        1,
        `service ${JSON.stringify(name)} pre_start[${index}] exited with code ${code}${output && `: ${lastLines(output)}`}`,
      )
  } finally {
    await api.containers.remove(id, { force: true, volumes: true })
  }
}
