import { conflict } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { isAtLeast } from '#model/release.js'
import { failoverSettings, failoverSince } from '#model/settings/failover-settings.js'

/** A user who may not see the nodes knows only this daemon. If a manager is older, the leader then refuses. */
export async function hasNodesBefore(api: EngineApi, release: string): Promise<boolean> {
  const nodes = await api.nodes.list({}).catch(() => [])
  const versions = nodes.flatMap(({ Description, Status, Spec }) =>
    Status?.State === 'down' && Spec?.Role !== 'manager' ? [] : (Description?.Engine?.EngineVersion ?? []),
  )
  if (versions.length === 0) versions.push((await api.system.info()).ServerVersion ?? '')
  return versions.some((version) => !isAtLeast(version, release))
}

/** An older leader would store the label of `x-failover` like any other, and keep no copy. Throws `conflict`. */
export async function checkManagersKnowFailover(api: EngineApi, specs: readonly ServiceSpec[]): Promise<void> {
  if (!specs.some(({ Labels = {} }) => failoverSettings.mode.label in Labels)) return
  const older = (await api.nodes.list({}).catch(() => [])).flatMap(({ Description, ManagerStatus }) => {
    const version = Description?.Engine?.EngineVersion
    return ManagerStatus && version && !isAtLeast(version, failoverSince) ? `${Description.Hostname} (${version})` : []
  })
  if (older.length > 0)
    throw conflict(`x-failover needs skep ${failoverSince} on all managers: first upgrade ${older.sort().join(', ')}`)
}
