/**
 * The filters of traffic control on lo that hand the copy of an admitted packet to the device that it came by: see
 * gate-ruleset.ts. The messages are those of linux/pkt_cls.h and linux/tc_act/tc_mirred.h.
 */
import { MessageFlag, nativeU32, readU32, type NetlinkWriter } from '../../kernel/netlink-message.js'
import { NetlinkProtocol, NetlinkSocket, type NetlinkRequest } from '../../kernel/netlink-socket.js'
import { firstWordOf, type GateDevice } from './gate-ruleset.js'

const Type = { newQdisc: 36, newFilter: 44, deleteFilter: 45, getFilter: 46 } as const
const Attribute = { kind: 1, options: 2, selector: 5, actions: 7, inputDevice: 8, parameters: 2 } as const
/** TC_H_CLSACT, its handle, and its side for outgoing packets. */
const [clsact, clsactHandle, egress] = [0xffff_fff1, 0xffff_0000, 0xffff_fff3]
const loopbackIndex = 1
/** ETH_P_ALL in network order. */
const anyProtocol = readU32(Uint8Array.of(0, 3, 0, 0))
/** TC_U32_TERMINAL, TC_ACT_STOLEN and TCA_INGRESS_REDIR. */
const [terminal, stolen, toIngress] = [1, 4, 3]
const fragmentHeader = 44

/** The filters have one of these priorities. New ones are complete before the old ones are removed. */
const priorities = [0x736b, 0x736c] as const

/** Bits of the IP header. */
interface Key {
  offset: number
  mask: number
  value: number
}

export class ReturnFilters implements Disposable {
  private readonly socket = NetlinkSocket.open(NetlinkProtocol.route)

  /** The number of the kernel's entries, for comparing. */
  count(): number {
    return this.listPriorities().length
  }

  /** Throws the kernel's error. */
  replace(devices: readonly GateDevice[]): void {
    const { socket } = this
    socket.request({
      what: 'add the queueing discipline clsact to lo',
      type: Type.newQdisc,
      flags: MessageFlag.create | MessageFlag.exclusive,
      body: (writer) => header(writer, clsact, 0, clsactHandle).attributeString(Attribute.kind, 'clsact'),
      tolerate: ['EEXIST'],
    })
    const [first, second] = priorities
    const [old, fresh] = this.listPriorities().includes(first) ? [first, second] : [second, first]
    socket.request(removal(fresh))
    for (const device of devices) {
      const isFragment = [
        { offset: 0, mask: 0xffff_ffff, value: firstWordOf(device) },
        { offset: 4, mask: 0xff00, value: fragmentHeader << 8 },
      ]
      socket.batch([addition(fresh, device), addition(fresh, device, isFragment)])
    }
    socket.request(removal(old))
  }

  /** The queueing discipline stays, because other programs may use it. */
  remove(): void {
    if (this.count() > 0) this.socket.batch(priorities.map(removal))
  }

  [Symbol.dispose](): void {
    this.socket.close()
  }

  private listPriorities(): number[] {
    return this.socket
      .dump({
        what: 'list the filters of lo',
        type: Type.getFilter,
        flags: 0,
        body: (writer) => header(writer, egress),
      })
      .map(({ payload }) => readU32(payload, 16) >>> 16)
      .filter((priority) => priorities.some((own) => own === priority))
  }
}

/** struct tcmsg. */
function header(writer: NetlinkWriter, parent: number, info = 0, handle = 0): NetlinkWriter {
  return writer.u32(0).u32(loopbackIndex).u32(handle).u32(parent).u32(info)
}

function removal(priority: number): NetlinkRequest {
  const body = (writer: NetlinkWriter): unknown => header(writer, egress, priority << 16)
  return { what: 'remove filters from lo', type: Type.deleteFilter, flags: 0, body, tolerate: ['ENOENT'] }
}

/** Without `keys`, the filter takes what has come by the device. The host's own packets have come by none. */
function addition(priority: number, { index, name }: GateDevice, keys?: readonly Key[]): NetlinkRequest {
  const inNetworkOrder = (value: number): number[] => [24, 16, 8, 0].map((shift) => (value >>> shift) & 0xff)
  const matched = keys ?? [{ offset: 0, mask: 0, value: 0 }]
  // struct tc_u32_sel, and a struct tc_u32_key for each key.
  const selector = Uint8Array.from([
    ...[terminal, 0, matched.length, ...new Uint8Array(13)],
    ...matched.flatMap(({ offset, mask, value }) => [
      ...inNetworkOrder(mask),
      ...inNetworkOrder(value),
      ...nativeU32(offset),
      ...nativeU32(0),
    ]),
  ])
  // struct tc_mirred.
  const redirect = Uint8Array.from([0, 0, stolen, 0, 0, toIngress, index].flatMap((field) => [...nativeU32(field)]))
  const writeAction = (writer: NetlinkWriter): unknown =>
    writer
      .attributeString(Attribute.kind, 'mirred')
      .nested(Attribute.options, () => writer.attribute(Attribute.parameters, redirect))
  return {
    what: `add a filter for ${name} to lo`,
    type: Type.newFilter,
    flags: MessageFlag.create | MessageFlag.exclusive,
    body: (writer) =>
      header(writer, egress, (priority << 16) | anyProtocol)
        .attributeString(Attribute.kind, 'u32')
        .nested(Attribute.options, () => {
          writer.attribute(Attribute.selector, selector)
          if (!keys) writer.attributeString(Attribute.inputDevice, name)
          writer.nested(Attribute.actions, () => writer.nested(1, () => writeAction(writer)))
        }),
  }
}
