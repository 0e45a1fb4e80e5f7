import { readFileSync } from 'node:fs'
import { signalNumber } from '#engine/containers/signals.js'
import { eventually } from '../eventually.js'

/**
 * Waits until a process has a handler for a signal. A container counts as started before its program has set one, and
 * until then the kernel drops signals to the first process of a PID namespace (pid_namespaces(7)).
 */
export async function untilHandled(pid: number | string | undefined, signal: string): Promise<void> {
  const bit = 1n << BigInt(signalNumber(signal) - 1)
  await eventually(`process ${pid} handles ${signal}`, () => {
    const mask = /^SigCgt:\s*([0-9a-f]+)$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? '0'
    return (BigInt(`0x${mask}`) & bit) !== 0n
  })
}
