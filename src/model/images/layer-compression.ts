import { invalid, StatusError } from '#base/errors.js'
import { parseBool } from '#base/values.js'
import type { LayerCompression } from '../engine-api/build.js'

/** The highest level of each compression. Level 0 is gzip without compression, and the default of zstd. */
const levelMax = { gzip: 9, zstd: 22 } as const

/** The attributes of an output that say how layers are compressed (github.com/moby/buildkit, util/compression/attrs.go). */
export const compressionKeys = ['compression', 'compression-level', 'force-compression'] as const

/**
 * The compression that an output asks for. Undefined if layers stay as they are. Throws `unsupported` for other types
 * than gzip and zstd, and `invalid` for a wrong value.
 */
export function readCompression(
  attributes: Readonly<Partial<Record<(typeof compressionKeys)[number], string | undefined>>>,
): LayerCompression | undefined {
  const { compression, 'compression-level': levelText, 'force-compression': forceText = 'false' } = attributes
  const force = forceText === '' || parseBool(forceText)
  if (force === undefined) throw invalid(`invalid value for force-compression: ${forceText}: true or false expected`)
  if (compression === 'uncompressed') {
    if (force || levelText !== undefined)
      throw new StatusError(
        'unsupported',
        'compression=uncompressed only leaves new layers as they are: use it without compression-level and force-compression',
      )
    return undefined
  }
  if (compression === undefined && levelText === undefined && !force) return undefined
  const type = compression ?? 'gzip'
  if (type !== 'gzip' && type !== 'zstd')
    throw new StatusError('unsupported', `compression ${type} is not supported: use gzip, zstd or uncompressed`)
  const level = levelText === undefined ? undefined : /^\d{1,2}$/.test(levelText) ? Number(levelText) : NaN
  if (level !== undefined && !(level <= levelMax[type]))
    throw invalid(`invalid compression-level ${levelText}: ${type} has the levels 0 to ${levelMax[type]}`)
  return { type, ...(level !== undefined && { level }), ...(force && { force }) }
}
