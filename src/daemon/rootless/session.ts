import { isInUserNamespace } from '#engine/kernel/own-users.js'
import type { HostInterfaces } from './host-interfaces.js'
import type { RouterProgram } from './requirements.js'

/** The facts that a daemon without root keeps from before it entered its namespaces. */
export interface RootlessSession {
  /** The directory where it was started, for relative paths. */
  folder: string
  /** An open file whose lock keeps the namespaces until the daemon uses them. */
  lock: number
  /** Lower ports of the host belong to root. */
  firstPort: number
  interfaces: HostInterfaces
  /** The program that connects the namespace with the host's network, and a process that stays in the host's. */
  router: { program: RouterProgram; pid: number; findsUdp: boolean }
}

const variable = 'SKEP_ROOTLESS'

/** The environment for the daemon in its namespaces. */
export function withSession(env: NodeJS.ProcessEnv, session: RootlessSession): NodeJS.ProcessEnv {
  return { ...env, [variable]: JSON.stringify(session) }
}

/** Removes it from the environment, which programs inherit. Undefined for a daemon with root. */
export function takeSession(env: NodeJS.ProcessEnv): RootlessSession | undefined {
  const text = env[variable]
  delete env[variable]
  return text === undefined || !isInUserNamespace() ? undefined : (JSON.parse(text) as RootlessSession)
}
