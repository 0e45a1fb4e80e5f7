import { readFileSync, readlinkSync, realpathSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { parseListenAddress, type SocketActivation } from '#api/listen.js'

/**
 * The unix sockets that the service manager listens on for this daemon: their descriptors by path. An address of the
 * API that has one uses it, so that systemd's socket unit needs no other settings of the daemon.
 */
export function activatedSockets(activation: SocketActivation): Map<string, number> {
  if (Number(activation.env['LISTEN_PID']) !== activation.pid) return new Map()
  const paths = unixSocketPaths()
  return new Map(
    parseListenAddress('fd://', false, activation).flatMap((address): [string, number][] => {
      const path = address.kind === 'fd' ? paths.get(inodeOf(address.fd)) : undefined
      return path === undefined || address.kind !== 'fd' ? [] : [[plainPath(path), address.fd]]
    }),
  )
}

/** The path without links in its directories, so that `/var/run/skep.sock` and `/run/skep.sock` are the same. */
export function plainPath(path: string): string {
  try {
    return join(realpathSync(dirname(path)), basename(path))
  } catch {
    return path
  }
}

/** Empty if the descriptor is closed or something else. */
function inodeOf(fd: number): string {
  try {
    return /^socket:\[(\d+)\]$/.exec(readlinkSync(`/proc/self/fd/${fd}`))?.[1] ?? ''
  } catch {
    return ''
  }
}

/** By inode number, from /proc/net/unix. */
function unixSocketPaths(): Map<string, string> {
  const lines = readFileSync('/proc/self/net/unix', 'utf8').split('\n')
  return new Map(
    lines.flatMap((line): [string, string][] => {
      const [, inode = '', path = ''] = /^(?:\S+ +){6}(\d+) (\/.*)$/.exec(line) ?? []
      return path === '' ? [] : [[inode, path]]
    }),
  )
}
