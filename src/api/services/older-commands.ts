import { currentRelease, isAtLeast, releaseHeader } from '#model/release.js'
import type { ServiceSpec } from '#model/service.js'
import type { Feature } from '#model/settings/setting.js'
import { labelSetsOf, usesIn } from '#model/settings/settings.js'
import type { Exchange } from '../exchange.js'

/**
 * The release that is assumed for a command that names none, as before 0.5.0. The deployments of 0.3.0 and 0.4.0 look
 * alike, so the older one counts. An update begins with the stored spec, and no release drops a label there that it
 * does not know.
 */
const unnamedReleases = { deployment: '0.3.0', update: '0.4.0' }

/**
 * Why an older skep command may not give a service this spec, if that is so. Such a command ignores the Compose keys of
 * later settings, and cannot write their later options, so their absence is no wish to remove them.
 */
export function explainStrippedSettings(
  { headers }: Pick<Exchange, 'headers'>,
  change: keyof typeof unnamedReleases,
  stored: ServiceSpec,
  sent: ServiceSpec,
): string | undefined {
  if (headers['user-agent'] !== 'skep') return undefined
  const release = String(headers[releaseHeader] ?? unnamedReleases[change])
  if (isAtLeast(release, currentRelease)) return undefined
  const kept = new Set(partsOf(sent).map(({ name }) => name))
  const lost = partsOf(stored).filter(({ name, since }) => !isAtLeast(release, since) && !kept.has(name))
  if (lost.length === 0) return undefined
  const names = [...new Set(lost.map(({ name }) => name))].join(' and ')
  return `service ${stored.name} would lose ${names}, which older skep commands leave out: upgrade the command to ${currentRelease}`
}

/** What a command has to know in order to keep it. A label that users write themselves passes through every release. */
function partsOf(spec: ServiceSpec): Pick<Feature, 'name' | 'since'>[] {
  return usesIn(labelSetsOf(spec)).flatMap(({ setting, labels }) => [
    ...(setting.composeKey ? [{ name: setting.composeKey, since: setting.since }] : []),
    ...(setting.laterFeatures?.(labels) ?? []),
  ])
}
