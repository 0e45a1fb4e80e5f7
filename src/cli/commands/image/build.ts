import { writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Readable } from 'node:stream'
import { invalid, StatusError } from '#base/errors.js'
import { flag, type FlagValues } from '#base/flags.js'
import { parseBytes } from '#base/values.js'
import type { BuildQuery } from '#client/build.js'
import { parseAdditions } from '../../build/additions.js'
import { parseCall, printAnswer } from '../../build/call.js'
import { parseCaches } from '../../build/cache-options.js'
import { DaemonError } from '#client/http.js'
import type { ImageProgress } from '#client/images.js'
import { BuildError } from '../../build/build-error.js'
import type { BuildEnd, BuildFailure } from '../../build/build-progress.js'
import type { StepWarning } from '../../build/display/solve-status.js'
import { warningsText } from '../../build/display/warnings.js'
import { filesQuery, filesReceivers, isOfFiles, parseOutputs, refuseTerminal, writeImage } from '../../build/output.js'
import { registryConfig } from '#client/config/credentials/store.js'
import { parseSecrets, parseSsh } from '../../build/secret-options.js'
import { BuildSession } from '../../build/session.js'
import { verb } from '../../command.js'
import { configFolder } from '#client/config/contexts/endpoint.js'
import { environmentOf, labelsOf } from '../../options/key-value.js'
import { proxySettings } from '../../options/proxies.js'
import { extraHost } from '../../options/formats.js'
import { parseUlimit } from '#model/containers/ulimit.js'

const flags = {
  'add-host': flag.list('Add a custom host-to-IP mapping ("host:ip")'),
  annotation: flag.list('Add annotation to the image'),
  attest: flag.list('Attestation parameters (format: "type=sbom")'),
  'build-arg': flag.list('Set build-time variables'),
  'build-context': flag.list('Additional build contexts (e.g., name=path)'),
  'cache-from': flag.list('External cache sources (e.g., "user/app:cache", "type=local,src=path/to/dir")'),
  'cache-to': flag.list('Cache export destinations (e.g., "user/app:cache", "type=local,dest=path/to/dir")'),
  call: flag.string('Set method for evaluating build ("check", "outline", "targets")', { default: 'build' }),
  'cgroup-parent': flag.string('Set the parent cgroup for the "RUN" instructions during build'),
  check: flag.bool('Shorthand for "--call=check"'),
  compress: flag.bool('Compress the build context using gzip'),
  'cpu-period': flag.int('Limit the CPU CFS (Completely Fair Scheduler) period'),
  'cpu-quota': flag.int('Limit the CPU CFS (Completely Fair Scheduler) quota'),
  'cpu-shares': flag.int('CPU shares (relative weight)', { short: 'c' }),
  'cpuset-cpus': flag.string('CPUs in which to allow execution (0-3, 0,1)'),
  'cpuset-mems': flag.string('MEMs in which to allow execution (0-3, 0,1)'),
  'disable-content-trust': flag.bool('Skip image verification', { default: true, hidden: true }),
  file: flag.string('Name of the Dockerfile (Default is "PATH/Dockerfile")', { short: 'f' }),
  'for-services': flag.bool('Let the automatic cleanup remove the image when no service needs it', { hidden: true }),
  'force-rm': flag.bool('Always remove intermediate containers'),
  iidfile: flag.string('Write the image ID to the file'),
  isolation: flag.string('Container isolation technology'),
  label: flag.list('Set metadata for an image'),
  load: flag.bool('The image is always with the daemon', { hidden: true }),
  memory: flag.bytes('Memory limit', { short: 'm' }),
  'memory-swap': flag.string("Swap limit equal to memory plus swap: '-1' to enable unlimited swap", {
    valueName: 'bytes',
  }),
  'metadata-file': flag.string('Write build result metadata to a file'),
  network: flag.string('Set the networking mode for the RUN instructions during build', { default: 'default' }),
  'no-cache': flag.bool('Do not use cache when building the image'),
  'no-cache-filter': flag.list('Do not use the cache for these stages'),
  brief: flag.bool('Without a terminal, leave out the steps that end at once and print nothing', { hidden: true }),
  'only-logins': flag.string('Send only the logins of these registries, separated by commas', { hidden: true }),
  output: flag.list('Output destination (format: "type=local,dest=path")', { short: 'o' }),
  platform: flag.list('Set target platforms for build (e.g., "linux/amd64,linux/arm64")'),
  progress: flag.string('Set type of progress output ("auto", "plain", "tty", "quiet", "rawjson")', {
    default: 'auto',
  }),
  provenance: flag.string('Shorthand for "--attest=type=provenance"'),
  pull: flag.bool('Always attempt to pull a newer version of the image'),
  push: flag.bool('Push the image to the registry of each of its tags (shorthand for "--output=type=registry")'),
  quiet: flag.bool('Suppress the build output and print image ID on success', { short: 'q' }),
  rm: flag.bool('Remove intermediate containers after a successful build', { default: true }),
  sbom: flag.string('Shorthand for "--attest=type=sbom"'),
  secret: flag.list('Secret to expose to the build (format: "id=mysecret[,src=/local/secret]")'),
  'security-opt': flag.list('Security options'),
  'shm-size': flag.bytes('Shared memory size for build containers'),
  squash: flag.bool('Squash newly built layers into a single new layer'),
  ssh: flag.list('SSH agent socket or keys to expose to the build (format: "default|<id>[=<socket>]")', {
    valueName: 'string',
  }),
  tag: flag.list('Name and optionally a tag (format: "name:tag")', { short: 't' }),
  target: flag.string('Set the target build stage to build'),
  ulimit: flag.list('Ulimit options'),
} as const

