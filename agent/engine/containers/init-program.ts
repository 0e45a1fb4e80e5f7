import { accessSync, constants } from 'node:fs'
import { invalid } from '#base/errors.js'
import { hostPrograms, installAdvice } from '#model/hosts/host-programs.js'

/** Where distributions install small init programs. */
const usualPaths = hostPrograms.init.files.flat()

/** The host's program for `--init`. Throws `invalid` with the package's name if there is none. */
export function initProgramPath(configured: string | undefined): string {
  const found = (configured === undefined ? usualPaths : [configured]).find(isExecutable)
  if (found !== undefined) return found
  throw invalid(
    configured === undefined
      ? `no init program for --init on this host; ${installAdvice(hostPrograms.init)}, or set --init-path`
      : `the init program ${configured} cannot be run; install it or correct --init-path`,
  )
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK)
    return true
  } catch {
    return false
  }
}
