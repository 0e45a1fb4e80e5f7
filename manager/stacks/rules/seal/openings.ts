import { own } from '#base/own.js'
import { httpLabel } from '#model/http/http-route.js'
import type { ServiceSpec } from '#model/service.js'
import type { SealContext } from './field-rules.js'

export const variableNameOf = (line: string): string => line.split('=', 1)[0] ?? ''

/** Takes the routes off a service that has routes in the fork, so that the seal does not report those as lost. */
export function withoutOpenedRoutes(spec: ServiceSpec, context: SealContext): ServiceSpec {
  const opened = own(context.openings?.routes ?? {}, spec.name)
  if (opened === undefined) return spec
  const { [httpLabel]: given = opened, ...labels } = spec.labels
  if (given !== opened && context.isEdit) context.lose('the new routes')
  return { ...spec, labels }
}

/** Gives a sealed service the routes, variables and egress of its fork. */
export function withOpenings(spec: ServiceSpec, context: SealContext, egressNetwork: string | undefined): ServiceSpec {
  const { openings } = context
  if (!openings) return spec
  const { name, labels, task, before } = spec
  const routes = own(openings.routes, name)
  const replace = (line: string): string => {
    const next = openings.env.find((one) => variableNameOf(one) === variableNameOf(line)) ?? line
    if (next !== line && context.isEdit) context.lose(`the new value of ${variableNameOf(line)}`)
    return next
  }
  const complete = (env: string[]): string[] => [...env, ...openings.env.filter((line) => !env.includes(line))]
  const egress =
    egressNetwork !== undefined && openings.egress.includes(name)
      ? [{ target: egressNetwork, aliases: [], driverOptions: {}, addresses: [] }]
      : []
  return {
    ...spec,
    labels: { ...labels, ...(routes !== undefined && { [httpLabel]: routes }) },
    task: {
      ...task,
      networks: [...task.networks, ...egress],
      ...(task.container && { container: { ...task.container, env: complete(task.container.env.map(replace)) } }),
    },
    ...(before && {
      before: { ...before, preStart: before.preStart.map((hook) => ({ ...hook, env: hook.env.map(replace) })) },
    }),
  }
}
