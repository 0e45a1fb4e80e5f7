import { UnaryClient, type UnaryTarget } from './unary-client.js'

/** Where callers write, and how a value is encoded there. */
export interface WriteTarget extends UnaryTarget {
  request(value: Buffer): Buffer
  /** The processor time that all members have used. */
  cpuMs(): number
}

export interface Written {
  tookMs: number[]
  seconds: number
  /** The processor time of all members. */
  cpuMs: number
}

/** Where a member of skep's group takes a value. It answers when the value is committed. */
export const memberPutPath = '/skep.bench/Put'

/** Lets `callers` write values one after another for a while, each when the one before was answered. */
export async function write(
  target: WriteTarget,
  valueBytes: number,
  callers: number,
  durationMs: number,
): Promise<Written> {
  using client = await UnaryClient.connect(target)
  const message = target.request(Buffer.alloc(valueBytes, 7))
  const tookMs: number[] = []
  const cpuBeforeMs = target.cpuMs()
  const startMs = performance.now()
  const caller = async (): Promise<void> => {
    while (performance.now() - startMs < durationMs) {
      const sentMs = performance.now()
      await client.ask(message)
      tookMs.push(performance.now() - sentMs)
    }
  }
  await Promise.all(Array.from({ length: callers }, caller))
  return { tookMs, seconds: (performance.now() - startMs) / 1000, cpuMs: target.cpuMs() - cpuBeforeMs }
}
