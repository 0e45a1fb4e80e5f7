import { invalid, kindOf, StatusError } from '#base/errors.js'
import { joinWords } from '#base/words.js'
import { KeyMistakesError } from '#compose/key-places.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { Network } from '#model/engine-api/network.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { limited } from '#model/settings/warnings.js'
import type { FileReadingJson } from '#model/stacks/file-reading.js'
import { shortName } from '#model/stacks/stack.js'
import type { Context } from '../context.js'
import { listIgnoredDataKeys } from './additions/data-keys.js'
import { reviewAdditions } from './additions/review.js'
import { StackBuilds, type BuildOptions } from './builds.js'
import { withImageNames } from './built-images.js'
import { confirmPublicPorts } from '../options/private-ports.js'
import { applyComposeMeaning } from './compose-rule/meaning.js'
import { allowEmptyData, withoutRefusals } from './compose-rule/refusals.js'
import { withEmptyEntrypoints } from './defaults.js'
import { checkSpec, checkTotalSize, findWrongSettings } from './early-checks.js'
import { keepEquivalents } from './equivalents.js'
import { FileWarnings, listFileWarnings, listIgnoredSettings } from './file-warnings.js'
import { dropIgnoredByDocker } from './ignored-by-docker.js'
import { ignoredOptions } from './ignored.js'
import { labelImplicitVolumes } from './implicit-volume-labels.js'
import { impliedNames } from './implied-names.js'
import type { StackFile } from './load.js'
import { findMissingDependencies } from './missing-dependencies.js'
import { Mistakes } from './mistakes.js'
import { listStackServices, scopedName } from './names.js'
import { noSharing, planSharing } from './namespaces/sharing.js'
import { dataOf, networksOf, type StackData, type StackNetworks } from './networks-and-data.js'
import { listUnmountedPaths, noPaths } from './paths/decide.js'
import { placePaths } from './paths/path-mounts.js'
import { PathPlan } from './paths/path-plan.js'
import { checkPresentObjects } from './present-objects.js'
import { checkGrantsBeforeBuilds } from './refusals.js'
import { findFormerRouteOwners } from './routes.js'
import { withExternalVolumeLabels } from './external-volumes.js'
import { inStartOrder } from './service-order.js'
import { serviceSpec } from './service.js'
import { describeMovedTags, settleImages, type ResolveOptions, type Target } from './settle-images.js'
import { removeAddedCr } from './shipping/line-endings.js'
import { shipPaths, type Shipment } from './shipping/ship-paths.js'
import { keepInherited } from './takeover/inherited.js'
import type { ReplacedProject } from './takeover/project.js'
import type { NewerImages } from './versions/newer-images.js'
import { withSharedDefaultVolumes } from './volumes-from.js'

export interface ImageOptions extends ResolveOptions {
  /** Set to build the images first. */
  build?: BuildOptions
  /** The stack has the defaults of `skep deploy`, or is about to get them. */
  hasDefaults?: boolean
  /** The stack is a sealed copy, whose networks the leader names and configures. */
  isCopy?: boolean
  /** It is asked as early as possible, so that the plan need not wait. */
  newerImages?: NewerImages | undefined
  /** What the stack has noted about its last Compose file. */
  lastReading?: FileReadingJson | undefined
  /** Only a plan is made, which shows the warnings of earlier deployments too. */
  plan?: boolean
  /** A terminal may be asked what a path of the project is. */
  mayAsk?: boolean
  /** Looks for a project that the stack replaces. It is called only for a file without mistakes. */
  findProject?: () => Promise<ReplacedProject | undefined>
}

