/**
 * The builds of one deployment. They have temporary tags until the managers have accepted it, because later commands roll
 * out whatever an image's name means, and another deployment may build the same name meanwhile.
 */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { invalid, kindOf } from '#base/errors.js'
import type { Build } from '#compose/specification.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { splitReference } from '#model/images/image-reference.js'
import { isSameImageName } from '#model/images/pinned-image.js'
import { temporaryNameOf } from '#model/images/planned-build.js'
import { afterDependencies, allServices, type BuildProject } from '../compose/build-order.js'
import { buildService } from '../compose/build-service.js'
import { imageName } from '../compose/names.js'
import type { Context } from '../context.js'
import { listStages, listBuildRegistries, orderBuilds } from './build-bases.js'
import { readBuiltImage, type BuiltImage } from './built-images.js'
import type { StackFile } from './load.js'
import { BaseImages, listOpenBases } from './versions/base-images.js'
import { buildSideBySide, groupBuilds, type BuildGroup, type ServiceBuild } from './side-by-side.js'

export interface BuildOptions {
  quiet: boolean
  /** Builds at the same time, equal builds once, and each with only the logins that it needs. Not with `reused`. */
  isSideBySide?: boolean
  /** The builds that need not be repeated, by the keys of their services. Each has its id, unless no service runs it. */
  reused?: ReadonlyMap<string, string | undefined>
  /** Builds only the image of this name, and those that it is based on. */
  only?: string
  /** Builds on the base images that these services of the stack have, unless it `takesNewest`. Otherwise the host's count. */
  versions?: { present: readonly SwarmService[]; takesNewest: boolean }
}

interface NamedBuild extends BuiltImage {
  /** Absent if the build has its name already. */
  temporaryName?: string
}

/** Disposing of it removes the temporary tags. */
export class StackBuilds implements AsyncDisposable {
  private builds: NamedBuild[] = []
  private readonly namesToRemove = new Set<string>()

  constructor(
    private readonly context: Context,
    private readonly stack: string,
  ) {}

  /** Whether there are builds that have yet to get their names. */
  get awaitApproval(): boolean {
    return this.builds.some(({ temporaryName }) => temporaryName !== undefined)
  }

  /** The build of this name, in any spelling. If several services build the name, it is the last one's. */
  find(name: string): BuiltImage | undefined {
    return this.builds.find((build) => isSameImageName(build.name, name))
  }

  /** Builds the images of the services that have `build`. */
  async build(file: StackFile, { quiet, reused, isSideBySide, only, versions }: BuildOptions): Promise<void> {
    const { context, stack } = this
    const project = projectOf(file, stack)
    const all = only === undefined ? listBuilds(project) : listNeededFor(only, listBuilds(project))
    if (all.length === 0) return
    for (const one of all) if (!reused?.has(one.key)) checkSourceIsHere(one)
    const bases = versions && new BaseImages(project, stack, versions.present)
    await bases?.prepare(
      context,
      all.map(({ key }) => key),
      versions?.takesNewest ?? false,
    )
    const nonce = randomBytes(6).toString('hex')
    const run = async (shown: Context, one: ServiceBuild, after?: readonly BuildGroup[]): Promise<void> => {
      const { key, service, build, image, names } = one
      const nameOf = (name: string): string => temporaryNameOf(name, stack, nonce)
      const tags = [...new Set(names.map(nameOf))].filter((tag) => tag !== nameOf(image))
      const changed = { ...build, tags, additional_contexts: this.contextsOf(project, bases?.pin(key) ?? build, after) }
      const services = { ...project.services, [key]: { ...service, build: changed } }
      const registries = after && listBuildRegistries(build)
      const used = all.flatMap((other) => (one.bases.includes(other.key) && this.find(other.image)?.bases) || [])
      const onBaseImages = (images: readonly string[]): void => void used.push(...listOpenBases(build, images))
      await buildService(
        Object.create(shown, { onBaseImages: { value: onBaseImages } }) as Context,
        { ...project, services },
        key,
        {
          quiet: quiet && !isSideBySide,
          tag: nameOf(image),
          more: [
            '--for-services',
            ...(isSideBySide ? ['--brief'] : []),
            ...(registries ? [`--only-logins=${registries.join(',')}`] : []),
          ],
        },
      )
      for (const name of names) this.namesToRemove.add(nameOf(name))
      for (const name of names) await this.addTagged(name, nameOf(name), bases && used)
    }
    if (isSideBySide)
      return buildSideBySide(context, groupBuilds(all), quiet, (shown, group) => run(shown, group, group.after))
    for (const one of all) {
      const id = reused?.get(one.key)
      if (!reused?.has(one.key)) await run(context, one)
      else if (id !== undefined) for (const name of one.names) this.add({ name, id, repoDigests: [] })
    }
  }

