import type { Stats } from 'node:fs'

/** The command line also runs on Windows, while daemons, containers and archives always follow Linux. */
export const isWindows = (): boolean => process.platform === 'win32'

/** A local path with the separators of archives and containers. Elsewhere than on Windows, a backslash is part of a name. */
export function withSlashes(path: string): string {
  return isWindows() ? path.replaceAll('\\', '/') : path
}

/** Windows has no bit for executables, so all files get it, as from Docker's client. Only the owner may write. */
export function archiveModeOf({ mode }: Stats): number {
  return isWindows() ? (mode & 0o755) | 0o111 : mode & 0o7777
}

/** What the names of a file have in common. Undefined if it has one, and on Windows, whose ids are too large for a number. */
export function hardLinkIdOf({ nlink, dev, ino }: Stats): string | undefined {
  return nlink > 1 && !isWindows() ? `${dev}:${ino}` : undefined
}