export const build = verb({
  name: 'build',
  topLevel: 'build',
  summary: 'Build an image from a Dockerfile',
  usage: 'PATH | URL | -',
  minArgs: 1,
  flags,
  async run({ context, args: [path = ''], flags: values }) {
    const { api, environment, stdin, stdout, stderr, clock, signal, globals } = context
    // Loaded on demand, because other commands should not wait for them.
    const { createDisplay, progressKind } = await import('../../build/display/choose-display.js')
    const kind = progressKind(values.progress, values.quiet, environment)
    const quiet = kind === 'quiet'
    const display = createDisplay(kind, context, values.brief)
    const outputs = parseOutputs([...values.output, ...(values.push ? ['type=registry'] : [])])
    refuseTerminal(context, outputs)
    const secrets = parseSecrets(values.secret, environment)
    const agents = parseSsh(values.ssh, environment)
    const tags = [...values.tag, ...outputs.flatMap(({ names }) => names)]
    if (tags.length === 0 && outputs.some(({ push }) => push)) throw invalid('tag is needed when pushing to registry')
    const buildArgs = [
      // As buildx does, so that a build with the time of its sources needs no option. An option replaces it.
      ...(environment['SOURCE_DATE_EPOCH'] ? [`SOURCE_DATE_EPOCH=${environment['SOURCE_DATE_EPOCH']}`] : []),
      ...values['build-arg'],
      ...proxySettings(context, values['build-arg']),
    ]
    const additions = parseAdditions(values)
    const query = { ...queryOf({ ...values, 'build-arg': buildArgs }, environment), t: tags }
    const warn = (text: string): void => void stderr.write(`WARNING: ${text}\n`)
    const call = parseCall(values.call, values.check)
    const caches = parseCaches(values['cache-from'], values['cache-to'], warn)
    let sentBytes = 0
    const classic = environment['DOCKER_BUILDKIT'] === '0'
    // Otherwise the daemon may find the whole build in its cache, or have the same files from an earlier build.
    const takesFiles = classic || outputs.some(isOfFiles) || caches.imports.length + caches.exports.length > 0
    const { prepareContext } = await import('../../build/build-context.js')
    const prepared = await prepareContext({
      context: path,
      file: values.file ?? '',
      named: values['build-context'],
      stdin,
      nowMs: clock.nowMs(),
      listed: !takesFiles && !call,
      definitionOnly: call !== undefined,
      sent: (bytes) => (sentBytes += bytes),
    })
    const auths = await registryConfig(environment, warn, values['only-logins']?.split(','))
    if (call) {
      const question = { ...query, ...prepared.query, call: call.name }
      return printAnswer(
        call,
        await api.build.ask(prepared.archive, question, { signal, ...(auths !== undefined && { auths }) }),
        stdout,
      )
    }
    const compression = outputs.find(({ compression: wanted }) => Object.keys(wanted).length > 0)?.compression
    const receivers = filesReceivers(context, outputs)
    // Without secrets, outputs or directories, no session is needed.
    using session =
      secrets.size + agents.size + receivers.length + caches.folders.size > 0
        ? await BuildSession.open(api.build, { secrets, agents, receivers, folders: caches.folders })
        : undefined
    const { listing, changesSince } = prepared
    const { SentContexts } = await import('../../build/context-listing.js')
    const sentContexts = new SentContexts(join(configFolder(context.globals, environment), 'sent-contexts'))
    const contextName = [context.host, resolve(path), values.file ?? ''].join('\0')
    const isNew = listing !== undefined && sentContexts.keyOf(contextName) !== listing.key
    const earlier = isNew ? sentContexts.find(contextName) : undefined
    const request = (archive: Readable | undefined, base?: string): Promise<AsyncIterable<ImageProgress>> =>
      api.build.build(
        values.compress ? archive?.pipe(process.getBuiltinModule('node:zlib').createGzip()) : archive,
        {
          ...query,
          ...prepared.query,
          ...additions,
          ...(!classic && { version: 2 }),
          ...(session && { session: session.id }),
          contextkey: listing?.key,
          contextbase: base,
          ...(caches.imports.length > 0 && { cachefrom: JSON.stringify(caches.imports) }),
          ...compression,
          ...(outputs.some(({ rewriteTimestamps }) => rewriteTimestamps) && { rewritetimestamp: 1 }),
          ...(caches.exports.length > 0 && { cacheto: JSON.stringify(caches.exports) }),
          ...(receivers.length > 0 && { outputs: filesQuery(outputs) }),
        },
        { signal, whenAsked: listing !== undefined, ...(auths !== undefined && { auths }) },
      )
    const send = async (): Promise<AsyncIterable<ImageProgress>> => {
      if (earlier && changesSince)
        try {
          return await request(changesSince(earlier), earlier.key)
        } catch (thrown) {
          // The daemon does not have the other files any more, or is one that never keeps them.
          if (!(thrown instanceof DaemonError) || !thrown.message.includes(earlier.key)) throw thrown
          sentBytes = 0
        }
      return await request(prepared.archive)
    }
    const out = !classic || outputs.some(({ dest }) => dest === '-') ? stderr : stdout
    const { BuildProgress, showClassicBuild, showClassicFailure } = await import('../../build/build-progress.js')
    let warnings: readonly StepWarning[] = []
    const run = async (): Promise<BuildEnd> => {
      if (classic) {
        const lines = await send()
        return quiet ? showClassicFailure(lines, stderr) : showClassicBuild(lines, out, prepared.archive && sentBytes)
      }
      using progress = new BuildProgress(display, clock, quiet ? undefined : stderr)
      warnings = progress.warnings
      const sent = prepared.archive ? progress.trackContextTransfer(() => sentBytes) : () => undefined
      prepared.archive?.once('end', sent)
      // Awaited here, because the display ends with this function.
      try {
        const answer = await send()
        // The daemon may not have asked for the context.
        if (listing) {
          sent()
          if (isNew) await sentContexts.save(contextName, listing)
        }
        return await progress.follow(answer)
      } catch (thrown) {
        // Refused before the first step.
        if (thrown instanceof DaemonError) return { id: '', failure: { code: 1, message: thrown.message } }
        throw thrown
      }
    }
    const { id, failure } = await run()
    if (kind !== 'quiet' && kind !== 'rawjson') stderr.write(warningsText(warnings, globals.debug))
    if (failure)
      throw new BuildError(failure.code, failureMessage(failure, classic), failure.message, display.failedStep?.())
    if (id === '') throw new StatusError('internal', 'the daemon did not report the id of the image')
    await caches.finish()
    if (values.iidfile !== undefined) writeFileSync(values.iidfile, id)
    let pushed: string | undefined
    for (const output of outputs)
      if (!isOfFiles(output)) pushed = (await writeImage(context, output, id, tags, quiet ? undefined : out)) ?? pushed
    if (values['metadata-file'] !== undefined) writeFileSync(values['metadata-file'], metadataOf(id, pushed, tags))
    if (quiet) stdout.write(`${id}\n`)
    return 0
  },
})

