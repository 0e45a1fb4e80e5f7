import { invalid, messageOf } from '#base/errors.js'
import { buildkit } from './gen/buildkit.js'

const { Op } = buildkit.control
const opsMax = 10_000
const imagePrefix = 'docker-image://'

type Source = buildkit.control.ISourceOp

/** The files at an address: of a repository or an image, or a file or an archive from a server. */
export interface RemoteFiles {
  /** As in `--build-context`: `docker-image://NAME`, or a URL. */
  address: string
  /** The name that the client gives to a downloaded file. Undefined if all files go to the root. */
  fileName?: string
  checksum?: string
}

/** Decodes a compiled graph (LLB: github.com/moby/buildkit, solver/pb/ops.proto). Throws `invalid`. */
export function decodeGraph(def: readonly Uint8Array[] | null | undefined): buildkit.control.Op[] {
  if ((def?.length ?? 0) > opsMax) throw invalid(`a compiled graph has at most ${opsMax} steps`)
  return (def ?? []).map((data) => {
    try {
      return Op.decode(data)
    } catch (cause) {
      throw invalid(`a compiled graph cannot be read: ${messageOf(cause)}`, cause)
    }
  })
}

/**
 * The address from which a graph gets files, if it does nothing else. Clients send such a graph to look into a context
 * before they build it. Undefined for any other.
 */
export function remoteFiles(def: readonly Uint8Array[] | null | undefined): RemoteFiles | undefined {
  const ops = decodeGraph(def)
  if (ops.length === 0) return undefined
  // The last step only refers to the one that is meant.
  const [source, copy, ...others] = ops.slice(0, -1)
  const files = source?.source && others.length === 0 ? filesOf(source.source) : undefined
  if (files && !copy) return files
  const [action, ...more] = copy?.file?.actions ?? []
  if (files?.fileName !== undefined && action?.copy?.unpack === true && more.length === 0) {
    const { address, checksum } = files
    return { address, ...(checksum !== undefined && { checksum }) }
  }
  return undefined
}

/** Undefined for sources of the client, and for those with unknown demands. */
export function filesOf({ identifier, attrs }: Source): RemoteFiles | undefined {
  const given = new Map(Object.entries(attrs ?? {}))
  const address = identifier ?? ''
  if ([...given.keys()].some((name) => /\.(sig|bundle|checkoutbundle|header)\b/.test(name))) return undefined
  if (address.startsWith(imagePrefix)) return { address }
  if (/^https?:\/\//.test(address)) {
    const checksum = given.get('http.checksum')
    return { address, fileName: given.get('http.filename') ?? 'file', ...(checksum !== undefined && { checksum }) }
  }
  if (!address.startsWith('git://')) return undefined
  const [, own = '', ref = '', folder = ''] = /^([^#]*)(?:#([^:]*)(?::(.*))?)?$/s.exec(address) ?? []
  const remote = given.get('git.fullurl') ?? own
  const query = new URLSearchParams({
    ...(ref !== '' && { ref }),
    ...(folder !== '' && { subdir: folder }),
    ...(given.has('git.checksum') && { checksum: given.get('git.checksum') ?? '' }),
    ...(given.get('git.keepgitdir') === 'true' && { 'keep-git-dir': '1' }),
    ...(given.get('git.skipsubmodules') === 'true' && { submodules: '0' }),
  })
  // Without its ending, an address on a web server would name a file.
  const ending = /^https?:/.test(remote) && !remote.endsWith('.git') ? '.git' : ''
  return { address: `${remote}${ending}${query.size > 0 ? `?${query.toString()}` : ''}` }
}

/** A Dockerfile whose result has these files alone. Throws `invalid` for a name that no image can have. */
export function dockerfileFor({ address, fileName, checksum }: RemoteFiles): string {
  if (address.startsWith(imagePrefix)) {
    const name = address.slice(imagePrefix.length)
    if (!/^[\w./:@-]+$/.test(name)) throw invalid(`invalid name of an image: ${JSON.stringify(name)}`)
    return `FROM ${name}\n`
  }
  const words = [address, `/${fileName ?? ''}`].map((word) => word.replace(/[\\$]/g, '\\$&'))
  // The address of a repository has its commit, and nothing there is unpacked.
  const isDownload = /^https?:/.test(address) && !/\.git(\?|$)/.test(address)
  const flags = isDownload
    ? [...(checksum === undefined ? [] : [`--checksum=${checksum}`]), ...(fileName === undefined ? ['--unpack'] : [])]
    : []
  return `FROM scratch\n${['ADD', ...flags, JSON.stringify(words)].join(' ')}\n`
}
