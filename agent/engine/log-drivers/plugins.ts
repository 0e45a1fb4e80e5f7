import { invalid, kindOf, messageOf, StatusError } from '#base/errors.js'
import type { FoundPlugin, Plugins } from '../plugin-protocol/plugins.js'
import { isBuiltIn } from './options.js'

/** Log drivers that are not part of the daemon. */
export type LogPlugins = Pick<Plugins, 'find'>

/** Drivers that are part of dockerd, and not of this daemon. A plugin may have their name. */
const dockerdOnly = ['awslogs', 'etwlogs', 'gcplogs', 'splunk']

/** Throws like `Plugins.find`, with Docker's text. */
export async function findLogPlugin(driver: string, plugins: LogPlugins): Promise<FoundPlugin> {
  try {
    return await plugins.find(driver, 'LogDriver')
  } catch (thrown) {
    const isMissing = kindOf(thrown) === 'notFound'
    const reason = `error looking up logging plugin ${driver}: ${messageOf(thrown)}`
    if (isMissing && dockerdOnly.includes(driver))
      throw invalid(
        `failed to initialize logging driver: ${reason}. It is not part of skepd: install one with "skep plugin install" and --alias ${driver}, or send the log through fluentd or syslog`,
        thrown,
      )
    throw new StatusError(isMissing ? 'invalid' : kindOf(thrown), reason, { cause: thrown })
  }
}

/** Throws if a driver is neither part of the daemon nor a plugin that answers. */
export async function requireLogDriver(driver: string, plugins: LogPlugins): Promise<void> {
  if (!isBuiltIn(driver)) await findLogPlugin(driver, plugins)
}