/** As `docker buildx build` prints it, or only the message, as the classic builder does. */
function failureMessage({ message, excerpt = '' }: BuildFailure, classic: boolean): string {
  return classic ? message : `${excerpt}ERROR: failed to build: failed to solve: ${message}`
}

function queryOf(values: FlagValues<typeof flags>, environment: NodeJS.ProcessEnv): BuildQuery {
  // A name alone gets its value from the environment, or none.
  const given = Object.fromEntries(
    values['build-arg'].map((item) => {
      const at = item.indexOf('=')
      if (at === 0 || item === '') throw invalid(`invalid build argument: ${JSON.stringify(item)}`)
      if (at > 0) return [item.slice(0, at), item.slice(at + 1)]
      const own = environmentOf([], [item], environment)[0]
      return [item, own === undefined ? null : own.slice(item.length + 1)]
    }),
  )
  const ulimits = values.ulimit.map(parseUlimit)
  const swap =
    values['memory-swap'] === undefined
      ? undefined
      : values['memory-swap'] === '-1'
        ? -1
        : parseBytes(values['memory-swap'])
  return {
    buildargs: JSON.stringify(given),
    labels: JSON.stringify(labelsOf(values.label)),
    ...(values['security-opt'].length > 0 && { securityopt: JSON.stringify(values['security-opt']) }),
    ...(ulimits.length > 0 && { ulimits: JSON.stringify(ulimits) }),
    extrahosts: values['add-host'].map(extraHost),
    cgroupparent: values['cgroup-parent'],
    cpuperiod: values['cpu-period'],
    cpuquota: values['cpu-quota'],
    cpushares: values['cpu-shares'],
    cpusetcpus: values['cpuset-cpus'],
    cpusetmems: values['cpuset-mems'],
    forcerm: values['force-rm'] || undefined,
    forservices: values['for-services'] || undefined,
    isolation: values.isolation,
    memory: values.memory,
    memswap: swap,
    networkmode: values.network,
    nocache: values['no-cache'] || undefined,
    nocachefilter: values['no-cache-filter'].flatMap((names) => names.split(',')),
    platform: values.platform.join(',') || undefined,
    pull: values.pull || undefined,
    rm: values.rm,
    shmsize: values['shm-size'],
    squash: values.squash || undefined,
    target: values.target,
  }
}

/** Metadata about the image, with buildx's names. */
function metadataOf(id: string, pushed: string | undefined, tags: readonly string[]): string {
  return `${JSON.stringify({ 'containerimage.config.digest': id, 'containerimage.digest': pushed ?? id, ...(tags.length > 0 && { 'image.name': tags.join(',') }) }, undefined, 2)}\n`
}
