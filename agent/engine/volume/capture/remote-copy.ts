import { measureTree } from '../tree-size.js'
import { BlockHasher, type BlockHashes } from './block-hashes.js'
import { BlockReader, chunkBytes } from './blocks.js'
import type { CaptureDeps } from './capturer.js'
import { ChangeTracker, type SuspectFile, type TrackedPass } from './change-tracker.js'
import type { BlockChange, Change } from './changes.js'

/** A database's page. Blocks are larger in a volume that would have more hashes than this. */
const blockBytesMin = 8192
const hashesMax = 300_000

/**
 * Tracks a copy on another node by the hashes of its blocks. A move needs no moment, because its last pass has no
 * writers, and so it needs no room for a local copy.
 */
export class RemoteCopy {
  /** Of the last pass. Empty before the first, and undefined after a pass that has not ended. */
  version: string | undefined = ''
  private readonly tracker: ChangeTracker
  private readonly hashes = new Map<string, BlockHashes>()
  private readonly hasher = new BlockHasher()
  private blockBytes = blockBytesMin

  constructor(private readonly deps: CaptureDeps) {
    this.tracker = new ChangeTracker(deps.clock)
  }

  async *findChanges(version: string, pass: Omit<TrackedPass, 'compare'>): AsyncGenerator<Change> {
    const isFirst = this.version === ''
    this.version = undefined
    if (isFirst) {
      const { bytes } = await measureTree(pass.source, this.deps.environment, pass.signal)
      while (bytes / this.blockBytes > hashesMax && this.blockBytes < chunkBytes) this.blockBytes *= 2
    }
    const reader = new BlockReader(pass.signal)
    const compare = ({ path, fd, entry, old }: SuspectFile): AsyncIterable<BlockChange> => {
      const after: BlockHashes = new Map()
      const baseline = this.hasher.createBaseline(old && this.hashes.get(path), after, this.blockBytes)
      this.hashes.set(path, after)
      return reader.compare(fd, 0, entry.size, baseline)
    }
    yield* this.tracker.findChanges({ ...pass, compare })
    this.version = version
  }
}
