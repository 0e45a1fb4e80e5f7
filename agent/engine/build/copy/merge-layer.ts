import { readdirSync } from 'node:fs'
import { TimeSlice } from '#base/time-slice.js'
import { removeTree } from '#sys/remove-tree.js'
import { layerOf } from '../../snapshot/layer-archive.js'
import { osPath } from '../../snapshot/paths.js'
import { TarReader } from '#base/tar/reader.js'
import { opaqueMark, TreeWriter, WhiteoutMode, whiteoutPrefix } from '../../snapshot/tree-writer.js'

/** Applies the layer in `layerFolder`, with its whiteouts, to the file system at `root`. */
export async function mergeLayer(root: string, layerFolder: string, signal: AbortSignal): Promise<void> {
  const reader = new TarReader(layerOf({ upper: layerFolder }))
  const writer = new TreeWriter(root, WhiteoutMode.plain)
  const slice = new TimeSlice()
  const read = async (): Promise<Buffer | undefined> => {
    signal.throwIfAborted()
    return reader.read()
  }
  for (let entry = await reader.next(); entry; entry = await reader.next()) {
    const slash = entry.name.lastIndexOf('/') + 1
    const name = entry.name.slice(slash)
    const folder = osPath(`${root}/${entry.name.slice(0, slash)}`)
    if (name === opaqueMark) {
      // Process it before the layer's own files in the directory.
      for (const inside of readdirSync(folder, 'buffer')) await removeTree(Buffer.concat([Buffer.from(folder), inside]))
    } else if (name.startsWith(whiteoutPrefix)) {
      await removeTree(Buffer.concat([Buffer.from(folder), Buffer.from(name.slice(whiteoutPrefix.length), 'latin1')]))
    } else await writer.add(entry, read)
    const pause = slice.pause()
    if (pause) await pause
  }
  await writer.finish(slice)
}
