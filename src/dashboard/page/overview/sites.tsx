import type { VNode } from 'preact'
import type { FollowedSite } from '#model/monitoring/followed-sites.js'
import type { Tone } from '#model/monitoring/health.js'
import { describeSiteState, siteName, type SiteState } from '#model/monitoring/site.js'
import { ErrorNote, Section } from '../components/layout.js'
import { Checked, Time } from '../components/time.js'
import type { LiveSites } from '../live/sites.js'
import { Lines, type Line } from './status-cells.js'

const siteTones: Record<SiteState, Tone> = {
  fails: 'bad',
  maintenance: 'warning',
  pending: 'busy',
  stopped: 'idle',
  unchecked: 'idle',
  asleep: 'idle',
  answers: 'good',
}

/** Each site with its latest check, and the age of that check. */
export function SiteLines({ sites, isOld }: { sites: readonly FollowedSite[]; isOld: boolean }): VNode {
  return <Lines lines={sites.map((site) => ({ name: nameSite(site), ...describeCheck(site, isOld) }))} />
}

/** The section of a stack's page. */
export function StackSites({ sites, isOld, error }: LiveSites): VNode | null {
  if (!sites?.length) return null
  return (
    <Section title="Sites">
      <ErrorNote error={error} />
      <div class="card padded">
        <SiteLines sites={sites} isOld={isOld} />
      </div>
    </Section>
  )
}

function nameSite(site: FollowedSite): VNode | string {
  if (site.Kind !== 'route' || site.IsSealed || site.Address.includes('*')) return siteName(site)
  return (
    <a href={site.Address} target="_blank" rel="noreferrer">
      {site.Address}
    </a>
  )
}

function describeCheck(site: FollowedSite, isOld: boolean): Omit<Line, 'name'> {
  const { State, CheckedAt, WaitsSince } = site
  if (WaitsSince && State !== 'fails') {
    const age = (
      <>
        asked <Time at={WaitsSince} />
      </>
    )
    return { tone: 'warning', note: 'has not answered yet', age }
  }
  if (!CheckedAt) return { tone: 'idle', note: 'is being checked' }
  const age = <Checked at={CheckedAt} />
  if (isOld && State === 'answers') return { tone: 'idle', note: 'answered', age }
  return { tone: siteTones[State], note: describeSiteState(site), age }
}
