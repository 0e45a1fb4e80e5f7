import { decodeAttributes, decodeList, MessageFlag, readString } from './netlink-message.js'
import type { NetlinkWriter } from './netlink-message.js'
import { NetlinkError, NetlinkProtocol, NetlinkSocket } from './netlink-socket.js'
import type { NetlinkRequest } from './netlink-socket.js'

/**
 * Elements of nftables sets and maps, directly through nfnetlink (linux/netfilter/nf_tables.h): thousands of them in
 * milliseconds. libnftables reads the whole ruleset before it changes anything.
 */

/**
 * One element. Keys and addresses are bytes as the kernel compares them. Parts of a concatenation are padded to 4
 * bytes.
 */
export interface NftElement {
  key: Uint8Array
  /** For a map: bytes, or the verdict for a verdict map. */
  value?: Uint8Array | { goto: string } | 'drop'
}

export interface ElementChange {
  action: 'add' | 'delete'
  /** In the family `inet`. */
  table: string
  set: string
  elements: readonly NftElement[]
}

const subsystem = 10
const newElements = (subsystem << 8) | 12
const getElements = (subsystem << 8) | 13
const deleteElements = (subsystem << 8) | 14
const getTables = (subsystem << 8) | 1
const inet = 1
const nestedFlag = 0x8000
/** NFT_GOTO, in network order. */
const gotoVerdict = Uint8Array.of(0xff, 0xff, 0xff, 0xfc)
/** NF_DROP. */
const dropVerdict = new Uint8Array(4)
/** The list in one message is an attribute, whose length has 16 bits. */
const perMessageMax = 500

/**
 * Changes the nftables of the namespace in which the thread opened this. Keep it open, because closing waits until the
 * kernel has cleaned up after the last transaction.
 */
export class NftElements implements Disposable {
  private readonly socket = NetlinkSocket.open(NetlinkProtocol.netfilter)

  /** Applies all changes as one transaction. Throws `NetlinkError` without changing anything. */
  change(changes: readonly ElementChange[]): void {
    this.socket.transaction(
      subsystem,
      changes.flatMap((change) => [...requestsOf(change)]),
    )
  }

  /** The names of tables in the family `inet`. */
  tables(): string[] {
    const messages = this.socket.dump({
      what: 'list tables',
      type: getTables,
      flags: 0,
      body: (writer) => writer.u8(inet).u8(0).u16(0),
    })
    return messages.map(({ payload }) => readString(decodeAttributes(payload, 4).get(1) ?? new Uint8Array()))
  }

  /** The keys of a set in the family `inet`. None if there is no such set. */
  keys(table: string, set: string): Uint8Array[] {
    const child = (bytes: Uint8Array, type: number, offset = 0): Uint8Array =>
      decodeAttributes(bytes, offset).get(type) ?? new Uint8Array()
    try {
      const messages = this.socket.dump({
        what: `list elements of ${set}`,
        type: getElements,
        flags: 0,
        body: (writer) => writer.u8(inet).u8(0).u16(0).attributeString(1, table).attributeString(2, set),
      })
      // NFTA_SET_ELEM_LIST_ELEMENTS, and in each element NFTA_SET_ELEM_KEY with NFTA_DATA_VALUE.
      return messages.flatMap(({ payload }) => decodeList(child(payload, 3, 4))).map((one) => child(child(one, 1), 1))
    } catch (thrown) {
      if (thrown instanceof NetlinkError && thrown.code === 'ENOENT') return []
      throw thrown
    }
  }

  close(): void {
    this.socket.close()
  }
  [Symbol.dispose](): void {
    this.close()
  }
}

function* requestsOf({ action, table, set, elements }: ElementChange): Generator<NetlinkRequest> {
  for (let at = 0; at < elements.length; at += perMessageMax) {
    const part = elements.slice(at, at + perMessageMax)
    yield {
      what: `${action} elements of ${set}`,
      type: action === 'add' ? newElements : deleteElements,
      flags: action === 'add' ? MessageFlag.create : 0,
      body: (writer) => {
        writer.u8(inet).u8(0).u16(0).attributeString(1, table).attributeString(2, set)
        writer.nested(3 | nestedFlag, () => {
          for (const element of part)
            writer.nested(1 | nestedFlag, () => writeElement(writer, element, action === 'add'))
        })
      },
    }
  }
}

function writeElement(writer: NetlinkWriter, { key, value }: NftElement, withValue: boolean): void {
  writer.nested(1 | nestedFlag, () => writer.attribute(1, key))
  if (!withValue || value === undefined) return
  writer.nested(2 | nestedFlag, () => {
    if (value instanceof Uint8Array) writer.attribute(1, value)
    else if (value === 'drop') writer.nested(2 | nestedFlag, () => writer.attribute(1, dropVerdict))
    else writer.nested(2 | nestedFlag, () => writer.attribute(1, gotoVerdict).attributeString(2, value.goto))
  })
}
