import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { groupBy } from '#base/group.js'
import type { Project } from '#compose/project.js'
import { imageName, labelOf } from '../../compose/names.js'
import { containersOf, isOrphan, servicesOf, type ProjectContainer } from '../../compose/observed.js'
import { dependenciesOf, reversed, withDependencies } from '../../compose/order.js'
import { endProviders } from '../../compose/provider.js'
import { Report } from '../../compose/report.js'
import { removeUnlessInUse } from '../../compose/resources.js'
import { isOn } from '../../compose/root-flags.js'
import { removeContainers } from '../../compose/stop.js'
import { projectOrName } from '../../compose/target.js'
import { composeVerb } from '../../compose/verb.js'
import type { Context } from '../../context.js'

export const down = composeVerb({
  name: 'down',
  summary: 'Stop and remove containers, networks',
  usage: '[SERVICES]',
  maxArgs: Infinity,
  flags: {
    'remove-orphans': flag.bool('Remove containers for services not defined in the Compose file'),
    rmi: flag.string(
      'Remove images used by services. "local" remove only images that don\'t have a custom tag ("local"|"all")',
    ),
    timeout: flag.int('Specify a shutdown timeout in seconds', { short: 't' }),
    volumes: flag.bool(
      'Remove named volumes declared in the "volumes" section of the Compose file and anonymous volumes attached to containers',
      { short: 'v' },
    ),
  },
  async run({ context, args, flags, given }) {
    const { rmi } = flags
    if (rmi !== undefined && rmi !== 'local' && rmi !== 'all')
      throw invalid(`invalid value for --rmi: ${JSON.stringify(rmi)}`)
    const { name, project } = await projectOrName(context, args)
    const report = new Report(context, 'down')
    const withOrphans = given.has('remove-orphans')
      ? flags['remove-orphans']
      : isOn(context.environment, 'COMPOSE_REMOVE_ORPHANS')
    const present = await containersOf(context.api, name, { oneOff: withOrphans })
    const { services, disabled } = project ?? {
      services: servicesOf(present.filter(({ oneOff }) => !oneOff)),
      disabled: {},
    }
    const named = args.filter((service) => Object.hasOwn(services, service))
    if (args.length > 0 && named.length === 0) {
      context.stderr.write(`None of the services ${args.join(', ')} has a container in project "${name}".\n`)
      return
    }
    // A service is removed with its dependency.
    const chosen = withDependencies(reversed(dependenciesOf(services)), args.length > 0 ? named : Object.keys(services))
    const wanted = present.filter(({ service }) => chosen.has(service))
    await removeContainers(context, wanted, report, { timeout: flags.timeout, volumes: flags.volumes, project })
    // Orphans leave their anonymous volumes: the files no longer say what these are.
    const orphans = present.filter(
      (one) => withOrphans && !chosen.has(one.service) && isOrphan(one, { services, disabled }),
    )
    await removeContainers(context, orphans, report, { timeout: flags.timeout })
    await endProviders(context, project, args, 'down', report)
    const removed = await Promise.all([
      removeNetworks(context, name, report, project),
      flags.volumes ? removeVolumes(context, report, await volumesOf(context, name, project, wanted)) : 0,
    ])
    const images = rmi === undefined || !project || args.length > 0 ? [] : imagesOf(project, rmi)
    await Promise.all(
      images.map((image) => removeUnlessInUse(report, `Image ${image}`, () => context.api.images.remove(image))),
    )
    if (wanted.length + orphans.length + removed.reduce((sum, count) => sum + count, 0) === 0)
      context.stderr.write(`Warning: No resource found to remove for project ${JSON.stringify(name)}.\n`)
  },
})

/** The images of the services: all, or only those that have no name of their own. */
function imagesOf(project: Project, which: 'local' | 'all'): string[] {
  const names = Object.entries(project.services).flatMap(([service, config]) =>
    which === 'all' || (config.image === undefined && config.build) ? [imageName(project, service, config)] : [],
  )
  return [...new Set(names)]
}

/** Removes the networks of a project, if its files are known only those that they name and own. Returns their number. */
export async function removeNetworks(
  { api }: Context,
  name: string,
  report: Report,
  project?: Project,
): Promise<number> {
  const found = await api.networks.list({ label: [`${labelOf.project}=${name}`] })
  const networks = found.filter(({ Name: actual, Labels: labels = {} }) => {
    const declared = project?.networks[labels[labelOf.network] ?? '']
    return !project || (declared?.name === actual && declared?.external !== true)
  })
  await Promise.all(
    networks.map(({ Id: id = '', Name: name = '' }) =>
      removeUnlessInUse(report, `Network ${name}`, () => api.networks.remove(id)),
    ),
  )
  return networks.length
}

/** The names of the volumes that `down -v` removes: those that the files name now, except for external ones. */
async function volumesOf(
  { api, stderr }: Context,
  name: string,
  project: Project | undefined,
  containers: readonly ProjectContainer[],
): Promise<string[]> {
  if (project) {
    const declared = Object.values(project.volumes)
    const external = new Set(declared.flatMap((volume) => (volume.external === true ? volume.name : [])))
    const names = new Set(declared.map((volume) => volume.name))
    return (await api.volumes.list()).flatMap(({ Name: one = '' }) => (names.has(one) && !external.has(one) ? one : []))
  }
  // Without the files, labels tell. Of several volumes with one key, only the one that was mounted is the current one.
  const found = await api.volumes.list({ label: [`${labelOf.project}=${name}`] })
  const mounted = new Set(containers.flatMap(({ summary }) => (summary.Mounts ?? []).map((mount) => mount.Name)))
  return [...groupBy(found, ({ Labels: labels }) => labels?.[labelOf.volume] ?? '').values()].flatMap((volumes) =>
    volumes.flatMap(({ Name: one = '' }) => {
      if (volumes.length === 1 || mounted.has(one)) return one
      stderr.write(`Volume ${one} is kept: the project has it under several names. Give the Compose file with -f.\n`)
      return []
    }),
  )
}

async function removeVolumes({ api }: Context, report: Report, names: readonly string[]): Promise<number> {
  await Promise.all(names.map((name) => removeUnlessInUse(report, `Volume ${name}`, () => api.volumes.remove(name))))
  return names.length
}
