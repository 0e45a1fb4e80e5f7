import { decodeJson, encodeJson } from '#base/json-bytes.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import type { VolumeKind } from '#model/data/volume-location.js'

/** Answers the managers' question about this host's volumes: see `volumeKindsQuestion`. */
export async function answerVolumeKinds(
  volumes: Pick<VolumeStore, 'has' | 'isPlainFolder'>,
  body: Uint8Array,
): Promise<Uint8Array> {
  const names = decodeJson(body) as string[]
  const kindOf = (name: string): VolumeKind => {
    if (!volumes.has(name)) return 'missing'
    return volumes.isPlainFolder(name) ? 'local' : 'mounted'
  }
  return encodeJson(names.map(kindOf))
}
