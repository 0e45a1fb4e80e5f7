import { mkdirSync } from 'node:fs'
import { mount } from '#engine/kernel/mount.js'
import type { LabHost } from '../lab/lab-host.js'

/** Puts a host's exec root in memory, as /run is on a real host. Closing the lab unmounts it. */
export function mountExecRoot({ execRoot }: LabHost): void {
  mkdirSync(execRoot, { recursive: true })
  mount({ source: 'tmpfs', target: execRoot, type: 'tmpfs', data: 'mode=711' })
}
