import { computed } from '@preact/signals'
import type { VNode } from 'preact'
import { asSentence } from '#base/sentence.js'
import { Dot } from '../components/status.js'
import { Time } from '../components/time.js'
import { connectionState, daemonError } from '../live/connection.js'
import { daemonSilence } from '../live/follow-stream.js'
import { currentAtMs, hasLeader, host } from '../live/state.js'

/** Why the page may not show the present. Undefined while it does. */
const staleReason = computed((): string | undefined => {
  if (connectionState.value === 'refused')
    return 'This browser is not signed in. Open the newest address that "skep dashboard" has printed.'
  if (connectionState.value === 'lost')
    return 'The connection to "skep dashboard" is lost. Is the command still running?'
  if (daemonError.value === daemonSilence) return 'Connection lost.'
  if (daemonError.value !== undefined) return `Connection lost. ${asSentence(daemonError.value)}`
  if (hasLeader.value) return undefined
  return 'The swarm has no leader. Nothing can change until more than half of the managers are connected. Tasks keep running, except those with data that fails over by itself.'
})

export const isLive = computed(() => staleReason.value === undefined)

export function LiveMark(): VNode | null {
  if (!host.value) return null
  return (
    <span class="live-mark" title={`${host.value.name}, skep ${host.value.version}`}>
      <Dot tone={isLive.value ? 'good' : 'bad'} />
      {isLive.value ? 'Live' : 'Not live'}
    </span>
  )
}

export function StaleBanner(): VNode {
  const reason = staleReason.value
  return (
    <div class={reason === undefined ? undefined : 'stale-banner'} data-tone="warning">
      {/* The age is outside of the status, which screen readers would repeat each second. */}
      <strong role="status">{reason}</strong>
      {reason !== undefined && currentAtMs.value !== undefined && (
        <span>
          {' '}
          Last updated <Time at={currentAtMs.value} />.
        </span>
      )}
    </div>
  )
}
