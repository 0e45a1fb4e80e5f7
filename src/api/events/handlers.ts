import { anySignal } from '#base/abort.js'
import { invalid } from '#base/errors.js'
import type { Clock } from '#base/clock.js'
import type { EventMessage } from '#model/engine-api/system.js'
import { filterEvent } from '../access/filters/streams.js'
import type { Handler, Route } from '../route.js'
import type { ApiDeps } from '../backends.js'
import type { Filters } from '../filters.js'
import { atLeast, type ApiVersion } from '../versions.js'
import type { EventsBackend } from './backend.js'
import { eventFormat } from './format.js'

export function eventRoutes({ events, clock }: Pick<ApiDeps, 'events' | 'clock'>): Route[] {
  return [{ method: 'GET', path: '/events', handle: eventHandlers(events, clock).stream }]
}

function eventHandlers(events: EventsBackend, clock: Clock) {
  const stream: Handler = async (exchange) => {
    // Zero is a valid time here. Elsewhere it means none.
    const sinceMs = exchange.query.text('since') === '0' ? 0 : exchange.query.timeMs('since')
    const untilMs = exchange.query.timeMs('until')
    // Docker ignores unknown filters here, and clients rely on it.
    const filters = exchange.query.filters('any')
    if (sinceMs !== undefined && untilMs !== undefined && untilMs < sinceMs) {
      throw invalid(
        `\`since\` time (${exchange.query.text('since')}) cannot be after \`until\` time (${exchange.query.text('until')})`,
      )
    }
    const inTime = (event: EventMessage) =>
      (event.timeNano ?? 0) / 1e6 >= (sinceMs ?? 0) && (untilMs === undefined || (event.timeNano ?? 0) / 1e6 <= untilMs)
    const format = eventFormat(exchange.headers.accept, exchange.version)
    const send = async (whole: EventMessage) => {
      const event = exchange.filter(whole, filterEvent)
      if (event && inTime(event) && passes(event, filters) && isKnownIn(exchange.version, event))
        await exchange.write(format.encode(encodeEvent(event, exchange.writtenFor)))
    }
    const leftMs = untilMs === undefined ? undefined : untilMs - clock.nowMs()
    const enough = new AbortController()
    // As in Docker, an end without a start includes past events.
    const wantsPast = sinceMs !== undefined || untilMs !== undefined
    const past = wantsPast ? events.listSince(sinceMs ?? 0) : []
    using until = anySignal(exchange.signal, enough.signal)
    const live = leftMs !== undefined && leftMs <= 0 ? [] : events.live(until, wantsPast)
    exchange.startStream(format.mediaType)
    const timer = leftMs === undefined || leftMs <= 0 ? undefined : clock.setTimer(leftMs, () => enough.abort())
    try {
      for (const event of past) await send(event)
      for await (const event of live) await send(event)
    } catch (thrown) {
      if (!enough.signal.aborted) throw thrown
    } finally {
      timer?.cancel()
      enough.abort()
    }
    exchange.end()
  }
  return { stream }
}

/** The creation of images is an event since 1.46. */
function isKnownIn(version: ApiVersion, { Type, Action }: EventMessage): boolean {
  return atLeast(version, '1.46') || Type !== 'image' || Action !== 'create'
}

/** Until 1.51, events had older top-level fields too, which `docker-py` and Compose 1 read. */
export function encodeEvent(event: EventMessage, version: ApiVersion): Record<string, unknown> {
  if (atLeast(version, '1.52') || (event.Type !== 'container' && event.Type !== 'image')) return { ...event }
  const from = event.Type === 'container' ? event.Actor?.Attributes?.image : undefined
  return { status: event.Action, id: event.Actor?.ID, ...(from !== undefined && { from }), ...event }
}

/** Filters with the name of an object type match an object by its id or name. */
const objectTypes = [
  'config',
  'container',
  'daemon',
  'network',
  'node',
  'plugin',
  'secret',
  'service',
  'volume',
] as const

/** Whether an event passes all filters. */
export function passes(event: EventMessage, filters: Filters): boolean {
  const action = event.Action ?? ''
  // `exec_start: sh` and `health_status: healthy` also match `exec_start` and `health_status`.
  const actionMatches = filters.exact('event', action) || filters.exact('event', action.split(':')[0] ?? '')
  return (
    actionMatches &&
    filters.exact('type', event.Type ?? '') &&
    filters.exact('scope', event.scope ?? 'local') &&
    filters.labels('label', event.Actor?.Attributes) &&
    objectTypes.every((type) => passesObject(event, type, filters)) &&
    passesImage(event, filters)
  )
}

/** As in Docker, a filter like `container=web` matches a prefix of the id or name, whatever the event's type is. */
function passesObject(event: EventMessage, type: (typeof objectTypes)[number], filters: Filters): boolean {
  const { ID = '', Attributes } = event.Actor ?? {}
  return filters.prefix(type, ID) || filters.prefix(type, Attributes?.['name'] ?? '')
}

/** Matches an image by id or name, with or without its tag. For container events, this is the container's image. */
function passesImage(event: EventMessage, filters: Filters): boolean {
  const { ID = '', Attributes } = event.Actor ?? {}
  const name = Attributes?.[event.Type === 'image' ? 'name' : 'image'] ?? ''
  return [ID, name, withoutTag(ID), withoutTag(name)].some((one) => filters.exact('image', one))
}

/** `docker.io/library/app:v1@sha256:…` becomes `app`. */
function withoutTag(image: string): string {
  return image
    .replace(/@.*$/, '')
    .replace(/:[^:/]*$/, '')
    .replace(/^docker\.io\/(library\/)?/, '')
}