  /** Takes the builds that `--plan --build` has left for this plan. */
  async takeFromPlan(file: StackFile, planId: string): Promise<void> {
    const all = listBuilds(projectOf(file, this.stack))
    if (all.length === 0 || !/^[0-9a-f]{1,32}$/.test(planId)) return
    for (const { names } of all)
      for (const name of names)
        await this.addTagged(name, temporaryNameOf(name, this.stack, planKeyOf(planId))).catch((thrown: unknown) => {
          if (kindOf(thrown) !== 'notFound') throw thrown
        })
  }

  /** Leaves the builds for a later command with `--if-plan`. */
  async keepForPlan(planId: string): Promise<void> {
    await this.tagAll((name) => temporaryNameOf(name, this.stack, planKeyOf(planId)))
  }

  /** Services run the builds now, so no plan needs to keep them. */
  releasePlans(): void {
    for (const { name, tags = [] } of this.builds)
      for (const tag of tags) {
        const planId = /-plan(\w+)$/.exec(tag)?.[1]
        if (planId !== undefined && isSameImageName(tag, temporaryNameOf(name, this.stack, planKeyOf(planId))))
          this.namesToRemove.add(tag)
      }
  }

  /** Gives the builds their names, for people and for later commands. */
  approve(): Promise<void> {
    return this.tagAll((name) => name)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The automatic cleanup removes a tag that stays.
    for (const name of this.namesToRemove) await this.context.api.images.remove(name).catch(() => undefined)
  }

  private add(build: NamedBuild): void {
    this.builds = [...this.builds.filter(({ name }) => !isSameImageName(name, build.name)), build]
  }

  private async addTagged(name: string, tag: string, bases?: readonly string[]): Promise<void> {
    this.add({ ...(await readBuiltImage(this.context, tag)), name, temporaryName: tag, ...(bases && { bases }) })
  }

  private async tagAll(targetOf: (name: string) => string): Promise<void> {
    for (const build of this.builds) {
      const { name, tag } = splitReference(targetOf(build.name))
      if (build.temporaryName !== undefined)
        await this.context.api.images.tag(build.temporaryName, name, tag || 'latest')
    }
  }

  /** Adds named contexts, so that a Dockerfile that names an image of this deployment gets that very build. */
  private contextsOf(project: BuildProject, build: Build, after?: readonly BuildGroup[]): Record<string, string> {
    // Other builds may have ended by chance, which must not change this one.
    const isAwaited = (name: string): boolean =>
      after?.some(({ names }) => names.some((one) => isSameImageName(one, name))) ?? true
    const earlier = this.builds.flatMap(({ name, temporaryName }) =>
      temporaryName === undefined || !isAwaited(name) ? [] : [[name, `docker-image://${temporaryName}`] as const],
    )
    // A named context would replace a stage of that name too.
    const stages = earlier.length > 0 ? listStages(build) : []
    const bases = earlier.filter(([name]) => !stages.some((stage) => isSameImageName(stage, name)))
    const replaced = Object.entries(build.additional_contexts ?? {}).map(([name, value]) => {
      const [, kind, other = ''] = /^(docker-image:\/\/|service:)(.+)$/.exec(value) ?? []
      const named = kind === 'service:' ? imageName(project, other, allServices(project)[other] ?? {}) : other
      return [name, earlier.find(([one]) => isSameImageName(one, named))?.[1] ?? value] as const
    })
    return Object.fromEntries([...bases, ...replaced])
  }
}

/**
 * A maker's file often has `build` beside `image`, and is copied without the source. Compose then pulls the image. A
 * deployment does not, because a misplaced Dockerfile would leave an old version running.
 */
function checkSourceIsHere({ key, service, build }: ServiceBuild): void {
  const { context = '.', dockerfile = 'Dockerfile', dockerfile_inline: inline } = build
  if (service.image === undefined || inline !== undefined || /^[a-z]+:\/\/|^git@/.test(context)) return
  const path = resolve(context, dockerfile)
  if (!existsSync(path))
    throw invalid(
      `The service ${key} cannot be built, because ${path} does not exist. To run the image ${service.image} instead, remove "build" from the service.`,
    )
}

const planKeyOf = (planId: string): string => `plan${planId}`

function projectOf({ services, disabled, environment, secrets = {} }: StackFile, stack: string): BuildProject {
  return { name: stack.toLowerCase(), services, disabled, environment, secrets }
}

function listNeededFor(image: string, builds: readonly ServiceBuild[]): ServiceBuild[] {
  const makers = builds.filter(({ names }) => names.some((name) => isSameImageName(name, image))).map(({ key }) => key)
  const needed = afterDependencies(makers, (key) => builds.find((one) => one.key === key)?.bases ?? [])
  return builds.filter(({ key }) => needed.includes(key))
}

function listBuilds(project: BuildProject): ServiceBuild[] {
  const services = allServices(project)
  return [...orderBuilds(project)].flatMap(([key, bases]) => {
    const service = services[key]
    if (!service?.build) return []
    const image = imageName(project, key, service)
    return { key, service, build: service.build, image, names: [...(service.build.tags ?? []), image], bases }
  })
}
