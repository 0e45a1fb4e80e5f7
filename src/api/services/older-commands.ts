import { currentRelease, isAtLeast, releaseHeader } from '#model/release.js'
import type { ServiceSpec } from '#model/service.js'
import type { Feature } from '#model/settings/setting.js'
import { labelSetsOf, usesIn, type SettingUse } from '#model/settings/settings.js'
import type { Exchange } from '../exchange.js'

type Sender = Pick<Exchange, 'headers'>

/**
 * The release that is assumed for a command that names none, as before 0.5.0. The deployments of 0.3.0 and 0.4.0 have
 * the same headers and fields, so the older one counts. An update begins with the stored spec, and no release drops a
 * label there that it does not know.
 */
const unnamedReleases = { deployment: '0.3.0', update: '0.4.0' }
type Change = keyof typeof unnamedReleases

const remedy = `upgrade the command to ${currentRelease}`

/** Whether the sender is a skep command from before that release. */
function isBefore({ headers }: Sender, change: Change, since: string): boolean {
  return (
    headers['user-agent'] === 'skep' && !isAtLeast(String(headers[releaseHeader] ?? unnamedReleases[change]), since)
  )
}

/**
 * The deployed spec with the settings whose Compose keys its sender may not know, and a warning if it lacked any. Such a
 * command ignores those keys, so their absence is no wish to remove them.
 */
export function keepLaterSettings(
  sender: Sender,
  stored: ServiceSpec | undefined,
  sent: ServiceSpec,
): { spec: ServiceSpec; warnings: string[] } {
  const { container } = sent.task
  if (!stored || !container) return { spec: sent, warnings: [] }
  const written = new Set(usesIn(labelSetsOf(sent)).map(({ label }) => label))
  const kept = usesIn(labelSetsOf(stored)).filter(
    ({ label, setting }) => setting.composeKey && !written.has(label) && isBefore(sender, 'deployment', setting.since),
  )
  if (kept.length === 0) return { spec: sent, warnings: [] }
  const labelsOn = (carrier: SettingUse['on']): Record<string, string> =>
    Object.fromEntries(kept.filter(({ on }) => on === carrier).map(({ label, text }) => [label, text]))
  const names = kept.map(({ setting }) => setting.composeKey).join(' and ')
  return {
    spec: {
      ...sent,
      labels: { ...sent.labels, ...labelsOn('service') },
      task: { ...sent.task, container: { ...container, labels: { ...container.labels, ...labelsOn('container') } } },
    },
    warnings: [
      `service ${sent.name} keeps ${names}, which older skep commands leave out. To change or remove that, ${remedy}`,
    ],
  }
}

/** Why an older skep command may not give a service this spec, if that is so: it cannot write a setting's later options. */
export function explainStrippedOptions(
  sender: Sender,
  change: Change,
  stored: ServiceSpec,
  sent: ServiceSpec,
): string | undefined {
  const kept = new Set(laterOptionsOf(sent).map(({ name }) => name))
  const lost = laterOptionsOf(stored).filter(({ name, since }) => isBefore(sender, change, since) && !kept.has(name))
  if (lost.length === 0) return undefined
  const names = [...new Set(lost.map(({ name }) => name))].join(' and ')
  return `service ${stored.name} would lose ${names}, which older skep commands leave out: ${remedy}`
}

function laterOptionsOf(spec: ServiceSpec): Feature[] {
  return usesIn(labelSetsOf(spec)).flatMap(({ setting, labels }) => setting.laterFeatures?.(labels) ?? [])
}
