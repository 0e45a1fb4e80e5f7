import { flag } from '#base/flags.js'
import { noun, verb } from '../../command.js'
import { confirmWarning, printPruned, pruneFilters, pruneFlags } from '../../prune.js'
import { build } from '../image/build.js'

const prune = verb({
  name: 'prune',
  summary: 'Remove build cache',
  flags: {
    ...pruneFlags('until=24h'),
    all: flag.bool('Remove all unused build cache, not just dangling ones', { short: 'a' }),
    'keep-storage': flag.bytes('The older name of --reserved-space'),
    'max-used-space': flag.bytes('Maximum amount of disk space allowed to keep for cache'),
    'min-free-space': flag.bytes('Target amount of free disk space after pruning'),
    'reserved-space': flag.bytes('Amount of disk space always allowed to keep for cache'),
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
export const builder = noun('builder', 'Manage builds', [{ ...build, topLevel: undefined }, prune])