/** A Compose file as the objects of a stack. */
export interface PreparedStack {
  project?: ReplacedProject
  stack: string
  /** The file with the mounts that its paths have become. */
  file: StackFile
  secrets: StackData
  configs: StackData
  networks: StackNetworks
  /** Each service comes after those that it depends on. */
  targets: Target[]
  /** The names of the stack's services that the file no longer has. */
  leftOut: string[]
  /** It has no paths unless the stack has the defaults. */
  paths: PathPlan
  /** Absent unless a path is shipped. */
  shipment?: Shipment | undefined
  reading: FileReadingJson
  /** Sentences for the plan, besides those of `paths`. */
  notes: string[]
  /** Sentences that lead the plan. */
  headlines: string[]
}

/**
 * Turns a Compose file into specs, and builds or looks up their images. It adds its builds to `builds`, and changes nothing
 * else in the cluster. Throws `invalid` for mistakes in the file, and the daemon's errors.
 */
export async function prepareStack(
  context: Context,
  stack: string,
  written: StackFile,
  options: ImageOptions,
  builds = new StackBuilds(context, stack),
): Promise<PreparedStack> {
  const warnings = new FileWarnings(written.folder, options.plan ? undefined : options.lastReading)
  for (const sentence of listFileWarnings(written).filter(warnings.isNews))
    context.stderr.write(`WARNING: ${sentence}\n`)
  const named = withImageNames(
    options.hasDefaults
      ? withExternalVolumeLabels(withSharedDefaultVolumes(withEmptyEntrypoints(withoutRefusals(written).file), stack))
      : written,
    stack,
  )
  const services = Object.entries(named.services)
  const asWritten = convertFile(named, stack, options)
  const project = await options.findProject?.()
  const listPresent = () => listStackServices(context.api, stack)
  const { file, decided } = options.hasDefaults
    ? await placePaths(context, named, { stack, project, listPresent, mayAsk: options.mayAsk ?? false })
    : { file: named, decided: noPaths }
  const converted = file === named ? asWritten : convertFile(file, stack, options)
  const shipment = await shipPaths(context, stack, file, decided.paths)
  const { headlines = [], notes: ofConflicts = [], asked } = (await shipment?.findConflicts(decided.data)) ?? {}
  const paths = await PathPlan.make(context, { stack, folder: file.folder, isCopy: options.isCopy }, decided, asked)
  // Its bridges become networks of the swarm.
  await refuseMissingNetworks(context, converted.networks, project?.bridges.map(({ Name = '' }) => Name) ?? [])
  const names = services.map(([key]) => scopedName(stack, key))
  await checkPresentObjects(context, stack, options.isCopy ? [] : converted.networks.own, names)
  // A host that is no manager refuses now, and not after the builds.
  const before = await listPresent()
  let present = before
  checkAgainstStack(stack, file, converted.unordered, present, options)
  const reading = reviewFile(context, stack, { written, specs: converted.unordered, present }, options, warnings)
  if (options.build && services.some(([, { build }]) => build)) {
    options.newerImages?.ask(before)
    await checkGrantsBeforeBuilds(context, file, () => {
      const { secrets, configs, networks, unordered } = convertFile(
        dropIgnoredByDocker(file, stack, before).file,
        stack,
        options,
      )
      shipment?.mountIn(unordered)
      return { Stack: stack, Secrets: secrets.own, Configs: configs.own, Networks: networks.own, Services: unordered }
    })
    const versions = { present: before, takesNewest: options.pull === 'always' }
    await builds.build(file, { ...options.build, ...(options.resolveImage === 'by-pull-policy' && { versions }) })
    present = await listPresent()
  }
  options.newerImages?.ask(present)
  const deployed = new Map(present.map((service) => [shortName(stack, service.Spec?.Name ?? ''), service]))
  const isBuilt = options.build !== undefined || builds.awaitApproval
  const kept = dropIgnoredByDocker(file, stack, present)
  const sharing = options.hasDefaults ? planSharing(stack, kept.file, deployed) : noSharing
  const unshared = sharing.adapt(written)
  context.stderr.write(
    ignoredOptions(unshared, impliedNames(unshared.services), isBuilt, deployed, options.hasDefaults, warnings.isNews),
  )
  for (const warning of kept.warnings.filter(warnings.isNews)) context.stderr.write(warning)
  const isAsConverted = kept.warnings.length === 0 && sharing === noSharing
  const { unordered, ...objects } = isAsConverted ? converted : convertFile(sharing.adapt(kept.file), stack, options)
  sharing.applyTo(unordered)
  shipment?.mountIn(unordered)
  const there = new Map(present.map((service) => [service.Spec?.Name ?? '', service]))
  const specs = inStartOrder(
    unordered,
    findFormerRouteOwners(
      unordered,
      present.flatMap(({ Spec: spec }) => spec ?? []),
    ),
  )
  const targets = specs.map(
    (spec): Target => ({
      spec,
      present: there.get(spec.Name ?? ''),
      unpinned: [],
      pullPolicy: file.services[shortName(stack, spec.Name ?? '')]?.pull_policy,
    }),
  )
  const notes = [...ofConflicts, ...(shipment?.notes ?? []), ...sharing.notes]
  if (options.hasDefaults) {
    notes.push(...applyComposeMeaning({ stack, isCopy: options.isCopy ?? false }, kept.file, targets))
    for (const data of [objects.secrets, objects.configs]) allowEmptyData(data)
    await removeAddedCr(context, stack, file, objects)
  }
  labelImplicitVolumes(stack, file, targets)
  for (const target of targets) keepUnwritten(context, target)
  const unnamed = new Set(
    Object.entries(written.services).flatMap(([key, { image }]) => (image === undefined ? scopedName(stack, key) : [])),
  )
  await settleImages(context, targets, { stack, present, builds, unnamed, replaces: project !== undefined }, options)
  const leftOut = [...there.keys()].filter((name) => !names.includes(name))
  if (options.hasDefaults) headlines.unshift(...describeMovedTags(stack, targets))
  return {
    stack,
    file,
    ...objects,
    targets,
    leftOut,
    paths,
    shipment,
    reading: { ...reading, Warnings: warnings.listDigests() },
    notes,
    headlines,
    ...(project && { project }),
  }
}

