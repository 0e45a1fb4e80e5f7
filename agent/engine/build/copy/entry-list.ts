import { TarType, type TarEntry } from '#base/tar/header.js'
import { tarEntry } from '#base/tar/writer.js'
import { isPacked } from '../../snapshot/entry-xattrs.js'
import type { LayerNode } from '../../snapshot/layer-tree.js'
import type { ByteString } from '../../snapshot/paths.js'

const types = Object.values(TarType)
/** The numbers of each entry: depth, type, mode, size, time, position of the content, first name. */
const fields = 7

/** The properties of an entry that the list keeps. */
interface Listed {
  type: TarType
  mode: number
  size: number
  mtimeSeconds: number
  linkName: ByteString
  /** The position of a file's content in the archive. */
  at: number | undefined
  details?: Pick<TarEntry, 'device' | 'xattrs'>
}

/**
 * A file or directory of an archive, with all that is in it. This form has few objects, because sending one for each of
 * ten thousand files to a thread would block the sender.
 */
export interface EntryList {
  /** Separated by zero bytes. */
  names: string
  numbers: Float64Array
  /** By the number of the entry. */
  linkNames: ReadonlyMap<number, ByteString>
  details: ReadonlyMap<number, Pick<TarEntry, 'device' | 'xattrs'>>
}

/** Collects entries, each directory before its content. */
export class EntryListBuilder {
  length = 0
  private readonly names: ByteString[] = []
  private numbers = new Float64Array(fields * 256)
  private readonly linkNames = new Map<number, ByteString>()
  private readonly details = new Map<number, Pick<TarEntry, 'device' | 'xattrs'>>()

  /** `depth` is the number of directories above it. `first` is the number of an earlier entry for the same file. */
  add(name: ByteString, depth: number, entry: Listed, first: number | undefined): void {
    const at = this.length * fields
    if (at === this.numbers.length) {
      const larger = new Float64Array(at * 2)
      larger.set(this.numbers)
      this.numbers = larger
    }
    const { numbers } = this
    numbers[at] = depth
    numbers[at + 1] = types.indexOf(entry.type)
    numbers[at + 2] = entry.mode
    numbers[at + 3] = entry.size
    numbers[at + 4] = entry.mtimeSeconds
    numbers[at + 5] = entry.at ?? 0
    numbers[at + 6] = first ?? -1
    if (entry.linkName !== '') this.linkNames.set(this.length, entry.linkName)
    if (entry.details) this.details.set(this.length, entry.details)
    this.names.push(name)
    this.length++
  }

  finish(): EntryList {
    const { linkNames, details } = this
    return { names: this.names.join('\0'), numbers: this.numbers.slice(0, this.length * fields), linkNames, details }
  }
}

/** The number of entries. */
export function lengthOf({ numbers }: EntryList): number {
  return numbers.length / fields
}

/** The first entry of a list with its content. `change` may change each entry. */
export function nodeOf(list: EntryList, change: (entry: TarEntry) => void): LayerNode {
  const { numbers, linkNames } = list
  const names = list.names.split('\0')
  const nodes: LayerNode[] = []
  const above: LayerNode[] = []
  for (const [n, name] of names.entries()) {
    const at = n * fields
    const number = (field: number): number => numbers[at + field] as number
    const depth = number(0)
    const first = nodes[number(6)]
    const node = first ?? newNode(types[number(1)] as TarType)
    if (!first) {
      const { entry } = node
      entry.mode = number(2)
      entry.size = number(3)
      entry.mtimeSeconds = number(4)
      if (entry.type === TarType.file) node.content = { at: number(5) }
      const linkName = linkNames.get(n)
      if (linkName !== undefined) entry.linkName = linkName
      const details = list.details.get(n)
      if (details) {
        entry.device = details.device
        const packed = [...details.xattrs].filter(([key]) => isPacked(key))
        // Buffers arrive from another thread as plain arrays.
        entry.xattrs = new Map(packed.map(([key, value]) => [key, Buffer.from(value)]))
      }
      change(entry)
    }
    nodes.push(node)
    above[depth] = node
    if (depth > 0) above[depth - 1]?.children?.set(name, node)
  }
  return nodes[0] as LayerNode
}

function newNode(type: TarType): LayerNode {
  const entry = tarEntry({ name: '', type })
  return type === TarType.directory ? { entry, children: new Map() } : { entry }
}
