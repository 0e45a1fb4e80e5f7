import { hostname } from 'node:os'
import { insecureByDefault } from '#registry/endpoints.js'
import type { AdjustableLogger, LogLevel } from '#sys/logger.js'
import type { AuthorizationPlugins } from './authorization.js'
import type { DaemonConfig } from './config.js'
import type { HostParts } from './host-parts.js'

/** Settings that can change while the daemon runs: dockerd's list, as far as they exist here. */
const reloadable = [
  'debug',
  'insecure-registry',
  'label',
  'live-restore',
  'max-concurrent-downloads',
  'max-concurrent-uploads',
  'max-download-attempts',
  'registry-mirror',
  'shutdown-timeout',
] as const satisfies readonly (keyof DaemonConfig)[]

interface ReloadDeps {
  /** The current settings. The settings that can change are updated. */
  config: DaemonConfig
  /** Reads flags and file again. Throws if the file is wrong. */
  load: () => DaemonConfig
  parts: Pick<HostParts, 'registries' | 'events'>
  authorization: AuthorizationPlugins
  engineId: string
  log: AdjustableLogger
}

/**
 * Applies a changed configuration file (SIGHUP). A wrong one is logged and changes nothing. Returns whether it was
 * applied.
 */
export async function reload({ config, load, parts, authorization, engineId, log }: ReloadDeps): Promise<boolean> {
  let fresh: DaemonConfig
  try {
    fresh = load()
    await authorization.use(fresh['authorization-plugin'])
    Object.assign(config, { 'authorization-plugin': fresh['authorization-plugin'] })
    parts.registries.reconfigure({
      mirrors: fresh['registry-mirror'],
      insecure: [...insecureByDefault, ...fresh['insecure-registry']],
      downloadsAtOnce: fresh['max-concurrent-downloads'],
      uploadsAtOnce: fresh['max-concurrent-uploads'],
      downloadAttemptsMax: fresh['max-download-attempts'],
    })
  } catch (thrown) {
    log.error('cannot reload the configuration, keeping the old one', { err: thrown })
    return false
  }
  const { warnings = [], ...settings } = fresh
  for (const warning of warnings) log.warn(warning)
  const waiting = (Object.keys(settings) as (keyof DaemonConfig)[]).filter(
    (name) => !reloadable.some((one) => one === name) && JSON.stringify(fresh[name]) !== JSON.stringify(config[name]),
  )
  for (const name of reloadable) Object.assign(config, { [name]: fresh[name] })
  log.setLevel(levelOf(config))
  const values = Object.fromEntries(reloadable.map((name) => [eventNames[name] ?? name, textOf(config[name])]))
  log.info('reloaded configuration', values)
  if (waiting.length > 0) log.warn(`these settings need a restart: ${waiting.join(', ')}`)
  parts.events.publish('daemon', 'reload', engineId, { name: hostname(), ...values })
  return true
}

/** dockerd's event has lists under their names in the file. */
const eventNames: Partial<Record<(typeof reloadable)[number], string>> = {
  label: 'labels',
  'insecure-registry': 'insecure-registries',
  'registry-mirror': 'registry-mirrors',
}

function textOf(value: boolean | number | string[]): string {
  return Array.isArray(value) ? JSON.stringify(value) : String(value)
}

/** The level for `--debug` and `--log-level` together. */
export function levelOf(config: Pick<DaemonConfig, 'debug' | 'log-level'>): LogLevel {
  return config.debug ? 'debug' : (config['log-level'] as LogLevel)
}
