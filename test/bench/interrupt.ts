import { constants } from 'node:os'
import { Lab } from '../lab/lab.js'

export const interruptSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

let removal: Promise<void> | undefined

/** Makes an interrupt remove the labs of this process, and then end it. */
export function removeLabsOnInterrupt(): void {
  for (const signal of interruptSignals)
    process.on(signal, () => void removeLabsAndExit(128 + constants.signals[signal]))
}

/** The first call decides the exit code. A bench fails when an interrupt removes its lab, and calls this again. */
export function removeLabsAndExit(code: number): Promise<void> {
  removal ??= removeLabs().finally(() => process.exit(code))
  return removal
}

/** The running bench does not know of the interrupt, and may create another lab meanwhile. */
async function removeLabs(): Promise<void> {
  for (;;) {
    const name = Lab.names().find((one) => one.startsWith(`sklab-${process.pid}-`))
    if (name === undefined) return
    await Lab.remove(name)
  }
}
