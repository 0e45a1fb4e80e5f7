import { accessSync, constants } from 'node:fs'
import { join } from 'node:path'
import { invalid } from '#base/errors.js'
import { userSocketName } from '#client/host.js'
import type { DaemonFlags } from '../flags.js'

/** The default paths of an ordinary user's daemon, like the paths of Docker's rootless mode. Throws `invalid`. */
export function defaultUserPaths(env: NodeJS.ProcessEnv): Partial<DaemonFlags> {
  const home = folderIn(env, 'HOME', 'set it to the home directory')
  const runtime = folderIn(
    env,
    'XDG_RUNTIME_DIR',
    'log in by SSH or at a terminal instead of using su or sudo, or set it to a directory that only this user can enter',
  )
  const config = join(env['XDG_CONFIG_HOME'] || join(home, '.config'), 'skep')
  return {
    'config-file': join(config, 'daemon.json'),
    'data-root': join(env['XDG_DATA_HOME'] || join(home, '.local/share'), 'skep'),
    'exec-root': join(runtime, 'skep'),
    pidfile: join(runtime, 'skep.pid'),
    host: [`unix://${join(runtime, userSocketName)}`],
    // The user's own.
    group: '',
    tlscacert: join(config, 'ca.pem'),
    tlscert: join(config, 'cert.pem'),
    tlskey: join(config, 'key.pem'),
  }
}

/** Flags that were not given get the user's paths. */
export function withUserPaths(flags: DaemonFlags, given: ReadonlySet<string>, env: NodeJS.ProcessEnv): DaemonFlags {
  const paths = Object.entries(defaultUserPaths(env)).filter(([name]) => !given.has(name))
  return { ...flags, ...(Object.fromEntries(paths) as Partial<DaemonFlags>) }
}

function folderIn(env: NodeJS.ProcessEnv, name: string, remedy: string): string {
  const path = env[name] ?? ''
  if (path === '') throw invalid(`skepd without root needs the variable ${name}: ${remedy}`)
  try {
    accessSync(path, constants.W_OK | constants.X_OK)
  } catch (thrown) {
    throw invalid(`skepd without root cannot write to ${path}, the directory in ${name}: ${remedy}`, thrown)
  }
  return path
}
