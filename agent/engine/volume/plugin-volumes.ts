import { kindOf, messageOf, StatusError } from '#base/errors.js'
import type { Volume } from '#model/engine-api/volume.js'
import type { PluginVolume, VolumePlugin, VolumePlugins } from './volume-plugins.js'
import { localDriver } from './volume-record.js'

/**
 * Throws `notFound` with Docker's text, or `unavailable` if it does not answer. `mayStart` waits for a plugin that is
 * not there yet.
 */
export async function findPlugin(
  plugins: VolumePlugins,
  driver: string,
  doing: string,
  mayStart = false,
): Promise<VolumePlugin> {
  try {
    return await (mayStart ? plugins.findStarting(driver) : plugins.find(driver))
  } catch (thrown) {
    const kind = kindOf(thrown)
    if (kind === 'notFound' || kind === 'conflict')
      throw new StatusError(kind, `${doing}: error looking up volume plugin ${driver}: ${messageOf(thrown)}`, {
        cause: thrown,
      })
    throw thrown
  }
}

/** The volume with the plugin's data if it answers. Undefined if the plugin does not have the volume. */
export async function addPluginDetails(plugins: VolumePlugins, shown: Volume): Promise<Volume | undefined> {
  const { Name: name = '', Driver: driver = localDriver } = shown
  if (driver === localDriver) return shown
  const plugin = await plugins.find(driver).catch(() => undefined)
  if (!plugin) return shown
  let found: PluginVolume | undefined
  try {
    found = await plugin.get(name)
  } catch {
    return shown
  }
  if (!found) return undefined
  return {
    ...shown,
    Mountpoint: found.mountpoint,
    Scope: await plugin.scopeOf(),
    ...(Object.keys(found.status).length > 0 && { Status: found.status as NonNullable<Volume['Status']> }),
  }
}

/** Adds the plugins' data to listed volumes, and the plugins' other volumes. */
export async function addPluginVolumes(plugins: VolumePlugins, volumes: Volume[]): Promise<void> {
  const byName = new Map(volumes.map((volume) => [volume.Name, volume]))
  const listed = await Promise.all(
    (await plugins.listResponding()).map(async (plugin) => {
      // A missing plugin must not prevent the list of the others.
      const [scope, list] = await Promise.all([plugin.scopeOf(), plugin.list()]).catch(() => ['local', []] as const)
      return list.map((one) => ({ ...one, scope, driver: plugin.name }))
    }),
  )
  for (const { name, mountpoint, createdAt, scope, driver } of listed.flat()) {
    const known = byName.get(name)
    if (known?.Driver === driver) Object.assign(known, { Mountpoint: mountpoint, Scope: scope })
    else if (!known)
      volumes.push({
        Name: name,
        Driver: driver,
        Mountpoint: mountpoint,
        ...(createdAt !== '' && { CreatedAt: createdAt }),
        Labels: {},
        Scope: scope,
        Options: {},
      })
  }
}

/** Ignores the error of a missing or disabled driver if `force` allows it, else throws it again. */
export function ignoreIfGone(thrown: unknown, force: boolean): undefined {
  if (!force || !['notFound', 'conflict'].includes(kindOf(thrown))) throw thrown
  return undefined
}
