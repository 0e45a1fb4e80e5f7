import { delay, rfc3339, withTimeout, type Clock } from '#base/clock.js'
import { messageOf, unavailable } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { Semaphore } from '#base/semaphore.js'
import { followedSitesQuietMaxMs, type FollowedSite, type FollowedSites } from '#model/monitoring/followed-sites.js'
import type { Site } from '#model/monitoring/site.js'
import { withSiteFindings } from '../doctor/site-findings.js'
import type { SiteCheck } from './site-check.js'
import type { CheckedSite } from './unused-ports.js'
import { unchecked } from './verdicts.js'

const roundMs = 250
/** With `overdueMinMs` and a round, a site that stops answering shows within five seconds. */
const everyMinMs = 3_000
const overdueMinMs = 1_500
/** A large swarm is checked more rarely, so that the manager checks at most 20 services a second by the clock. */
const everyMsPerService = 50
/** The tasks of a rollout change many times a second. */
const afterChangeMs = 1_000
const askedAtOnce = 32
/** A burst would make every site of a small host slow. So only a few begin at once, and a slow one lets the next begin. */
const begunAtOnce = 4
const beginningMs = 100

export interface FollowDeps {
  clock: Clock
  /** The checks of the sites that exist now. */
  listChecks(): SiteCheck[]
  /** The states of one service's sites. */
  judge(checked: readonly CheckedSite[]): Site[]
  /** Reports the stack whose tasks or services have changed, or the id of a service outside of stacks. */
  watchChanges(onChange: (stackOrServiceId: string) => void): Disposable | undefined
}

/** The sites of one service or container, which are checked together. */
interface Group {
  checks: SiteCheck[]
  startedAtMs: number
  isChanged: boolean
  isRunning: boolean
  /** Set while requests are on their way, which is after the wait for a turn. */
  asking?: { sinceMs: number; since: string; isOverdue: boolean } | undefined
  last?: { sites: FollowedSite[]; durationMs: number }
}

/** Checks the sites again and again, each service at its own pace, so that a site that hangs delays no other. */
export async function* followSites(deps: FollowDeps, signal: AbortSignal): AsyncGenerator<FollowedSites> {
  const follower = new SiteFollower(deps, signal)
  using _changes = deps.watchChanges((key) => follower.changed.add(key))
  let sentAtMs = -Infinity
  for (;;) {
    follower.startDueChecks()
    await delay(deps.clock, roundMs, signal)
    if (!follower.takeNews() && deps.clock.monotonicMs() - sentAtMs < followedSitesQuietMaxMs) continue
    sentAtMs = deps.clock.monotonicMs()
    const Sites = follower.listSites()
    yield { Sites, Findings: withSiteFindings({ Hosts: [], Between: [] }, Sites).Services ?? [] }
  }
}

class SiteFollower {
  readonly changed = new Set<string>()
  private groups = new Map<string, Group>()
  private readonly turns = new Semaphore(askedAtOnce)
  private readonly beginnings = new Semaphore(begunAtOnce)
  private listedAtMs = -Infinity
  private hasNews = false

  constructor(
    private readonly deps: FollowDeps,
    private readonly signal: AbortSignal,
  ) {}

  startDueChecks(): void {
    const nowMs = this.deps.clock.monotonicMs()
    const everyMs = Math.max(everyMinMs, this.groups.size * everyMsPerService)
    const isDue = ({ isRunning, isChanged, startedAtMs }: Group): boolean =>
      !isRunning && nowMs - startedAtMs >= (isChanged ? afterChangeMs : everyMs)
    const isListOld = nowMs - this.listedAtMs >= (this.changed.size > 0 ? afterChangeMs : everyMinMs)
    // A check holds the service as it was when it was listed.
    if (!isListOld && !this.groups.values().some(isDue)) return
    this.listGroups()
    this.listedAtMs = nowMs
    // Pages show the first names first.
    const nameOf = ({ checks: [first] }: Group): string => first?.site.Service ?? ''
    const due = [...this.groups.values().filter(isDue)].sort((a, b) =>
      nameOf(a).localeCompare(nameOf(b), 'en', { numeric: true }),
    )
    for (const group of due) void this.check(group, nowMs)
  }

  /** Whether the list of sites has changed since the last call. */
  takeNews(): boolean {
    const nowMs = this.deps.clock.monotonicMs()
    let { hasNews } = this
    this.hasNews = false
    for (const { asking, last } of this.groups.values()) {
      // A site that is always slow must not look dead in each check.
      const isOverdue = asking && nowMs - asking.sinceMs >= Math.max(overdueMinMs, 2 * (last?.durationMs ?? 0))
      if (isOverdue && !asking.isOverdue) hasNews = asking.isOverdue = true
    }
    return hasNews
  }

  listSites(): FollowedSite[] {
    return [...this.groups.values()].flatMap(({ checks, asking, last }) =>
      checks.map(({ site }) => ({
        ...(last?.sites.find(({ Address }) => Address === site.Address) ?? { ...site, ...unchecked('') }),
        ...(asking?.isOverdue && { WaitsSince: asking.since }),
      })),
    )
  }

  private listGroups(): void {
    const known = this.groups
    const listed = groupBy(this.deps.listChecks(), ({ site }) => site.ServiceID ?? `/${site.Service}`)
    this.groups = new Map()
    for (const [key, checks] of listed) {
      const group = known.get(key) ?? { checks, startedAtMs: -Infinity, isChanged: false, isRunning: false }
      group.checks = checks
      group.isChanged ||= this.changed.has(checks[0]?.site.Stack ?? key)
      this.groups.set(key, group)
    }
    this.hasNews ||= known.size !== listed.size
    this.changed.clear()
  }

  private async check(group: Group, startedAtMs: number): Promise<void> {
    const { clock } = this.deps
    const { checks } = group
    Object.assign(group, { startedAtMs, isRunning: true, isChanged: false })
    const ask = async (): Promise<Site[]> => {
      group.asking = { sinceMs: clock.monotonicMs(), since: rfc3339(clock.nowMs()), isOverdue: false }
      return this.deps.judge(await Promise.all(checks.map(async (one) => ({ ...one, verdict: await one.run() }))))
    }
    const sites = await this.turns
      .run(() => this.begin(ask), this.signal)
      .catch((thrown: unknown) => checks.map(({ site }) => ({ ...site, ...unchecked(messageOf(thrown)) })))
    const CheckedAt = rfc3339(clock.nowMs())
    const durationMs = clock.monotonicMs() - (group.asking?.sinceMs ?? startedAtMs)
    group.last = { sites: sites.map((site) => ({ ...site, CheckedAt })), durationMs }
    Object.assign(group, { asking: undefined, isRunning: false })
    this.hasNews = true
  }

  private begin(ask: () => Promise<Site[]>): Promise<Site[]> {
    return new Promise((resolve, reject) => {
      const start = (): Promise<void> =>
        withTimeout(this.deps.clock, beginningMs, ask().then(resolve, reject), () => unavailable('slow')).catch(
          () => undefined,
        )
      this.beginnings.run(start, this.signal).catch(reject)
    })
  }
}
