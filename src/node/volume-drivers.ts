import { encodeJson } from '#base/json-bytes.js'
import type { VolumeDriver } from '#model/data/volume-driver.js'
import type { Volume } from '#model/engine-api/volume.js'

/** The volumes of this host. */
export interface KnownVolumes {
  has(name: string): boolean
  inspect(name: string): Promise<Pick<Volume, 'Driver' | 'Options'>>
}

/** Answers a manager's question about one of this host's volumes: see `volumeDriverQuestion`. */
export async function answerVolumeDriver(volumes: KnownVolumes, body: Uint8Array): Promise<Uint8Array> {
  const name = Buffer.from(body).toString('utf8')
  const volume = volumes.has(name) ? await volumes.inspect(name) : undefined
  const driver: VolumeDriver | null = volume ? { name: volume.Driver ?? '', options: volume.Options ?? {} } : null
  return encodeJson(driver)
}
