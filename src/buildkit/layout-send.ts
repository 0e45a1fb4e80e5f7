import { TarType } from '#base/tar/header.js'
import { copyLimits, TarReader } from '#base/tar/reader.js'
import type { ClientSession } from './backend.js'
import { writeBlob } from './content-store.js'

/** The client's store for an output without an archive. */
const store = 'export'

/**
 * Writes the blobs of an OCI layout, given as an archive, to a client's directory. The client writes the index itself.
 */
export async function sendLayout(
  session: ClientSession,
  archive: AsyncIterable<Uint8Array>,
  sent: (bytes: number) => void,
  signal: AbortSignal,
): Promise<void> {
  const reader = new TarReader(archive, copyLimits)
  let uploads = 0
  try {
    for (let entry = await reader.next(); entry; entry = await reader.next()) {
      if (entry.type === TarType.file && entry.name.startsWith('blobs/'))
        sent((await writeBlob(session, store, `skep-${uploads++}`, reader.content(), signal)).size)
    }
    await reader.drain()
  } finally {
    await reader.close()
  }
}
