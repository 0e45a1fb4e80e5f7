import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { availableParallelism, release, totalmem } from 'node:os'
import { join } from 'node:path'
import { capabilitiesOfMask } from '../runtime/bundle/capabilities.js'
import { isInUserNamespace, lastId } from '../kernel/own-users.js'
import { lowestOomScoreAdj } from '../kernel/process.js'
import type { HostFacts } from './context.js'

/** Reads the properties of this host. */
export function readHostFacts(): HostFacts {
  return {
    arch: process.arch,
    kernel: release(),
    cpus: availableParallelism(),
    memoryBytes: totalmem(),
    seccomp: existsSync('/proc/sys/kernel/seccomp'),
    capabilities: capabilitiesOfMask(
      /^CapBnd:\s*([0-9a-f]+)$/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0',
    ),
    thermalFolders: thermalFolders('/sys/devices/system/cpu'),
    lowestOomScoreAdj: lowestOomScoreAdj(),
    ...(isInUserNamespace() && { lastGroup: lastId(readFileSync('/proc/self/gid_map', 'utf8')) }),
  }
}

/** The `thermal_throttle` directory of each CPU that has one. */
export function thermalFolders(cpuRoot: string): string[] {
  const numbers = readdirSync(cpuRoot).flatMap((name) => /^cpu(\d+)$/.exec(name)?.[1] ?? [])
  return numbers
    .sort((a, b) => Number(a) - Number(b))
    .map((number) => join(cpuRoot, `cpu${number}`, 'thermal_throttle'))
    .filter((folder) => existsSync(folder))
}