/** Throws `invalid` for the mistakes that depend on what the stack has already. */
function checkAgainstStack(
  stack: string,
  file: StackFile,
  specs: readonly ServiceSpec[],
  present: readonly SwarmService[],
  { hasDefaults }: ImageOptions,
): void {
  // With the defaults, a service that the file lacks is removed.
  const staying = hasDefaults ? [] : present.map(({ Spec }) => shortName(stack, Spec?.Name ?? ''))
  const mistakes = [
    ...findWrongSettings(stack, file, specs, present),
    ...findMissingDependencies(dropIgnoredByDocker(file, stack, present).file, staying),
  ]
  if (mistakes.length > 0) throw file.locations.locate(new KeyMistakesError(mistakes))
}

/** Throws as `reviewAdditions` does, and warns of the settings without effect that the stack has had before. */
function reviewFile(
  { stderr }: Context,
  stack: string,
  { written, specs, present }: { written: StackFile; specs: readonly ServiceSpec[]; present: readonly SwarmService[] },
  { hasDefaults = false, lastReading }: ImageOptions,
  { isNews }: FileWarnings,
): FileReadingJson {
  const byKey = (all: readonly ServiceSpec[]) => new Map(all.map((spec) => [shortName(stack, spec.Name ?? ''), spec]))
  const pairs = { written: byKey(specs), running: byKey(present.flatMap(({ Spec }) => Spec ?? [])) }
  const targets = [...pairs.written].map(([key, spec]) => ({
    spec: structuredClone(spec),
    present: { Spec: pairs.running.get(key) },
  }))
  const ofSettings = [
    ...listIgnoredSettings(written),
    ...labelImplicitVolumes(stack, written, targets),
    ...(hasDefaults ? listUnmountedPaths(written) : []),
  ]
  const kept = dropIgnoredByDocker(written, stack, present)
  const sharing = hasDefaults ? planSharing(stack, kept.file, new Map()) : noSharing
  const ignored = [...ofSettings, ...kept.ignored, ...listIgnoredDataKeys(sharing.adapt(kept.file), hasDefaults)]
  const reading = reviewAdditions(stack, written, ignored, lastReading, pairs)
  const warnings = limited(ofSettings.map(({ sentence }) => sentence).filter(isNews), 'settings have no effect')
  for (const sentence of warnings) stderr.write(`WARNING: ${sentence}\n`)
  return reading
}

