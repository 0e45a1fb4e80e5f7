import { rfc3339 } from '#base/clock.js'
import type { AlertOverview } from '#model/monitoring/alert.js'
import type { AlertChannelSpecJson, AlertSilenceSpecJson, AlertsJson } from '#model/monitoring/alert-json.js'
import { complete, count, flag, listOf, maybe, text } from '#model/schema/json-check.js'
import type { ApiDeps } from '../backends.js'
import type { Handler, Route } from '../route.js'

const channelSpec = complete<AlertChannelSpecJson>({
  Name: text,
  URL: text,
  Heartbeat: maybe(flag),
  PeriodSeconds: maybe(count),
  Deployments: maybe(listOf(text)),
})
const silenceSpec = complete<AlertSilenceSpecJson>({ Target: text, Seconds: count })

/** Not in Docker's API: the channels that problems are sent to, and silences. */
export function alertRoutes({ swarm }: Pick<ApiDeps, 'swarm'>): Route[] {
  const list: Handler = async (exchange) => {
    exchange.json(200, encodeOverview(await swarm.control().getAlerts()))
  }

  const add: Handler = async (exchange) => {
    const given = await exchange.readJson(channelSpec)
    const { Name: name, URL: url, Heartbeat: isHeartbeat = false, PeriodSeconds, Deployments: stacks = [] } = given
    const deployments = stacks.length > 0 && { deployments: { stacks } }
    const period = PeriodSeconds !== undefined && { periodMs: PeriodSeconds * 1000 }
    await swarm.control().addAlertChannel({ name, url, isHeartbeat, ...period, ...deployments })
    exchange.empty(201)
  }

  const remove: Handler = async (exchange) => {
    await swarm.control().removeAlertChannel(exchange.param('name'))
    exchange.empty(204)
  }

  const test: Handler = async (exchange) => {
    await swarm.control().testAlertChannel(exchange.param('name'))
    exchange.empty(204)
  }

  const silence: Handler = async (exchange) => {
    const { Target: target, Seconds: seconds } = await exchange.readJson(silenceSpec)
    const durationMs = seconds * 1000
    await swarm.control().silenceAlerts(target, durationMs)
    exchange.empty(204)
  }

  return [
    { method: 'GET', path: '/skep/v1/alerts', handle: list },
    { method: 'POST', path: '/skep/v1/alerts/channels', handle: add },
    { method: 'DELETE', path: '/skep/v1/alerts/channels/:name', handle: remove },
    { method: 'POST', path: '/skep/v1/alerts/channels/:name/test', handle: test },
    { method: 'POST', path: '/skep/v1/alerts/silences', handle: silence },
  ]
}

function encodeOverview({ channels, silences }: AlertOverview): AlertsJson {
  return {
    Channels: channels.map(({ name, kind, origin, pending, error, periodMs, deployments }) => ({
      Name: name,
      Kind: kind,
      Origin: origin,
      State: error === undefined ? 'untested' : error === '' ? 'ok' : 'failing',
      Pending: pending,
      Error: error ?? '',
      ...(periodMs !== undefined && { PeriodSeconds: periodMs / 1000 }),
      ...(deployments && { Deployments: deployments.stacks }),
    })),
    Silences: silences.map(({ id, untilMs }) => ({ Target: id, Until: rfc3339(untilMs) })),
  }
}
