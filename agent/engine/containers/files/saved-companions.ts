/*
 * A volume has a copy of the companions of each of its files that is mounted alone, so that every move and copy takes them
 * along. Those of `data/app.db` are in `.skep-companions/data/app.db/`, beside a stamp with the size and time of the file
 * that they belong to. Containers that mount the whole volume can change all this, so no step follows a link.
 */
import {
  constants,
  fchmodSync,
  fchownSync,
  fstatSync,
  fsync,
  ftruncateSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  rmSync,
  write,
  writeFileSync,
} from 'node:fs'
import { posix } from 'node:path'
import { promisify } from 'node:util'
import { pathOf, resolveBelow } from '../../snapshot/held-folder.js'
import { byteString, osPath } from '../../snapshot/paths.js'
import { BlockReader, chunkBytes, fileBaseline } from '../../volume/capture/blocks.js'
import type { BlockChange } from '../../volume/capture/changes.js'
import { hold, holdPart, pathIn, type Held } from '../../volume/shipped/held-paths.js'
import { Companions, holdFile } from './companion-files.js'
import { isUnchanged, type VolumeFile } from './file-writer.js'
import type { FileState } from './user-files.js'

const savedRoot = '.skep-companions'
const stampName = 'stamp'
const stampBytesMax = 100

/** Undefined unless the volume has companions for this state of the file. There may be none for it. */
export function openSaved(file: VolumeFile, state: FileState): Companions | undefined {
  using home = holdPart(file.folder, homeOf(file))
  return home && hasStamp(home, state) ? openUnchecked(file) : undefined
}

/**
 * Makes the volume's copy equal to `source`, which nothing may write to meanwhile. It writes only what differs, so that a
 * volume at rest stays unchanged. An interruption leaves the former copy, or no stamp.
 */
export async function writeSaved(
  source: Companions,
  file: VolumeFile,
  state: FileState,
  signal: AbortSignal,
): Promise<void> {
  using home = source.suffixes.length > 0 ? makeHome(file) : holdPart(file.folder, homeOf(file))
  if (!home) return
  const stamp = pathIn(home, stampName)
  const beforeChange = (): void => rmSync(stamp, { force: true })
  const copyOf = (suffix: string): Buffer => pathIn(home, byteString(posix.basename(file.subpath)) + suffix)
  if (!hasStamp(home, state)) beforeChange()
  using saved = openUnchecked(file)
  for (const suffix of saved.suffixes.filter((one) => !source.suffixes.includes(one))) {
    beforeChange()
    rmSync(copyOf(suffix))
  }
  const reader = new BlockReader(signal)
  for (const suffix of source.suffixes) {
    if (!saved.suffixes.includes(suffix)) {
      beforeChange()
      rmSync(copyOf(suffix), { force: true })
    }
    using original = source.open(suffix)
    using copy = holdFile(copyOf(suffix), constants.O_RDWR | constants.O_CREAT)
    await updateCopy(reader, original, copy, beforeChange).catch((thrown: unknown) => {
      // It is of no use without a stamp, and may have filled the disk.
      if (!hasStamp(home, state)) rmSync(copyOf(suffix))
      throw thrown
    })
  }
  // After an abort, the writer has been thawed.
  signal.throwIfAborted()
  if (hasStamp(home, state)) return
  using created = hold(stamp, constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL, 0o644)
  writeFileSync(created.fd, `${state.bytes} ${state.modifiedMs}\n`)
}

/** Resolves when the copy is on the disk, and also the file's time, which programs do not sync. */
export async function syncSaved(file: VolumeFile): Promise<void> {
  using home = holdPart(file.folder, homeOf(file))
  if (!home) return
  const sync = async (held: Held | undefined): Promise<void> => {
    using closed = held
    if (closed) await promisify(fsync)(closed.fd)
  }
  using saved = openUnchecked(file)
  for (const suffix of saved.suffixes) await sync(saved.open(suffix))
  await sync(holdFile(pathIn(home, stampName), constants.O_RDONLY))
  const names = homeOf(file).split('/')
  for (let depth = names.length; depth >= 0; depth--) await sync(holdPart(file.folder, names.slice(0, depth).join('/')))
  using mounted = resolveBelow(file.folder, '', file.subpath)
  await sync(holdFile(osPath(pathOf(mounted)), constants.O_RDONLY))
}

const homeOf = ({ subpath }: VolumeFile): string => posix.join(savedRoot, subpath)

/** They keep their names, by which a volume's measured content leaves SQLite's out. */
const openUnchecked = (file: VolumeFile): Companions =>
  new Companions(file.folder, `/${homeOf(file)}/${posix.basename(file.subpath)}`)

function hasStamp(home: Held, state: FileState): boolean {
  const stat = lstatSync(pathIn(home, stampName), { throwIfNoEntry: false })
  if (!stat?.isFile() || stat.size > stampBytesMax) return false
  using stamp = holdFile(pathIn(home, stampName), constants.O_RDONLY)
  const [bytes = NaN, modifiedMs = NaN] = readFileSync(stamp.fd, 'utf8').split(' ').map(Number)
  return isUnchanged({ bytes, modifiedMs }, state)
}

/** Only root may enter it, because a web server may serve the volume and hide only the file itself. */
function makeHome(file: VolumeFile): Held {
  let folder = hold(`${file.folder}/.`, constants.O_DIRECTORY)
  for (const name of byteString(homeOf(file)).split('/')) {
    using above = folder
    if (!lstatSync(pathIn(above, name), { throwIfNoEntry: false })) mkdirSync(pathIn(above, name), 0o700)
    folder = hold(pathIn(above, name), constants.O_DIRECTORY)
  }
  return folder
}

async function updateCopy(reader: BlockReader, original: Held, copy: Held, beforeChange: () => void): Promise<void> {
  const [wanted, present] = [fstatSync(original.fd), fstatSync(copy.fd)]
  if (wanted.uid !== present.uid || wanted.gid !== present.gid || ((wanted.mode ^ present.mode) & 0o777) !== 0) {
    fchownSync(copy.fd, wanted.uid, wanted.gid)
    fchmodSync(copy.fd, wanted.mode & 0o777)
  }
  if (wanted.size !== present.size) {
    beforeChange()
    ftruncateSync(copy.fd, wanted.size)
  }
  for await (const change of reader.compare(original.fd, 0, wanted.size, fileBaseline(copy.fd))) {
    beforeChange()
    await writeBlocks(copy, change)
  }
}

async function writeBlocks({ fd }: Held, change: BlockChange): Promise<void> {
  const { offset, length } = change
  for (let done = 0; done < length;) {
    const data =
      change.kind === 'write' ? change.data.subarray(done) : Buffer.alloc(Math.min(chunkBytes, length - done))
    done += (await promisify(write)(fd, data, 0, data.length, offset + done)).bytesWritten
  }
}
