import { invalid } from '#base/errors.js'
import { familyOf } from '../networks/address-text.js'
import type { ClusterSpec } from '../cluster.js'
import { defaults } from '../defaults.js'
import { httpSettingsOf } from '../http/http-settings.js'

const addressesMax = 16
const hostName = /^(?=.{1,253}$)(?![\d.]+$)[a-z0-9][a-z0-9-]*(?:\.[a-z0-9][a-z0-9-]*)*$/i

/** Throws `invalid` for a wrong setting of the port on which managers serve users. */
export function checkApiConfig(spec: ClusterSpec): void {
  if (!spec.api) return
  const { port, addresses } = spec.api
  const { httpPort, httpsPort } = httpSettingsOf(spec)
  const { dynamicPortFirst, dynamicPortLast, remoteApiPort } = defaults
  const refuse = (reason: string): never => {
    throw invalid(`invalid API port ${port}: ${reason}`)
  }
  if (port > 65_535) refuse('use one up to 65535, or 0 to close it')
  if (port === remoteApiPort) refuse('nodes use it to reach the managers')
  if (port === httpPort || port === httpsPort) refuse('HTTP routes use it')
  if (port >= dynamicPortFirst && port <= dynamicPortLast)
    refuse(`services get their ports from ${dynamicPortFirst} to ${dynamicPortLast}`)
  if (addresses.length > addressesMax) throw invalid(`a swarm may have ${addressesMax} API addresses`)
  const wrong = addresses.find((one) => one.includes('%') || (familyOf(one) === 0 && !hostName.test(one)))
  if (wrong !== undefined)
    throw invalid(`invalid API address ${JSON.stringify(wrong)}: use a host name or an IP address, without a port`)
}
