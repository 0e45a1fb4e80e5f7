import type { StatsFs } from 'node:fs'
import { asSentence } from '#base/sentence.js'
import type { CgroupSupport } from '#engine/runtime/cgroup/support.js'
import { lowShare } from '#engine/volume/room.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { shortageOf } from '#node/space-watch.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'
import type { HostLack } from '../host-lack.js'
import { ok } from './finding.js'

/** Keeps a host's report within the size that managers accept. */
export const startFailuresMax = 10
/** A disk with less than this share free is as good as full. */
const emptyShare = 0.02
/** A disk that has less than both is about to be full. */
const urgentShare = 0.05
const urgentBytes = 5e9

export function missingPart({ part, fault, isPredicate, remedy }: HostLack): Finding {
  return {
    Check: part,
    Level: 'problem',
    Message: asSentence(isPredicate ? `${part} ${fault}` : fault),
    ...(remedy !== undefined && { Remedy: asSentence(remedy) }),
  }
}

/** `text` is the content of /proc/cgroups. Without these controllers, containers have no limits. */
export function controllerFinding(text: string): Finding {
  const enabled = new Set(
    text
      .split('\n')
      .map((line) => line.split(/\s+/))
      .flatMap(([name = '', , , on]) => (on === '1' ? [name] : [])),
  )
  const missing = ['cpu', 'memory', 'pids'].filter((name) => !enabled.has(name))
  if (missing.length === 0) return ok('limits', 'of CPU, memory and processes work')
  return {
    Check: 'limits',
    Level: 'warning',
    Message: `The kernel cannot limit ${missing.join(' and ')} of containers.`,
    Remedy: `Boot it with "${missing.map((name) => `cgroup_enable=${name}`).join(' ')}".`,
  }
}

/** Checks the cgroup controllers of a daemon without root, which has only what the host delegates to its user. */
export function delegatedFinding({ cpu, memory, pids }: Pick<CgroupSupport, 'cpu' | 'memory' | 'pids'>): Finding {
  const missing = Object.entries({ cpu, memory, pids }).flatMap(([name, isThere]) => (isThere ? [] : [name]))
  if (missing.length === 0) return ok('limits', 'of CPU, memory and processes work')
  return {
    Check: 'limits',
    Level: 'warning',
    Message: `This host does not let its users limit ${missing.join(' and ')} of containers.`,
    Remedy: 'Run skepd with "systemctl --user" on a host with cgroup v2, and set Delegate= for user@.service.',
  }
}

/** `limitsTasks` says whether the node takes no tasks while this disk is full. */
export function diskFinding(path: string, stats: StatsFs, { limitsTasks = true } = {}): Finding {
  const { bsize, blocks, bavail, files, ffree } = stats
  const bytes = blocks === 0 ? 1 : bavail / blocks
  // Some file systems have no limit of files.
  const inodes = files === 0 ? 1 : ffree / files
  const share = Math.min(bytes, inodes)
  const free = `${path} has ${((bavail * bsize) / 1e9).toFixed(1)} GB free (${Math.floor(bytes * 100)}%)`
  if (share >= lowShare) return ok('disk', free)
  const left = inodes < bytes ? `${path} has room for only ${ffree} more files (${Math.floor(inodes * 100)}%)` : free
  const isShort = shortageOf(path, stats) !== undefined
  return {
    Check: 'disk',
    Level:
      isShort || share < emptyShare || (bytes < urgentShare && bavail * bsize < urgentBytes) ? 'problem' : 'warning',
    Message: isShort && limitsTasks ? `${left}. That is too little for new tasks of a swarm.` : `${left}.`,
    Remedy: problemCodes['disk-filling'].remedy,
  }
}

/** Compares the default bridge with the device of the default route. */
export function mtuFinding(uplink: { name: string; mtu: number } | undefined, bridgeMtu: number): Finding {
  if (!uplink) return ok('mtu', 'this host has no default route')
  if (uplink.mtu >= bridgeMtu) return ok('mtu', `${uplink.mtu} on ${uplink.name}`)
  return {
    Check: 'mtu',
    Level: 'warning',
    Message: `The MTU is ${bridgeMtu} on the default network, but ${uplink.mtu} on ${uplink.name}. Large packets may be dropped.`,
    Remedy: `Set "mtu" to ${uplink.mtu} in daemon.json, and restart skepd.`,
  }
}

export interface StartFailure {
  name: string
  reason: string
  /** Set unless the start is retried. */
  remedy?: string
}

/** Containers or plugins that should run, and cannot start. */
export function startFindings(kind: 'container' | 'plugin', failures: readonly StartFailure[]): Finding[] {
  const messages = failures
    .slice(0, startFailuresMax)
    .map(({ name, reason }) => `${name} is down. ${asSentence(reason)}`)
  if (failures.length > messages.length) messages.push(`${failures.length - messages.length} more ${kind}s are down.`)
  return messages.map((Message, at) => ({
    Check: `${kind}s`,
    Level: 'problem',
    Message,
    Remedy: (at < startFailuresMax && failures[at]?.remedy) || problemCodes['start-failing'].remedy,
    Code: 'start-failing',
    Key: at < startFailuresMax ? `${kind}/${failures[at]?.name}` : kind,
  }))
}
