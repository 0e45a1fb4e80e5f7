/**
 * A deployment that may end at its plan builds under other tags, because later commands roll out whatever an image's name
 * means. The builds get their names once the plan is approved.
 */
import { readFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import { kindOf } from '#base/errors.js'
import type { Build } from '#compose/specification.js'
import { splitReference } from '#model/images/image-reference.js'
import { isSameImageName } from '#model/images/pinned-image.js'
import { plannedNameOf } from '#model/images/planned-build.js'
import { buildOrder, type BuildProject } from '../compose/build-order.js'
import { buildService } from '../compose/build-service.js'
import { imageName } from '../compose/names.js'
import type { Context } from '../context.js'
import type { StackFile } from './load.js'

export interface PlannedBuild {
  image: string
  /** The further names in `build.tags`. */
  tags: readonly string[]
}

/** Builds as `buildImages` does, but moves no tag. A build that names an earlier one's image gets the planned one. */
export async function buildForPlan(context: Context, project: BuildProject, quiet: boolean): Promise<PlannedBuild[]> {
  const services = { ...project.services }
  const builds: PlannedBuild[] = []
  for (const key of buildOrder(project, Object.keys(services))) {
    const service = services[key] ?? project.disabled[key]
    if (!service?.build) continue
    const { tags = [], additional_contexts: contexts = {}, ...build } = service.build
    const image = imageName(project, key, service)
    const earlier = builds.flatMap((one) =>
      [one.image, ...one.tags].map((name) => [name, `docker-image://${plannedNameOf(one.image)}`] as const),
    )
    // A named context would replace a stage of that name too.
    const stages = await listStages(service.build)
    const bases = earlier.filter(([name]) => !stages.some((stage) => isSameImageName(stage, name)))
    const replaced = Object.entries(contexts).map(([name, value]) => {
      const named = /^docker-image:\/\/(.+)$/.exec(value)?.[1] ?? ''
      return [name, earlier.find(([other]) => isSameImageName(other, named))?.[1] ?? value] as const
    })
    services[key] = {
      ...service,
      image: plannedNameOf(image),
      build: { ...build, additional_contexts: Object.fromEntries([...bases, ...replaced]) },
    }
    await buildService(context, { ...project, services }, key, { quiet, more: ['--for-services'] })
    builds.push({ image, tags })
  }
  return builds
}

/** The names of the Dockerfile's stages. Empty for a Dockerfile that is not on this machine. */
async function listStages({
  context = '.',
  dockerfile = 'Dockerfile',
  dockerfile_inline: inline,
}: Build): Promise<string[]> {
  const text = inline ?? (await readFile(resolve(context, dockerfile), 'utf8').catch(() => ''))
  return [...text.matchAll(/^[ \t]*FROM .*\sAS[ \t]+(\S+)/gim)].map(([, name = '']) => name.toLowerCase())
}

/** The builds that an earlier `--plan --build` of this file has left. */
export async function findPlannedBuilds({ api }: Context, { services }: StackFile): Promise<PlannedBuild[]> {
  const builds: PlannedBuild[] = []
  for (const { image, build } of Object.values(services)) {
    if (!build || image === undefined) continue
    try {
      await api.images.inspect(plannedNameOf(image))
      builds.push({ image, tags: build.tags ?? [] })
    } catch (thrown) {
      if (kindOf(thrown) !== 'notFound') throw thrown
    }
  }
  return builds
}

/** Gives the builds their names. The daemon drops the planned name when a build gets that of its image. */
export async function approveBuilds({ api }: Context, builds: readonly PlannedBuild[]): Promise<void> {
  const byPlannedName = new Map(builds.map((build) => [plannedNameOf(build.image), build]))
  for (const [planned, { image, tags }] of byPlannedName)
    for (const target of [...tags.filter((tag) => !isSameImageName(tag, image)), image]) {
      const { name, tag } = splitReference(target)
      await api.images.tag(planned, name, tag || 'latest')
    }
}
