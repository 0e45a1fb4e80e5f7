import { invalid } from '#base/errors.js'
import { autoscaleLabel, fullUsageOf, parseAutoscale } from '#model/services/autoscale.js'
import { localVolumesOf, volumeUserOf } from '#model/data/local-volumes.js'
import { volumePolicyOf } from '#model/data/volume-policy.js'
import { httpRoutesOf } from '#model/http/http-route.js'
import type { ServiceId } from '#model/ids.js'
import { Protocol, PublishMode } from '#model/service.js'
import { once, type FormCheck } from './check.js'

/** The service can scale as its label asks. */
export const checkAutoscale: FormCheck = once((spec) => {
  const text = spec.labels[autoscaleLabel]
  if (text === undefined) return
  const { min, max, targets } = parseAutoscale(text)
  const refuse = (reason: string): Error => invalid(`service ${spec.name} cannot scale automatically: ${reason}`)
  if (spec.mode.kind !== 'replicated')
    throw refuse('global services and jobs have no number of replicas. Use --mode replicated, or leave autoscale out')
  for (const [metric, example] of [
    ['cpu', '0.5'],
    ['memory', '256M'],
  ] as const) {
    if (targets[metric] !== undefined && fullUsageOf(spec.task, metric) === 0)
      throw refuse(
        `${metric}=${targets[metric]}% needs a reservation or limit to measure against, such as --reserve-${metric} ${example} (deploy.resources in a stack)`,
      )
  }
  const hasRoute = httpRoutesOf(spec.labels).length > 0
  if (targets.requests !== undefined && !hasRoute)
    throw refuse('requests are counted at an HTTP route. Add one, such as --http app.example.com=3000')
  const hasPort = spec.endpoint?.ports.some(
    ({ protocol, publishMode }) => protocol === Protocol.tcp && publishMode === PublishMode.ingress,
  )
  if (min === 0 && !hasRoute && !hasPort)
    throw refuse(
      'with min=0 nothing would wake it. Add a route, such as --http app.example.com=3000, or a TCP port in ingress mode, such as --publish 8080:80',
    )
  if (max === 1) return
  const volumes = localVolumesOf(volumeUserOf({ id: 'new' as ServiceId, spec }, 1))
  const shared = volumes.find(({ isPerSlot, readOnly }) => !isPerSlot && !readOnly)
  if (shared && volumePolicyOf(spec) !== 'fresh')
    throw refuse(
      `up to ${max} replicas would write to the local volume ${shared.name}. Use max=1, put {{.Task.Slot}} into its name, or set --volume-policy fresh if it is a cache`,
    )
})
