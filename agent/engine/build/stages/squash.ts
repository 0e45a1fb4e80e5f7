import { chainIds } from '../../image/descriptor.js'
import { shortId } from '#base/short-id.js'
import { makeImage } from '../../image/image-make.js'
import type { ImageRecord } from '../../image/image-record.js'
import { topChain } from '../../image/image-store.js'
import { packChanges } from '../../image/layer-packer.js'
import type { HistoryEntry } from '../../image/manifest.js'
import type { BuildDeps } from '../build-options.js'

/**
 * Combines all layers above an image's base into one: applies each to the base's file system, and the difference is the
 * new layer. The history keeps the steps.
 */
export async function squash(
  { store, ids, files }: Pick<BuildDeps, 'store' | 'ids' | 'files'>,
  image: ImageRecord,
  base: ImageRecord | undefined,
  createdMs: number | undefined,
  signal: AbortSignal,
): Promise<ImageRecord> {
  const below = base?.layers.length ?? 0
  if (image.layers.length - below < 2) return image
  const { snapshots } = store
  const key = ids.hexId()
  await snapshots.prepare(key, base && topChain(base), { temporary: true })
  try {
    const root = await snapshots.mount(key)
    await files.mergeLayer(
      {
        root,
        layers: chainIds(image.config.rootfs.diff_ids)
          .slice(below)
          .map((chainId) => snapshots.layer(chainId).folder),
      },
      signal,
    )
    const known = base?.config.history?.length ?? 0
    // Without their layers, the steps must not count as cached for `--cache-from`.
    const toEmptyEntry = ({ 'skep.step': _key, ...entry }: HistoryEntry): HistoryEntry => ({
      ...entry,
      empty_layer: true,
    })
    const history = (image.config.history ?? []).map((one, n) => (n < known ? one : toEmptyEntry(one)))
    const parent: ImageRecord = {
      ...(base ?? image),
      layers: image.layers.slice(0, below),
      config: {
        ...image.config,
        history,
        rootfs: { ...image.config.rootfs, diff_ids: image.config.rootfs.diff_ids.slice(0, below) },
      },
    }
    const { layer, packed } = await packChanges(store, { upper: snapshots.view(key).upper }, signal)
    return await makeImage(
      store,
      {
        parent,
        layer,
        unpacked: { key, packed },
        config: structuredClone(image.config.config ?? {}),
        platform: image.config,
        step: { comment: `merge ${image.id} to ${base?.id ?? 'scratch'}`, created_by: `squash ${shortId(image.id)}` },
        names: [],
        saveLater: true,
        ...(image.config.author !== undefined && { author: image.config.author }),
        ...(createdMs !== undefined && { createdMs }),
      },
      signal,
    )
  } finally {
    await snapshots.removeWritable(key)
  }
}
