import type { Context } from '../../context.js'
import { ExitError } from '../../errors.js'
import { askYesNo } from '../../prune.js'
import { escapeInLines } from '../../terminal-text.js'

/** Names the managers that a forced new cluster drops, and asks on a terminal. A script gets the warning alone. */
export async function confirmDroppedManagers(context: Context): Promise<void> {
  const { Swarm: swarm } = await context.api.system.info()
  // Docker's engine, and a daemon whose manager cannot start, know only addresses.
  const dropped =
    swarm?.Skep?.OtherManagers?.map(({ Hostname, Addr }) => `${Hostname} (${Addr})`) ??
    (swarm?.RemoteManagers ?? []).filter(({ NodeID }) => NodeID !== swarm?.NodeID).map(({ Addr }) => Addr)
  if (dropped.length === 0) return
  const managers = `${dropped.length === 1 ? 'manager' : 'managers'} ${dropped.join(', ')}`
  context.stderr.write(
    escapeInLines(
      `WARNING: this drops the ${managers}. If this host is only disconnected from a working majority, there will be two swarms.\n`,
    ),
  )
  if (context.stdin.isTTY && context.stdout.isTTY && !(await askYesNo(context, 'Force a new swarm?')))
    throw new ExitError(1, 'no new swarm was forced')
}
