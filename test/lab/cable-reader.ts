import { join } from 'node:path'
import { messageOf } from '#base/errors.js'
import { PacketCapture, type FilterInstruction } from '../support/networks/packet-capture.js'
import type { LabHost } from './lab-host.js'
import type { Lab } from './lab.js'

const readEveryMs = 100
/** BPF_LD | BPF_W | BPF_ABS, BPF_JMP | BPF_JEQ | BPF_K and BPF_RET | BPF_K (linux/bpf_common.h). */
const [loadWord, jumpIfEqual, keepBytes] = [0x20, 0x15, 0x06]
/** SKF_AD_OFF + SKF_AD_PKTTYPE (linux/filter.h), and PACKET_OUTGOING. */
const [packetType, outgoing] = [0xfffff004, 4]
/** The offsets of the last four bytes of a frame's two hardware addresses. */
const [destinationTail, sourceTail] = [2, 8]

/**
 * Searches every frame from one of the lab's hosts to another for marked bytes, as somebody at the provider's switch could.
 * The kernel leaves out what the hosts exchange with the machines outside.
 */
export class CableReader implements Disposable {
  private readonly found = new Map<string, string>()
  private failure: string | undefined
  private readonly timer = setInterval(() => this.read(), readEveryMs).unref()

  private constructor(
    private readonly capture: PacketCapture,
    private readonly marks: readonly string[],
  ) {}

  static async start(lab: Lab, marks: readonly string[]): Promise<CableReader> {
    const filter = keepBetween(await Promise.all(lab.hosts.map(readAddressTail)))
    return new CableReader(new PacketCapture(join(lab.folder, 'underlay'), filter), marks)
  }

  /** The marks since the last call, each with the start of a frame that had it, in hex. Throws if a frame was missed. */
  takeMarks(): Map<string, string> {
    this.read()
    if (this.failure !== undefined) throw new Error(`cannot read the whole cable: ${this.failure}`)
    const found = new Map(this.found)
    this.found.clear()
    return found
  }

  [Symbol.dispose](): void {
    clearInterval(this.timer)
    this.capture[Symbol.dispose]()
  }

  private read(): void {
    try {
      for (const frame of this.capture.take())
        for (const mark of this.marks)
          if (!this.found.has(mark) && frame.includes(mark)) this.found.set(mark, frame.toString('hex', 0, 128))
    } catch (thrown) {
      this.failure ??= messageOf(thrown)
    }
  }
}

/** Hardware addresses decide, because a host may pass a packet on with the client's IP address. */
function keepBetween(tails: readonly number[]): FilterInstruction[] {
  const discard: FilterInstruction = [keepBytes, 0, 0, 0]
  const requireHost = (offset: number): FilterInstruction[] => [
    [loadWord, 0, 0, offset],
    ...tails.map((tail, at): FilterInstruction => [jumpIfEqual, tails.length - at, 0, tail]),
    discard,
  ]
  return [
    // The switch sees each frame a second time when it leaves.
    [loadWord, 0, 0, packetType],
    [jumpIfEqual, 0, 1, outgoing],
    discard,
    ...requireHost(destinationTail),
    ...requireHost(sourceTail),
    [keepBytes, 0, 0, 0xffffffff],
  ]
}

/** A host behind NAT is on the cable with its router's address. */
async function readAddressTail(host: LabHost): Promise<number> {
  const { netns } = host.router ?? host
  const text = await host.runOk('nsenter', [`--net=${netns}`, 'ip', '-json', 'link', 'show', 'eth0'])
  const [{ address }] = JSON.parse(text) as [{ address: string }]
  return Buffer.from(address.replaceAll(':', ''), 'hex').readUInt32BE(2)
}
