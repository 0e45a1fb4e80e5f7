const readableLengthMax = 80

/**
 * The name of a bound directory or file in snapshots, such as `_srv_shop_db-1f0c3a9e5b7d2c48`. No volume's name begins
 * with an underscore. The hash (FNV-1a) tells paths apart whose readable parts are the same.
 */
export function directoryNameOf(path: string): string {
  const clean = path
    .split('/')
    .filter((part) => part !== '' && part !== '.')
    .join('/')
  let hash = 0xcbf29ce484222325n
  for (const byte of new TextEncoder().encode(clean)) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n)
  return `_${clean.replace(/[^\w.-]/g, '_').slice(-readableLengthMax)}-${hash.toString(16).padStart(16, '0')}`
}

export function isDirectoryName(name: string): boolean {
  return /^_[\w.-]+$/.test(name)
}

/** A bound file has this name in its directory of a snapshot, and in a volume that is restored from it. */
export const singleFileName = 'file'