function convertFile(
  file: StackFile,
  stack: string,
  { hasDefaults }: Pick<ImageOptions, 'hasDefaults'>,
): Pick<PreparedStack, 'secrets' | 'configs' | 'networks'> & { unordered: ServiceSpec[] } {
  const networks = networksOf(file, stack, hasDefaults)
  const mistakes = new Mistakes(file.locations)
  const secrets = dataOf(file, 'secrets', stack, mistakes)
  const configs = dataOf(file, 'configs', stack, mistakes)
  const scope = {
    stack,
    file,
    implied: impliedNames(file.services),
    networks: networks.nameOf,
    secrets: byName(secrets),
    configs: byName(configs),
  }
  const unordered = Object.entries(file.services).flatMap(
    ([key, service]) =>
      mistakes.attemptService(key, service, (one) => checkSpec(key, serviceSpec(key, one, scope))) ?? [],
  )
  mistakes.throwAny()
  checkTotalSize(stack, unordered, { secrets, configs })
  return { secrets, configs, networks, unordered }
}

/** References to secrets or configs, by the file's keys. Their ids are known once they exist, so names stand for them. */
function byName({ nameOf }: StackData): Map<string, { name: string; id: string }> {
  return new Map([...nameOf].map(([key, name]) => [key, { name, id: name }]))
}

/** Checks that external networks exist. The networks of the hosts (`host`, `none`, `bridge`) always do. */
async function refuseMissingNetworks(
  { api }: Context,
  { external }: StackNetworks,
  coming: readonly string[],
): Promise<void> {
  const names = [...external].filter((name) => !['host', 'none', 'bridge', 'default', ...coming].includes(name))
  const listed = names.length === 0 ? [] : await api.networks.list({ name: names, scope: ['swarm'] })
  for (const name of names) {
    if (listed.some((network) => network.Name === name)) continue
    // It may be an id.
    let found: Network
    try {
      found = await api.networks.inspect(name, { scope: 'swarm' })
    } catch (thrown) {
      // The leader names the grant for it, together with all others that the stack lacks.
      if (kindOf(thrown) === 'forbidden') continue
      if (kindOf(thrown) !== 'notFound') throw thrown
      const create = `"${joinWords(['skep', 'network', 'create', '--driver', 'overlay', '--attachable', name])}"`
      const isLocal = (await api.networks.list({ name: [name] })).some((network) => network.Name === name)
      const rest = isLocal
        ? `it is a network of one host, which a stack cannot join. Remove it with "${joinWords(['skep', 'network', 'rm', name])}", and then run ${create}`
        : `could not be found. Create it with ${create}`
      throw new StatusError('notFound', `network "${name}" is declared as external, but ${rest}`, { cause: thrown })
    }
    if (found.Scope !== 'swarm')
      throw invalid(
        `network "${name}" is declared as external, but it is not in the right scope: "${found.Scope ?? ''}" instead of "swarm"`,
      )
  }
}

/** Keeps what the service has and the file does not say, so that tasks are replaced only for real changes. */
function keepUnwritten({ stderr }: Context, { spec, present }: Target): void {
  if (!present) return
  for (const warning of keepInherited(spec, present.Spec ?? {})) stderr.write(`${warning}\n`)
  const task = (spec.TaskTemplate ??= {})
  task.ForceUpdate = present.Spec?.TaskTemplate?.ForceUpdate ?? 0
  keepEquivalents(spec, present.Spec ?? {})
  confirmPublicPorts(spec, present.Spec ?? {})
}
