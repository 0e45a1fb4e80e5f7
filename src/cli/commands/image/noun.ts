import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { noun, verb } from '../../command.js'
import { forEachArgument, inspectEach } from '../../each.js'
import { inspectFormatHelp, printInspect } from '../../formatter.js'
import { withLatestTag, namedReference, splitReference } from '#model/images/image-reference.js'
import { pullImage, showProgress } from '../../progress/image-progress.js'
import { confirmWarning, printPruned, pruneFilters, pruneFlags } from '../../prune.js'
import { registryAuthOf } from '#client/config/credentials/store.js'
import { importVerb, load, save } from './archives.js'
import { build } from './build.js'
import { history } from './history.js'
import { ls } from './ls.js'
import { packages, scan } from './scan.js'
import { sign } from './sign.js'
import { verify } from './verify.js'

export const push = verb({
  name: 'push',
  topLevel: 'push',
  summary: 'Send an image from this host to its registry',
  usage: 'NAME[:TAG]',
  minArgs: 1,
  flags: {
    'all-tags': flag.bool('Send every tag of the repository that this host has', { short: 'a' }),
    'disable-content-trust': flag.bool('Skip image signing', { default: true }),
    platform: flag.string(`Send only this platform, such as "linux/arm64", without the image's index`),
    quiet: flag.bool('Show no progress', { short: 'q' }),
  },
  async run({ context, args: [reference = ''], flags }) {
    const { name, tag, digest } = namedReference(reference)
    if (digest !== '') throw invalid('cannot push a digest reference')
    if (flags['all-tags'] && tag !== '') throw invalid("tag can't be used with --all-tags/-a")
    if (!flags['all-tags'] && tag === '' && !flags.quiet) context.stdout.write('Using default tag: latest\n')
    const auth = await registryAuthOf(context, name)
    const progress = await context.api.images.push(name, {
      ...(!flags['all-tags'] && { tag: tag || 'latest' }),
      ...(flags.platform !== undefined && { platform: flags.platform }),
      ...(auth !== undefined && { auth }),
    })
    await showProgress(progress, flags.quiet ? undefined : context.stdout)
    if (flags.quiet) context.stdout.write(`${name}${tag === '' ? '' : `:${tag}`}\n`)
  },
})

const inspect = verb({
  name: 'inspect',
  summary: 'Print the full details of images',
  usage: 'IMAGE [IMAGE...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {
    format: flag.string(inspectFormatHelp, { short: 'f' }),
    platform: flag.string('Which platform of the image, such as "linux/arm64"'),
  },
  run: ({ context, args, flags: { platform, ...flags } }) =>
    inspectEach(
      context,
      args,
      (ref) => context.api.images.inspect(ref, { ...(platform !== undefined && { platform }) }),
      (found) => printInspect(context, found, flags.format),
    ),
})

const rm = verb({
  name: 'rm',
  aliases: ['remove'],
  topLevel: 'rmi',
  summary: 'Take tags off images, and delete images that have none left',
  usage: 'IMAGE [IMAGE...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {
    force: flag.bool('Remove it even if it has several tags, or a stopped container uses it', { short: 'f' }),
    'no-prune': flag.bool('Keep the untagged images that it was built on'),
    platform: flag.list('Delete just this platform of the image, such as "linux/arm64"', { valueName: 'strings' }),
  },
  run: ({ context, args, flags }) =>
    forEachArgument(
      context,
      args,
      async (ref) => {
        const items = await context.api.images.remove(ref, {
          force: flags.force,
          noprune: flags['no-prune'],
          platforms: flags.platform.flatMap((text) => text.split(',')),
        })
        for (const { Deleted: deleted, Untagged: untagged } of items)
          context.stdout.write(deleted ? `Deleted: ${deleted}\n` : `Untagged: ${untagged ?? ''}\n`)
      },
      { missing: flags.force ? 'reported' : undefined },
    ),
})

const tag = verb({
  name: 'tag',
  topLevel: 'tag',
  summary: 'Give an image another name',
  usage: 'SOURCE_IMAGE[:TAG] TARGET_IMAGE[:TAG]',
  minArgs: 2,
  flags: {},
  async run({ context, args: [source = '', target = ''] }) {
    const { name, tag: wanted } = splitReference(target)
    await context.api.images.tag(source, name, wanted || 'latest')
  },
})

const pull = verb({
  name: 'pull',
  topLevel: 'pull',
  summary: 'Fetch an image from its registry to this host',
  usage: 'NAME[:TAG|@DIGEST]',
  minArgs: 1,
  flags: {
    'all-tags': flag.bool('Fetch every tag that the repository has', { short: 'a' }),
    'disable-content-trust': flag.bool('Skip image verification', { default: true }),
    platform: flag.string('Platform of the image, such as "linux/arm64"'),
    quiet: flag.bool('Show no progress', { short: 'q' }),
  },
  async run({ context, args: [reference = ''], flags }) {
    const { name, tag: wanted, digest } = namedReference(reference)
    const all = flags['all-tags']
    if (all && (wanted !== '' || digest !== '')) throw invalid("tag can't be used with --all-tags/-a")
    if (!all && !flags.quiet && wanted === '' && digest === '') context.stdout.write('Using default tag: latest\n')
    await pullImage(context, reference, { platform: flags.platform, quiet: flags.quiet, all, out: context.stdout })
    context.stdout.write(`${all ? name : withLatestTag(reference)}\n`)
  },
})

const prune = verb({
  name: 'prune',
  summary: 'Delete untagged images that nothing uses',
  flags: {
    ...pruneFlags('until=24h'),
    all: flag.bool('Delete tagged images too, if nothing uses them', { short: 'a' }),
  },
  async run({ context, flags }) {
    const question = flags.all
      ? 'WARNING! This will remove all images without at least one container associated to them.'
      : 'WARNING! This will remove all dangling images.'
    if (!flags.force && !(await confirmWarning(context, question))) return 0
    const filters = { ...pruneFilters(context, flags.filter), dangling: [String(!flags.all)] }
    const { ImagesDeleted: items, SpaceReclaimed: bytes } = await context.api.images.prune(filters)
    printPruned(
      context,
      'Deleted Images',
      (items ?? []).map(({ Untagged: untagged, Deleted: deleted }) =>
        untagged ? `untagged: ${untagged}` : `deleted: ${deleted ?? ''}`,
      ),
      bytes,
    )
    return 0
  },
})

export const image = noun('image', 'Build, transfer, check and delete images', [
  build,
  history,
  importVerb,
  inspect,
  load,
  ls,
  packages,
  prune,
  pull,
  push,
  rm,
  save,
  scan,
  sign,
  tag,
  verify,
])
