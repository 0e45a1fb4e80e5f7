/* What `swarm upgrade` says when it stops at a host: one command that goes on, and one that goes back. */
import { withTimeout } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { joinWords } from '#base/words.js'
import { isAtLeast } from '#model/release.js'
import type { Context } from '../../../context.js'
import { keptPackagePath } from '../../../hosts/host-facts.js'
import { readReleaseMin, type Survey, type Target } from './survey.js'

const answerTimeoutMs = 10_000

export interface Stall {
  survey: Survey
  failed: Target
  remaining: readonly Target[]
  /** The flags with which the command was called. */
  flagWords: readonly string[]
  backupFolder: string
  locksManagers: boolean
}

export async function adviseOnStall(context: Context, stall: Stall): Promise<string> {
  const { survey, failed, remaining, flagWords } = stall
  return [
    ...(remaining.length > 0 ? [`Not changed yet: ${remaining.map(({ name }) => name).join(', ')}.`] : []),
    `Find the cause with "skep doctor", or with "journalctl -u skepd" on ${failed.host.url}.`,
    `To finish, run: ${upgradeCommand(context, flagWords)}`,
    ...(survey.goesBack ? [] : await describeWayBack(context, stall)),
  ].join('\n')
}

async function describeWayBack(
  context: Context,
  { survey, failed, backupFolder, locksManagers }: Stall,
): Promise<string[]> {
  const { targets, packages } = survey
  const release = targets.map((one) => one.release).reduce((a, b) => (isAtLeast(a, b) ? b : a))
  if (release === packages.version) return []
  const askSwarm = context.api.nodes.list().then(() => readReleaseMin(context.api))
  const needed = await withTimeout(context.clock, answerTimeoutMs, askSwarm, () => unavailable('no answer')).catch(
    () => undefined,
  )
  if (needed !== undefined && !isAtLeast(release, needed))
    return [
      `All managers are upgraded, so the way back is the backup of ${release} in ${backupFolder}: see docs/operate/upgrade.md#go-back.`,
    ]
  const path = keptPackagePath(release)
  const keeps = ({ facts }: Target): boolean => facts.keptPackages.includes(path)
  const file = `skep_${release}_${failed.facts.architecture}.deb`
  const isKept = (needed === undefined ? [failed] : targets).some(keeps)
  const steps = [upgradeCommand(context, ['--package', isKept ? release : file])]
  // The command needs the swarm, which has no leader without this manager.
  if (needed === undefined) {
    const install = isKept ? `dpkg -i ${path}` : `cat >${path} && dpkg -i ${path}`
    const asRoot = failed.facts.sudoUser === '' ? install : joinWords(['sudo', 'sh', '-c', install])
    steps.unshift(`${joinWords(['ssh', failed.host.url, asRoot])}${isKept ? '' : ` <${file}`}`)
    if (locksManagers) steps.splice(1, 0, joinWords(['skep', '-H', failed.host.url, 'swarm', 'unlock']))
  }
  return [`To go back, ${isKept ? '' : `get ${file} and `}run: ${steps.join(' && ')}`]
}

function upgradeCommand({ globals }: Context, flagWords: readonly string[]): string {
  const chosen = (['config', 'context', 'host'] as const).flatMap((name) =>
    [globals[name] ?? []].flat().flatMap((value) => [`--${name}`, value]),
  )
  return joinWords(['skep', ...chosen, 'swarm', 'upgrade', ...flagWords])
}
