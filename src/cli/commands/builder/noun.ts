import { flag } from '#base/flags.js'
import { noun, verb } from '../../command.js'
import { confirmWarning, printPruned, pruneFilters, pruneFlags } from '../../prune.js'
import { build } from '../image/build.js'

const prune = verb({
  name: 'prune',
  summary: 'Free the disk space of cached build steps',
  flags: {
    ...pruneFlags('until=24h'),
    all: flag.bool('Delete every cached step that is not in use', { short: 'a' }),
    'keep-storage': flag.bytes('The older name of --reserved-space'),
    'max-used-space': flag.bytes('Delete until the cache is no larger than this'),
    'min-free-space': flag.bytes('Delete until the disk has this much room'),
    'reserved-space': flag.bytes('Never shrink the cache below this size'),
  },
  async run({ context, flags }) {
    const question = `WARNING! This will remove all ${flags.all ? '' : 'dangling '}build cache.`
    if (!flags.force && !(await confirmWarning(context, question))) return 0
    const reserved = flags['reserved-space'] ?? flags['keep-storage']
    const [maxUsed, minFree] = [flags['max-used-space'], flags['min-free-space']]
    const { CachesDeleted: ids, SpaceReclaimed: bytes } = await context.api.build.prune({
      all: flags.all,
      filters: pruneFilters(context, flags.filter),
      ...(reserved !== undefined && { 'reserved-space': reserved }),
      ...(maxUsed !== undefined && { 'max-used-space': maxUsed }),
      ...(minFree !== undefined && { 'min-free-space': minFree }),
    })
    printPruned(context, 'Deleted build cache objects', ids, bytes)
    return 0
  },
})

// `skep build` itself belongs to images.
export const builder = noun('builder', 'Build images, and clear the build cache', [
  { ...build, topLevel: undefined },
  prune,
])
