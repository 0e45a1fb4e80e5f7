import { flag } from '#base/flags.js'
import { usualSocket } from '../../migrate/hosts.js'

export const from = flag.list(`Docker's socket on the hosts, or NODE=PATH for one of them (default ${usualSocket})`, {
  valueName: 'path',
})
export const timeout = flag.duration(
  'How long the services may take to become healthy (default 2m, or longer if their health checks allow it)',
)
export const skipAnonymousVolumes = flag.bool('Start services without the files in their anonymous volumes')

/** Undefined without `--timeout`. */
export function timeoutMsOf(ns: number | undefined): number | undefined {
  return ns === undefined ? undefined : ns / 1e6
}
