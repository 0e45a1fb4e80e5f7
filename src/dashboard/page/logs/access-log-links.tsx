import type { VNode } from 'preact'
import { stackOf } from '#model/monitoring/health.js'
import { useCall, type CallState } from '../live/hooks.js'
import { services } from '../live/state.js'
import { paths } from '../paths.js'
import type { Selection } from './selection.js'

/** The names, with their paths, of the routes of a stack or service. */
export function useRoutes(selection: Selection | undefined): CallState<string[]> {
  const { kind, reference } = selection ?? {}
  const skip = kind !== 'stack' && kind !== 'service'
  const { value, error } = useCall('routes.list', undefined, { afterChangeMs: 2_000, skip })
  const own = value?.filter(({ ServiceID, ServiceName }) => {
    const service = services.value.get(ServiceID)
    if (kind === 'stack') return service && stackOf(service) === reference
    return ServiceID === reference || ServiceName === reference
  })
  return { value: own && [...new Set(own.map(({ Name, Path }) => Name + Path))].sort(), error }
}

interface LinkProps {
  selection: Selection
  search: string
}

const hrefOf = ({ selection: { kind, reference }, search }: LinkProps): string =>
  paths.accessLog({ [kind]: reference, ...(search && { search }) })

/** Draws nothing for a subject without routes. */
export function AccessLogButton(props: LinkProps): VNode | null {
  if (!useRoutes(props.selection).value?.length) return null
  return (
    <a class="button" href={hrefOf(props)}>
      Access log
    </a>
  )
}

/** For a search without a match. Many programs do not log their requests. */
export function AccessLogHint(props: LinkProps): VNode | null {
  if (!useRoutes(props.selection).value?.length) return null
  return (
    <span>
      {' '}
      The proxy logs requests too.{' '}
      <a class="logs-subject" href={hrefOf(props)}>
        Search the access log
      </a>
    </span>
  )
}
