/** Inspects the host that `skep deploy` talks to, and offers to create a swarm there. */
import { errorCodeOf, invalid, kindOf, StatusError } from '#base/errors.js'
import { DaemonError } from '#client/http.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import type { Context } from '../../context.js'
import { ExitError } from '../../errors.js'
import { confirm } from '../../stack/consent.js'
import { escapeControls } from '../../terminal-text.js'
import { portsNotice, portsWarning } from '../swarm/ports.js'

export interface Target {
  isInSwarm: boolean
  /** Undefined for a new stack. */
  present?: StackJson | undefined
}

/** Throws with the remedy unless the daemon is a manager that can deploy, or is in no swarm at all. */
export async function inspectTarget({ api, host }: Context, stack: string): Promise<Target> {
  const { Platform: platform, Version: version = '' } = await api.system.version()
  if (platform?.Name !== 'skep')
    throw new StatusError(
      'unsupported',
      `the daemon at ${host} is not skep, but ${platform?.Name || 'another engine'} ${version}. Choose a skep daemon with -H, or unset DOCKER_HOST. "skep context ls" lists your swarms`,
    )
  try {
    return { isInSwarm: true, present: await api.stacks.inspect(stack) }
  } catch (thrown) {
    // The leader tells a deployer more about a stack that is not theirs.
    if (kindOf(thrown) === 'notFound' || kindOf(thrown) === 'forbidden') return { isInSwarm: true }
    if (!(thrown instanceof DaemonError)) throw thrown
    const { Swarm: swarm, Name: name = host } = await api.system.info()
    if (swarm?.LocalNodeState === 'inactive') return { isInSwarm: false }
    if (swarm?.LocalNodeState !== 'active' || swarm.ControlAvailable) throw thrown
    const [manager] = swarm.RemoteManagers ?? []
    const where = manager?.Addr ? `, such as ${manager.Addr.replace(/:\d+$/, '')}` : ''
    throw invalid(`${name} is a worker, which cannot deploy. Run this on a manager${where}, or choose one with -H`)
  }
}

/** Creates a swarm of one host, if the user agrees. */
export async function offerSwarm(context: Context, flags: { yes: boolean; plan: boolean }): Promise<boolean> {
  const { api, stdout, stderr } = context
  const name = escapeControls((await api.system.info()).Name ?? context.host)
  if (flags.plan) throw invalid(`${name} is in no swarm, so nothing can be planned. Create one with "skep swarm init"`)
  const statement = `${name} is in no swarm yet. A swarm runs stacks, on one host or many.`
  if (!(await confirm(context, flags, statement, `Create one on ${name}?`))) return false
  try {
    await api.swarm.init({ ListenAddr: '0.0.0.0:2377' })
  } catch (thrown) {
    // Only the user knows over which network further hosts will come.
    if (errorCodeOf(thrown) !== 'several-addresses') throw thrown
    throw new ExitError(
      1,
      `${escapeControls((thrown as Error).message)}\nRun "skep swarm init --advertise-addr ADDRESS" with the address at which other hosts reach ${name}, and deploy again.`,
    )
  }
  const info = await api.system.info()
  stdout.write(`Created a swarm, with ${name} as its manager.\n${portsNotice(info)}`)
  stderr.write(portsWarning(info))
  return true
}
