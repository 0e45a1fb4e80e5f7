import { closeSync, openSync, unlinkSync } from 'node:fs'
import { makeNode, NodeKind } from '../../kernel/mknod.js'
import { openPipe } from '../../kernel/posix-spawn.js'

/*
 * Descriptors for the streams of an exec that no client is attached to. They must not be the host's /dev/null: root in
 * the container could change its mode through them, and crun gives them to the user of the process.
 */

export interface OwnDescriptor extends Disposable {
  fd: number
}

/** See devices.txt of the kernel's manual. */
const nullDevice = { major: 1, minor: 3 }

const own = (fd: number): OwnDescriptor => ({ fd, [Symbol.dispose]: () => closeSync(fd) })

/** An input that is at its end. */
export function openEmptyInput(): OwnDescriptor {
  const { readEnd, writeEnd } = openPipe()
  closeSync(writeEnd)
  return own(readEnd)
}

/**
 * A null device that no other process has, made at `path` for a moment. Unlike a pipe, it takes output after the daemon
 * has ended, and programs such as ripgrep do not take it for piped input. Undefined where devices cannot be made or opened, as without root.
 */
export function openOwnNull(path: string, mode: 'r' | 'w'): OwnDescriptor | undefined {
  try {
    makeNode(path, NodeKind.character, 0o666, nullDevice)
    try {
      return own(openSync(path, mode))
    } finally {
      unlinkSync(path)
    }
  } catch {
    return undefined
  }
}
