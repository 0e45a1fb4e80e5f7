import { strict as assert } from 'node:assert'
import { allWell, leaderOf } from '../../../lab/faults.js'
import type { Lab } from '../../../lab/lab.js'
import type { LabHost } from '../../../lab/lab-host.js'
import type { AlertReceiver } from '../../../support/alerts/alert-receivers.js'
import { eventually } from '../../../support/eventually.js'
import { reboot } from './faults.js'
import { openInbox, watchProblems, type Inbox } from './inboxes.js'
import { Site, type SiteOptions } from './site.js'
import { smallDisk, type SwarmShape, type WatchedSwarm } from './swarm.js'

const repairMs = 30_000
const alertMs = 120_000
/** A slow crash loop is over only after some of its periods, and an end is sent after the alerts' delay. */
const endMs = 240_000

/** The rows of a lane run one after another, and all lanes run at the same time. */
export interface Lane {
  swarm: SwarmShape
  /** The host of the rows' tasks. Without it, a manager that does not lead. */
  host?: number
}

/** Its rows affect the whole swarm, so they share one lane. */
export const managers: Lane = {
  swarm: { hosts: 3, managers: 3, disks: [undefined, undefined, smallDisk], hasReceivers: true },
}

export interface Break {
  what: string
  lane: Lane
  /** Replaces the lane's host. */
  host?: number
  prepare?: (site: Site) => SiteOptions | Promise<SiteOptions>
  /** In a row with alerts, what has to happen before the break. The time limit for the alerts begins after it. */
  settle?: (site: Site) => unknown
  cause: (site: Site) => unknown
  /** The alerts that must be due, as patterns with HOST and SITE for the names. Without any, skep must repair. */
  alerts?: string[]
  /** In a swarm with receivers, they may hear nothing but one message and its end. */
  isOneMessage?: boolean
  /** The client notices nothing, so `cause` itself asserts that the break took effect. */
  sparesClient?: boolean
}

/** Plays one row with a service on this port, and returns what was measured. */
export async function tryBreak(row: Break, { lab, receivers }: WatchedSwarm, port: number): Promise<string> {
  const site = new Site(lab, ...(await chooseHosts(lab, row.host ?? row.lane.host)), port)
  try {
    await site.create((await row.prepare?.(site)) ?? {})
    await site.waitUntilUsable(60_000)
    const measured = await (row.alerts ? expectAlerts(row, site, receivers) : expectRepair(row, site))
    await site.remedies[Symbol.asyncDispose]()
    await site.remove()
    return measured
  } catch (cause) {
    const { stdout } = await site.manager.trySkep('doctor')
    const findings = stdout.split('\n').filter((line) => /PROBLEM|WARNING/.test(line))
    await recover(row, site).catch((thrown: unknown) => findings.push(`The lane stays broken: ${String(thrown)}`))
    throw new Error(`${String(cause)}\nskep doctor:\n${findings.join('\n')}`, { cause })
  }
}

/** Keeps the failure of one row from failing the rest of its lane. */
async function recover(row: Break, site: Site): Promise<void> {
  await site.remedies[Symbol.asyncDispose]()
  if (!row.alerts) for (const host of site.lab.hosts) await reboot(site.lab, host)
  await site.remove()
}

async function chooseHosts(lab: Lab, host: number | undefined): Promise<[manager: LabHost, host: LabHost]> {
  if (host !== undefined) return [lab.host(1), lab.host(host)]
  await allWell(lab.host(1))
  const leader = await leaderOf(lab, lab.host(1))
  return lab.hosts.filter((one) => one !== leader) as [LabHost, LabHost]
}

/** The daemons are stopped until the client has seen the break, because some repairs are faster than a request. */
async function expectRepair(row: Break, site: Site): Promise<string> {
  let startMs: number
  let effect: string
  for (const host of site.lab.hosts) host.freeze()
  try {
    await site.waitUntilUsable(repairMs)
    await row.cause(site)
    startMs = performance.now()
    effect = await waitForEffect(row, site)
  } finally {
    for (const host of site.lab.hosts) host.thaw()
  }
  await site.waitUntilUsable(repairMs - (performance.now() - startMs))
  return `usable after ${secondsSince(startMs)} (${effect})`
}

async function expectAlerts(row: Break, site: Site, receivers: AlertReceiver[]): Promise<string> {
  const inboxes = receivers.length > 0 ? await Promise.all(receivers.map(openInbox)) : [watchProblems(site.manager)]
  await row.settle?.(site)
  const patterns = (row.alerts ?? []).map((alert) =>
    alert.replaceAll('HOST', site.host.name).replaceAll('SITE', site.name),
  )
  const startMs = performance.now()
  await row.cause(site)
  const effect = await waitForEffect(row, site)

  const ends: { inbox: Inbox; end: string }[] = []
  for (const inbox of inboxes)
    for (const pattern of patterns) {
      const isWanted = (text: string): boolean => text.startsWith('PROBLEM') && new RegExp(pattern, 's').test(text)
      const alert = await waitToHear(
        inbox,
        `${pattern} after "${effect}"`,
        isWanted,
        alertMs - (performance.now() - startMs),
      )
      assert.match(alert, /^Remedy: \S/m)
      ends.push({ inbox, end: alert.slice(0, alert.indexOf('\n') + 1).replace('PROBLEM', 'RESOLVED') })
    }
  const heard = secondsSince(startMs)

  for (const { inbox, end } of ends)
    assert.ok(!(await inbox.read()).some((text) => text.startsWith(end)), `${inbox.name} has heard "${end}" too early`)
  const mendedMs = performance.now()
  await site.remedies[Symbol.asyncDispose]()
  await site.waitUntilUsable(alertMs)
  const usable = secondsSince(mendedMs)
  for (const { inbox, end } of ends) await waitToHear(inbox, end, (text) => text.startsWith(end), endMs)
  for (const inbox of row.isOneMessage ? inboxes : []) {
    const alerts = await inbox.read()
    assert.equal(alerts.length, 2, `${inbox.name} has heard:\n${alerts.join('\n')}`)
  }
  return `heard after ${heard}; usable ${usable} and resolved ${secondsSince(mendedMs)} after the remedy (${effect})`
}

async function waitForEffect({ sparesClient }: Break, site: Site): Promise<string> {
  if (sparesClient) return 'no request has to fail'
  return eventually('the client notices the break', () => site.findFailure(), { timeoutMs: 30_000, everyMs: 1_000 })
}

function waitToHear(
  inbox: Inbox,
  what: string,
  isWanted: (alert: string) => boolean,
  timeoutMs: number,
): Promise<string> {
  const find = async (): Promise<string> => {
    const alerts = await inbox.read()
    return (
      alerts.find(isWanted) ?? assert.fail(`it has heard:\n${alerts.map((text) => text.split('\n')[0]).join('\n')}`)
    )
  }
  return eventually(`${inbox.name} hears ${what}`, find, { timeoutMs, everyMs: 2_000 })
}

const secondsSince = (startMs: number): string => `${Math.round((performance.now() - startMs) / 1000)} s`
