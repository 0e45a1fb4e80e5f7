import { flag } from '#base/flags.js'
import { buildOrder } from '../../compose/build-order.js'
import { buildService } from '../../compose/build-service.js'
import { localImage, mustPull, pullOne } from '../../compose/images.js'
import { composeVersion } from '../../compose/names.js'
import { Report } from '../../compose/report.js'
import { projectOf } from '../../compose/target.js'
import { rootFlags } from '../../compose/root-flags.js'
import { composeVerb } from '../../compose/verb.js'
import { splitReference } from '#model/images/image-reference.js'

const build = composeVerb({
  name: 'build',
  summary: 'Build or rebuild services',
  usage: '[SERVICE...]',
  maxArgs: Infinity,
  flags: {
    'build-arg': flag.list('Set build-time variables for services'),
    builder: flag.string('Accepted for scripts: the daemon builds', { hidden: true }),
    compress: flag.bool('Accepted for scripts', { hidden: true }),
    'force-rm': flag.bool('Accepted for scripts', { hidden: true }),
    memory: flag.bytes('Set memory limit for the build container', { short: 'm' }),
    'no-cache': flag.bool('Do not use cache when building the image'),
    'no-rm': flag.bool('Accepted for scripts', { hidden: true }),
    parallel: flag.bool('Accepted for scripts', { hidden: true }),
    progress: flag.string('Set type of ui output (auto, tty, plain, json, quiet)'),
    provenance: flag.string('Add a provenance attestation'),
    pull: flag.bool('Always attempt to pull a newer version of the image'),
    push: flag.bool('Push service images'),
    quiet: flag.bool('Suppress the build output', { short: 'q' }),
    sbom: flag.string('Add a SBOM attestation'),
    ssh: flag.list(
      "Set SSH authentications used when building service images. (use 'default' for using your default SSH Agent)",
    ),
    'with-dependencies': flag.bool('Also build dependencies (transitively)'),
  },
  async run({ context, args, flags }) {
    const selected = await projectOf(context, { services: args, resolveFiles: false })
    const named = Object.entries(selected.services).flatMap(([name, { build: own }]) =>
      own && (args.length === 0 || flags['with-dependencies'] || args.includes(name)) ? [name] : [],
    )
    const wanted = buildOrder(selected, named)
    if (wanted.length === 0) context.stderr.write('No services to build\n')
    const progress = flags.progress ?? rootFlags(context).progress
    for (const name of wanted)
      await buildService(context, selected, name, {
        arguments: flags['build-arg'],
        noCache: flags['no-cache'],
        pull: flags.pull,
        push: flags.push,
        quiet: flags.quiet,
        more: [
          ...flags.ssh.flatMap((text) => ['--ssh', text || 'default']),
          ...(flags.memory === undefined ? [] : ['--memory', String(flags.memory)]),
          ...(flags.provenance === undefined ? [] : ['--provenance', flags.provenance]),
          ...(flags.sbom === undefined ? [] : ['--sbom', flags.sbom]),
        ],
        ...(progress !== undefined && { progress }),
      })
  },
})

const pull = composeVerb({
  name: 'pull',
  summary: 'Pull service images',
  usage: '[SERVICE...]',
  maxArgs: Infinity,
  flags: {
    'ignore-buildable': flag.bool('Ignore images that can be built'),
    'ignore-pull-failures': flag.bool('Pull what it can and ignores images with pull failures'),
    'include-deps': flag.bool('Also pull services declared as dependencies'),
    'no-parallel': flag.bool('Accepted for scripts', { hidden: true }),
    parallel: flag.bool('Accepted for scripts', { hidden: true }),
    policy: flag.string('Apply pull policy ("missing"|"always")'),
    quiet: flag.bool('Pull without printing progress information', { short: 'q' }),
  },
  async run({ context, args, flags }) {
    const { services } = await projectOf(context, { services: args, resolveFiles: false })
    const report = new Report(context, 'pull')
    const nowMs = context.clock.nowMs()
    const buildable: string[] = []
    const pulled = new Set<string>()
    const results = await Promise.allSettled(
      Object.entries(services).map(async ([name, { image, build: built, platform, provider, ...service }]) => {
        if (provider || !(args.length === 0 || flags['include-deps'] || args.includes(name))) return
        const skip = (what: string, details: string): void => report.show(what, 'Skipped', { details })
        if (image === undefined) {
          skip(name, 'No image to be pulled')
          return
        }
        const policy = flags.policy ?? service.pull_policy
        // Asked for by the user, an image is pulled before its time.
        if (policy === 'missing' || policy === 'never' || policy === 'build') {
          const isLatest = ['', 'latest'].includes(splitReference(image).tag)
          const isWanted =
            mustPull(policy, await localImage(context, image), nowMs) || (policy === 'missing' && isLatest)
          if (!isWanted) {
            skip(`Image ${image}`, policy === 'missing' ? 'Image is already present locally' : '')
            return
          }
        }
        if (built && flags['ignore-buildable']) {
          skip(`Image ${image}`, 'Image can be built')
          return
        }
        if (pulled.has(image)) return
        pulled.add(image)
        try {
          await pullOne(context, image, platform, report, { isOptional: built !== undefined })
        } catch (thrown) {
          if (!built) throw thrown
          buildable.push(name)
          if (!flags['ignore-pull-failures']) throw thrown
        }
      }),
    )
    if (buildable.length > 0)
      context.stderr.write(
        `WARNING: Some service image(s) must be built from source by running:\n    docker compose build ${buildable.join(' ')}\n`,
      )
    const failure = results.find((result) => result.status === 'rejected')
    if (failure && !flags['ignore-pull-failures']) throw failure.reason
  },
})

const push = composeVerb({
  name: 'push',
  summary: 'Push service images',
  usage: '[SERVICE...]',
  maxArgs: Infinity,
  flags: {
    'include-deps': flag.bool('Also push images of services declared as dependencies'),
    'ignore-push-failures': flag.bool('Push what it can and ignores images with push failures'),
    quiet: flag.bool('Push without printing progress information', { short: 'q' }),
  },
  async run({ context, args, flags }) {
    const { services } = await projectOf(context, { services: args, resolveFiles: false })
    const { push: pushImage } = await import('../image/noun.js')
    let failed = 0
    for (const [name, { build: built, image }] of Object.entries(services)) {
      if (!built || image === undefined) continue
      if (args.length > 0 && !flags['include-deps'] && !args.includes(name)) continue
      const code = await pushImage.invoke(context, [...(flags.quiet ? ['--quiet'] : []), image], 'skep compose push')
      if (code !== 0) failed = code
    }
    return flags['ignore-push-failures'] ? 0 : failed
  },
})

const version = composeVerb({
  name: 'version',
  summary: 'Show the Docker Compose version information',
  flags: {
    format: flag.string('Format the output. Values: [pretty | json]', { short: 'f' }),
    short: flag.bool("Shows only Compose's version number"),
  },
  run({ context: { stdout }, flags }) {
    stdout.write(
      flags.short
        ? `${composeVersion}\n`
        : flags.format === 'json'
          ? `${JSON.stringify({ version: `v${composeVersion}` })}\n`
          : `Docker Compose version v${composeVersion}, as skep understands it\n`,
    )
    return Promise.resolve()
  },
})

export const projectVerbs = [build, pull, push, version]
