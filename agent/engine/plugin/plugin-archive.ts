import { invalid } from '#base/errors.js'
import { documentBytesMax } from '../image/manifest.js'
import { TarType, type TarEntry } from '#base/tar/header.js'
import { TarReader } from '#base/tar/reader.js'
import { encodeHeader, endOfArchive, paddingFor } from '#base/tar/writer.js'

const configName = 'config.json'
const rootfsName = 'rootfs'

/** The archive of `docker plugin create`: a file `config.json` and a directory `rootfs`, in any order. */
export interface PluginArchive {
  /** The content of `rootfs`, as a layer's archive. Throws `invalid` at its end if there was no such directory. */
  layer: AsyncIterable<Uint8Array>
  /** The content of `config.json`, available once the layer was read. Throws `invalid` if there was none. */
  config(): Buffer
}

/** Splits the archive while it is read. Has the limits of layers. Throws `TarError` for a damaged archive. */
export function splitPluginArchive(archive: AsyncIterable<Uint8Array>): PluginArchive {
  let config: Buffer | undefined
  async function* layer(): AsyncGenerator<Uint8Array, void, undefined> {
    const reader = new TarReader(archive)
    let hasRootfs = false
    try {
      for (let entry = await reader.next(); entry; entry = await reader.next()) {
        const parts = entry.name.split('/').filter((part) => part !== '' && part !== '.')
        if (parts.length === 1 && parts[0] === configName) config = await reader.readAll(documentBytesMax, configName)
        if (parts[0] !== rootfsName) continue
        hasRootfs = true
        yield* renameEntry(reader, entry, parts.slice(1).join('/'))
      }
    } finally {
      await reader.close()
    }
    if (!hasRootfs) throw invalid('no rootfs found')
    yield endOfArchive()
  }
  return {
    layer: layer(),
    config: () => {
      if (!config) throw invalid('config not found')
      return config
    },
  }
}

/** The entry with its content, under its name in the directory. */
async function* renameEntry(
  reader: TarReader,
  entry: TarEntry,
  name: string,
): AsyncGenerator<Uint8Array, void, undefined> {
  // Hard links contain their target's name in the archive. Targets elsewhere are refused when it is unpacked.
  const linkName = entry.type === TarType.link ? entry.linkName.replace(/^(\.?\/)*rootfs\//, '') : entry.linkName
  yield encodeHeader({ ...entry, name: name === '' ? './' : name, linkName, type: entry.type })
  for (let chunk = await reader.read(); chunk; chunk = await reader.read()) yield Buffer.from(chunk)
  yield paddingFor(entry.size)
}
