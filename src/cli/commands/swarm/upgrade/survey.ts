/* What `swarm upgrade` finds out before it changes a host. */
import type { EngineApi } from '#client/engine.js'
import type { Node } from '#model/engine-api/swarm.js'
import { currentRelease, isAtLeast, oldestRelease, releaseBefore, withoutPatch } from '#model/release.js'
import { listBackupSteps } from '#model/upgrade/backup-step.js'
import { listPromoteSteps } from '#model/upgrade/promote-step.js'
import type { Context } from '../../../context.js'
import { Faults, warn } from '../../../hosts/faults.js'
import { readFacts } from '../../../hosts/host-facts.js'
import { nameOf, reachNodes, type NodeHost } from '../../../hosts/node-hosts.js'
import { Packages, type ExaminedHost } from '../../../hosts/packages.js'
import { readBackupFacts } from './backup-facts.js'
import { listClosingPorts, obeysFirewallSince, type ClosingPort } from './closing-ports.js'
import { checkTunnels } from './tunnel-checks.js'

export interface Target extends NodeHost, ExaminedHost {
  /** The release that the host ran when the command began, or before its daemon stopped. */
  release: string
  /** The swarm lacks this node until it gets a package: it is too old to manage, or its installation has failed. */
  isStalled: boolean
}

export interface Survey {
  targets: Target[]
  /** The nodes that are down, and stay as they are. */
  absent: Node[]
  packages: Packages
  /** The package is older than that of some hosts. */
  goesBack: boolean
  closingPorts: ClosingPort[]
}

const byHand = 'upgrade it by hand, as docs/operate/upgrade.md says'

export const isPackaged = ({ facts }: ExaminedHost): boolean => facts.packageState !== ''
export const isManager = ({ node }: NodeHost): boolean => node.ManagerStatus !== undefined
const isDown = (node: Node): boolean => node.Status?.State === 'down'
const reportedRelease = (node: Node): string => node.Description?.Engine?.EngineVersion ?? ''

/** Whether the host runs a later release than this one, or has the package of a later one. */
export function isAhead({ release, facts }: Target, version: string): boolean {
  return [release, facts.packageVersion].some((one) => one !== '' && !isAtLeast(version, one))
}

/** The oldest release that the managers can have. */
export async function readReleaseMin(api: EngineApi): Promise<string> {
  return (await api.system.info()).Swarm?.Skep?.OldestRelease?.Release ?? '0.0.0'
}

export async function surveySwarm(context: Context, packagePaths: readonly string[], faults: Faults): Promise<Survey> {
  const nodes = await context.api.nodes.list()
  context.stdout.write(`Checking ${nodes.map(nameOf).sort().join(', ')}.\n`)
  const needed = await readReleaseMin(context.api)
  const refused = nodes.filter((node) => !isDown(node) && node.Skep?.Cause === 'outdated')
  for (const node of refused) faults.add(nameOf(node), node.Status?.Message ?? '')
  const live = nodes.filter((node) => !isDown(node) && !refused.includes(node))
  // A node may be down because an earlier run has failed there. Otherwise it blocks nothing.
  const examined = [
    ...(await examine(context, live, needed, faults)),
    ...(await examine(context, nodes.filter(isDown), needed, new Faults())),
  ]
  const packages = await Packages.read(packagePaths, examined, faults)
  const { version } = packages
  const goesBack = examined.some((one) => isAhead(one, version))
  const targets = examined.filter((one) => !isDown(one.node) || one.isStalled || isAhead(one, version))
  const absent = nodes.filter((node) => isDown(node) && !targets.some(({ id }) => id === node.ID))
  if (goesBack && !isAtLeast(version, needed))
    faults.add('swarm', `its managers cannot go back from ${needed} to ${version}: see docs/operate/upgrade.md#go-back`)
  else for (const target of targets) checkHost(context, target, { packages, goesBack }, faults)
  if (!goesBack) {
    for (const node of live.filter((one) => isUnreachable(one) && !isTooOld(one, needed)))
      if (!targets.some(({ id, isStalled }) => id === node.ID && isStalled))
        faults.add(nameOf(node), 'the leader does not reach this manager: "skep doctor" says why')
    // Once the upgrade has begun, the swarm takes no spec with which a step could be taken.
    const hasBegun = examined.some(({ release }) => isAtLeast(release, withoutPatch(currentRelease)))
    if (!hasBegun && isAtLeast(version, withoutPatch(currentRelease))) {
      await checkSteps(context.api, nodes, faults)
      await checkBackupSteps(context, examined, faults)
      await checkTunnels(context, targets, faults)
    }
  }
  const firstObeying = isAtLeast(version, obeysFirewallSince)
    ? targets.filter(({ release, facts }) => facts.info && !isAtLeast(release, obeysFirewallSince))
    : []
  const closing = await Promise.all(firstObeying.map((one) => faults.attempt(one.name, () => listClosingPorts(one))))
  return { targets, absent, packages, goesBack, closingPorts: closing.flatMap((ports) => ports ?? []) }
}

