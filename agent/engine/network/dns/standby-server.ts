import { readdirSync, statSync } from 'node:fs'
import { delay, type Clock } from '#base/clock.js'
import { nullLogger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { inNetns } from '../../kernel/netns.js'
import { DnsService } from './dns-service.js'
import type { OverlayNames } from './overlay-names.js'
import { readSavedNames, readSavedOverlayNames, socketsOf } from './saved-names.js'

const checkEveryMs = 2_000

/**
 * Runs as the child of the holder of the name servers' sockets, while no daemon does. Answers from the last daemon's
 * files until the signal is aborted, a daemon has another holder, or the last of the containers has ended.
 * `overlayNames` is empty, and only reads the saved names.
 */
export async function serveSavedNames(
  folder: string,
  overlayNames: OverlayNames,
  clock: Clock,
  rng: Rng,
  signal: AbortSignal,
): Promise<void> {
  const holderPid = process.ppid
  const saved = readSavedNames(folder)
  if (saved?.holder.pid !== holderPid) return
  const { clients, hostNetns } = saved
  const networks = new Map(saved.networks.map((one) => [one.network.id, one]))
  const sockets = new Map(clients.map(({ containerId }, index) => [containerId, socketsOf(index)]))
  using dns = new DnsService({
    overlayNames,
    network: (id) => networks.get(id)?.network,
    endpointsOf: (id) => networks.get(id)?.endpoints ?? [],
    onHost: (act) => (hostNetns === undefined ? act() : inNetns(hostNetns, act)),
    inherited: { overlayNames: readSavedOverlayNames(folder, overlayNames), sockets },
    clock,
    rng,
    log: nullLogger,
  })
  for (const { containerId, path, endpoints, settings } of clients) dns.changed(containerId, path, endpoints, settings)
  const paths = clients.map(({ path }) => path)
  do await delay(clock, checkEveryMs, signal).catch(() => undefined)
  while (!signal.aborted && readSavedNames(folder)?.holder.pid === holderPid && hasProcesses(paths))
  await dns.drain()
}

/** Whether a process runs in one of these network namespaces. Their files stay when containers end without a daemon. */
function hasProcesses(paths: readonly string[]): boolean {
  const inodes = new Set(paths.flatMap((path) => inodeOf(path) ?? []))
  return readdirSync('/proc').some((name) => /^\d+$/.test(name) && inodes.has(inodeOf(`/proc/${name}/ns/net`) ?? -1))
}

function inodeOf(path: string): number | undefined {
  try {
    return statSync(path).ino
  } catch {
    // The process has ended, or belongs to somebody else.
    return undefined
  }
}
