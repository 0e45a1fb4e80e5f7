import { errnoOf } from '#base/errors.js'
import { formatAddress } from './address-bytes.js'
import { decodeAttributes } from './netlink-message.js'
import { NetlinkProtocol, NetlinkSocket } from './netlink-socket.js'
import { TcpState } from './tcp-sockets.js'

/** A socket that waits for clients. */
export interface Listener {
  /** An IPv6 socket that also takes IPv4 is listed once for each family. */
  address: string
  port: number
  inode: number
}

/* Messages and structures: sock_diag(7), linux/sock_diag.h and linux/inet_diag.h. */
const byFamily = 20
const v6OnlyAttribute = 11
const [inet, inet6] = [2, 10]
const socketIdBytes = 48
const messageBytes = 72
/** A UDP socket without a peer has the state TCP_CLOSE. */
const kinds = { tcp: { number: 6, state: TcpState.listen }, udp: { number: 17, state: 7 } }

/** The listeners of the thread's network namespace. Empty if the kernel cannot list them. */
export function listListeners(protocol: keyof typeof kinds): Listener[] {
  const { number, state } = kinds[protocol]
  using socket = NetlinkSocket.open(NetlinkProtocol.socketDiagnostics)
  const listFamily = (family: number): Listener[] => {
    try {
      const messages = socket.dump({
        what: 'list listening sockets',
        type: byFamily,
        flags: 0,
        // struct inet_diag_req_v2
        body: (writer) => {
          writer.u8(family).u8(number).u16(0)
          writer.u32(1 << state)
          for (let at = 0; at < socketIdBytes; at++) writer.u8(0)
        },
      })
      return messages.flatMap(({ payload }) => decodeListeners(payload))
    } catch (thrown) {
      if (['ENOENT', 'EOPNOTSUPP', 'ENOTSUP'].includes(errnoOf(thrown) ?? '')) return []
      throw thrown
    }
  }
  return [inet, inet6].flatMap(listFamily)
}

/** `struct inet_diag_msg`. */
function decodeListeners(payload: Uint8Array): Listener[] {
  const bytes = Buffer.from(payload)
  const port = bytes.readUInt16BE(4)
  const [inode = 0] = new Uint32Array(Uint8Array.from(bytes.subarray(68, messageBytes)).buffer)
  const isMapped = bytes[0] === inet6 && bytes.toString('hex', 8, 20) === '00000000000000000000ffff'
  const address = formatAddress(bytes.subarray(isMapped ? 20 : 8, bytes[0] === inet ? 12 : 24))
  const isDual = address === '::' && decodeAttributes(payload, messageBytes).get(v6OnlyAttribute)?.[0] !== 1
  return [address, ...(isDual ? ['0.0.0.0'] : [])].map((one) => ({ address: one, port, inode }))
}