const isUnreachable = ({ ManagerStatus: status }: Node): boolean => !!status && status.Reachability !== 'reachable'

/** Such a manager does not start. */
const isTooOld = (node: Node, needed: string): boolean =>
  node.ManagerStatus !== undefined && !isAtLeast(reportedRelease(node), needed)

async function examine(context: Context, nodes: readonly Node[], needed: string, faults: Faults): Promise<Target[]> {
  const read = async (one: NodeHost): Promise<Target> => {
    const facts = await readFacts(one.host)
    const release = facts.info?.ServerVersion ?? reportedRelease(one.node)
    const isHalfUpgraded =
      facts.packageState !== '' && (facts.packageState !== 'installed' || facts.packageVersion !== release)
    return { ...one, facts, release, isStalled: isHalfUpgraded || (!!facts.info && isTooOld(one.node, needed)) }
  }
  const reached = await reachNodes(context, nodes, faults)
  const examined = await Promise.all(reached.map((one) => faults.attempt(one.name, () => read(one))))
  return examined.filter((one) => one !== undefined)
}

function checkHost(
  context: Context,
  target: Target,
  { packages, goesBack }: Pick<Survey, 'packages' | 'goesBack'>,
  faults: Faults,
): void {
  const { name, facts, release } = target
  const { version } = packages
  const previous = releaseBefore(version)
  if (!facts.info && !target.isStalled && !goesBack)
    faults.add(name, `skepd does not answer: start it (${facts.silence})`)
  else if (!isAtLeast(release, oldestRelease))
    faults.add(name, `it runs skep ${release}: first upgrade to ${oldestRelease}, with the command of that release`)
  else if (!isAtLeast(release, previous))
    faults.add(
      name,
      `it runs skep ${release}, which does not work with ${version}: first upgrade the swarm to ${previous} with --package`,
    )
  else if (isPackaged(target)) {
    if (!goesBack || isAhead(target, version)) packages.check(context, target, faults)
  } else if (release !== version) faults.add(name, `its skep is not from the Debian package: ${byHand}`)
}

/** The upgrade steps of CHANGELOG.md that the swarm's state shows to be open. */
async function checkSteps(api: EngineApi, nodes: readonly Node[], faults: Faults): Promise<void> {
  await faults.attempt('upgrade steps', async () => {
    const [services, volumes] = await Promise.all([api.services.list(), api.volumes.listStatuses()])
    const managers = nodes.filter((node) => node.ManagerStatus).length
    for (const step of listPromoteSteps({ services, volumes, managers })) faults.add('failover', step)
  })
}

async function checkBackupSteps(context: Context, examined: readonly Target[], faults: Faults): Promise<void> {
  await faults.attempt('backups', async () => {
    const hosts = examined.flatMap(({ name, host, facts }) => (facts.info ? { name, api: host.api } : []))
    const { open, replaced } = listBackupSteps(await readBackupFacts(context.api, hosts))
    for (const step of open) faults.add('backups', step)
    for (const note of replaced) warn(context, 'backups', note)
  })
}
