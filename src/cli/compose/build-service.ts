import { isAbsolute } from 'node:path'
import { Readable } from 'node:stream'
import type { Build } from '#compose/specification.js'
import type { Context } from '../context.js'
import { ExitError } from '../errors.js'
import { allServices, type BuildProject } from './build-order.js'
import { ulimitsOf } from './common-fields.js'
import { imageName } from './names.js'
import { Report } from './report.js'
import { isDryRun } from './root-flags.js'

export interface BuildOptions {
  quiet?: boolean
  noCache?: boolean
  pull?: boolean
  push?: boolean
  arguments?: readonly string[]
  progress?: string
  /** The tag that the build gets in place of its image's name. */
  tag?: string
  /** Further flags of `skep build`. */
  more?: readonly string[]
}

/** Builds the image of a service with `skep build`, which knows all about it. */
export async function buildService(
  context: Context,
  project: BuildProject,
  name: string,
  options: BuildOptions,
): Promise<void> {
  const service = allServices(project)[name]
  const build = service?.build
  if (!service || !build) return
  const { context: folder = '.', dockerfile_inline: inline } = build
  const words = [
    ...each('--tag', options.tag ?? imageName(project, name, service)),
    ...(inline === undefined
      ? each('--file', dockerfilePath(folder, build.dockerfile ?? 'Dockerfile'))
      : ['--file', '-']),
    ...buildFlags(project, build),
    ...each('--platform', build.platforms ? undefined : service.platform),
    ...each('--build-arg', options.arguments),
    ...(options.noCache === true ? ['--no-cache'] : []),
    ...(options.pull === true ? ['--pull'] : []),
    ...(options.push === true ? ['--push'] : []),
    ...(options.quiet === true ? ['--quiet'] : []),
    ...(options.progress === undefined ? [] : ['--progress', options.progress]),
    ...(options.more ?? []),
    folder,
  ]
  const image = imageName(project, name, service)
  for (const { key, reason } of keysWithoutEffect(build))
    context.stderr.write(`WARNING: service ${name}: build.${key} has no effect: ${reason}\n`)
  const report = new Report(context, 'build')
  report.show(`Image ${image}`, 'Building')
  report.release()
  if (!isDryRun(context)) {
    // Most commands build nothing, and the builder takes longer to load than they run.
    const { build: buildVerb } = await import('../commands/image/build.js')
    // Docker compose shows builds on standard output.
    const shown = Object.create(context, {
      stderr: { value: context.stdout },
      // Secrets may be variables of the project's files.
      environment: { value: { ...Object.fromEntries(project.environment), ...context.environment } },
      ...(inline !== undefined && { stdin: { value: Readable.from([Buffer.from(inline)]) } }),
    }) as Context
    const code = await buildVerb.invoke(shown, words, 'skep build')
    if (code !== 0) throw new ExitError(code, `cannot build the image of service ${name}`)
  }
  report.show(`Image ${image}`, 'Built')
}

/** A flag for each value. */
function each(flag: string, values: string | number | readonly string[] = []): string[] {
  return [values].flat().flatMap((value) => [flag, String(value)])
}

function pairs(values: Readonly<Record<string, string | null>> = {}): string[] {
  return Object.entries(values).map(([key, value]) => (value === null ? key : `${key}=${value}`))
}

/** The keys of `build` that say which files are built, and the keys of `keysWithoutEffect`. */
type OtherKeys = 'context' | 'dockerfile' | 'dockerfile_inline' | 'privileged' | 'entitlements'

/** The flags of `skep build` for a `build` section. A key that is missing here does not compile. */
export function buildFlags(project: BuildProject, build: Build): string[] {
  const hosts = Object.entries(build.extra_hosts ?? {}).flatMap(([host, all]) => all.map((one) => `${host}:${one}`))
  const ulimits = ulimitsOf({ ulimits: build.ulimits ?? {} })?.map(({ Name, Soft, Hard }) => `${Name}=${Soft}:${Hard}`)
  const flags: Record<Exclude<keyof Build, OtherKeys>, string[]> = {
    additional_contexts: each('--build-context', pairs(withImages(project, build.additional_contexts))),
    args: each('--build-arg', pairs(build.args)),
    cache_from: each('--cache-from', build.cache_from),
    cache_to: each('--cache-to', build.cache_to),
    extra_hosts: each('--add-host', hosts),
    isolation: each('--isolation', build.isolation),
    labels: each('--label', pairs(build.labels)),
    network: each('--network', build.network),
    no_cache: build.no_cache === true ? ['--no-cache'] : [],
    no_cache_filter: each('--no-cache-filter', build.no_cache_filter),
    platforms: each('--platform', build.platforms),
    provenance: each('--provenance', build.provenance),
    pull: build.pull === true ? ['--pull'] : [],
    sbom: each('--sbom', build.sbom),
    secrets: each('--secret', secretsOf(project, build.secrets)),
    shm_size: each('--shm-size', build.shm_size),
    ssh: each('--ssh', pairs(build.ssh)),
    tags: each('--tag', build.tags),
    target: each('--target', build.target),
    ulimits: each('--ulimit', ulimits),
  }
  return Object.values(flags).flat()
}

/** Rights that the builder never grants, and settings of secrets that only the Dockerfile can make. */
function keysWithoutEffect({ privileged, entitlements = [], secrets = [] }: Build): { key: string; reason: string }[] {
  const rights = "RUN has a container's usual rights"
  return [
    ...(privileged === true ? [{ key: 'privileged', reason: rights }] : []),
    // The host's network and devices are allowed without being asked for.
    ...(entitlements.includes('security.insecure') ? [{ key: 'entitlements', reason: rights }] : []),
    ...(['uid', 'gid', 'mode'] as const)
      .filter((key) => secrets.some((secret) => secret[key] !== undefined))
      .map((key) => ({ key: `secrets.${key}`, reason: 'set it in RUN --mount=type=secret' })),
  ]
}

/** A Dockerfile is relative to the directory that is built, not to the current one. */
function dockerfilePath(folder: string, file: string): string {
  return isAbsolute(file) || /^[a-z]+:\/\/|^git@/.test(folder) ? file : `${folder}/${file}`
}

function secretsOf(project: BuildProject, references: readonly { source?: string; target?: string }[] = []): string[] {
  return references.map(({ source = '', target = source }) => {
    const { file, environment } = project.secrets[source] ?? {}
    return `id=${target},${file === undefined ? `env=${environment ?? ''}` : `src=${file}`}`
  })
}

/** Contexts in which another service stands for its image. */
function withImages(project: BuildProject, contexts: Readonly<Record<string, string>> = {}): Record<string, string> {
  return Object.fromEntries(
    Object.entries(contexts).map(([name, context]) => {
      const other = context.startsWith('service:') ? context.slice('service:'.length) : undefined
      const image = other === undefined ? '' : imageName(project, other, allServices(project)[other] ?? {})
      return [name, other === undefined ? context : `docker-image://${image}`]
    }),
  )
}
