import type { Clock } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import { parseFlags } from '#base/flags.js'
import type { HostReport } from '#model/monitoring/doctor-report.js'
import { hostname } from 'node:os'
import { loadConfig, type DaemonConfig } from '../config.js'
import { daemonFlags } from '../flags.js'
import { withUserPaths } from '../rootless/user-paths.js'
import { hostReport } from './host-report.js'

/** `skepd check-host [OPTIONS]`: how `skep doctor` checks a host whose daemon does not run. */
export async function checkHostWithoutDaemon(words: readonly string[], clock: Clock): Promise<HostReport> {
  const { values, given } = parseFlags(daemonFlags, words, true)
  let config: DaemonConfig
  try {
    config = loadConfig(process.getuid?.() === 0 ? values : withUserPaths(values, given, process.env), given)
  } catch (thrown) {
    const Remedy = `Correct ${values['config-file']}, then check it with "skepd --validate".`
    return {
      Hostname: hostname(),
      NodeID: '',
      DataPathMtu: 0,
      Findings: [{ Check: 'configuration', Level: 'problem', Message: messageOf(thrown), Remedy }],
    }
  }
  return hostReport(config, clock)
}
