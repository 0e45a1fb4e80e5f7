import type { Actor } from '#model/access/actor.js'
import type { Control, NewContent } from '#model/control.js'
import type { Config, Secret } from '#model/secret.js'
import { fieldReader, listOf, orNull, text, type Check } from '#model/schema/json-check.js'
import { filterFile } from './access/filters/resources.js'
import type { Handler, Route } from './route.js'
import type { SwarmBackend } from './swarm/backend.js'

/** The differences between the endpoints of secrets and configs, which are both files that the managers store. */
export interface FileObjects<Model extends Secret | Config, Spec> {
  /** Used in paths with an `s` at its end. */
  noun: 'secret' | 'config'
  body: Check<Spec>
  encode(object: Model): unknown
  list(control: Control): Promise<Model[]>
  get(control: Control, ref: string): Promise<Model>
  create(control: Control, spec: Spec, actor: Actor): Promise<Model>
  update(control: Control, id: string, version: number, spec: Spec, content?: NewContent, actor?: Actor): Promise<Model>
  remove(control: Control, ref: string, actor: Actor): Promise<void>
}

/** The body of a change of content. */
function contentChange<Spec>(spec: Check<Spec>): Check<{ spec: Spec; exceptServices: string[] }> {
  return (value, path) => {
    const { Spec: given, ExceptServices: services = null } = fieldReader(['Spec', 'ExceptServices'])(value, path)
    return { spec: spec(given, 'Spec'), exceptServices: orNull(listOf(text), [])(services, 'ExceptServices') }
  }
}

const listFilters = ['id', 'label', 'name', 'names'] as const

/** The endpoints of secrets or of configs. */
export function fileRoutes<Model extends Secret | Config, Spec>(
  swarm: SwarmBackend,
  files: FileObjects<Model, Spec>,
): Route[] {
  const list: Handler = async (exchange) => {
    const filters = exchange.query.filters(listFilters)
    const found = (await files.list(swarm.control())).filter(
      ({ id, spec }) =>
        (exchange.scope?.seesShared(files.noun, spec.name, spec.labels) ?? true) &&
        filters.prefix('id', id) &&
        filters.prefix('name', spec.name) &&
        filters.exact('names', spec.name) &&
        filters.labels('label', spec.labels),
    )
    exchange.json(
      200,
      found.map((one) => files.encode(exchange.filter(one, filterFile))),
    )
  }

  const inspect: Handler = async (exchange) => {
    const found = await files.get(swarm.control(), exchange.param('id'))
    exchange.json(200, files.encode(exchange.filter(found, filterFile)))
  }

  const create: Handler = async (exchange) => {
    const control = swarm.control()
    const { id } = await files.create(control, await exchange.readJson(files.body), exchange.actor)
    // The definition says `Id`, Docker answers `ID`, and clients read either.
    exchange.json(201, { ID: id, Id: id })
  }

  /** Only labels can change, which the control API checks. */
  const update: Handler = async (exchange) => {
    const version = exchange.query.wholeNeeded('version', `${files.noun} version`)
    const control = swarm.control()
    const spec = await exchange.readJson(files.body)
    const { id } = await files.get(control, exchange.param('id'))
    await files.update(control, id, version, spec, undefined, exchange.actor)
    exchange.empty(200)
  }

  /**
   * Not in Docker's API: `POST /skep/v1/configs/REF/content?version=N` with `{"Spec": ..., "ExceptServices": [...]}`
   * changes the content too, and updates the services that use it, except those named. Answers with the id that the name
   * has then.
   */
  const change: Handler = async (exchange) => {
    const version = exchange.query.wholeNeeded('version', `${files.noun} version`)
    const control = swarm.control()
    const { spec, exceptServices } = await exchange.readJson(contentChange(files.body))
    const { id } = await files.get(control, exchange.param('id'))
    exchange.json(200, {
      ID: (await files.update(control, id, version, spec, { exceptServices }, exchange.actor)).id,
    })
  }

  const remove: Handler = async (exchange) => {
    await files.remove(swarm.control(), exchange.param('id'), exchange.actor)
    exchange.empty(204)
  }

  const path = `/${files.noun}s`
  return [
    { method: 'GET', path, handle: list },
    { method: 'POST', path: `${path}/create`, handle: create },
    { method: 'GET', path: `${path}/:id`, handle: inspect },
    { method: 'POST', path: `${path}/:id/update`, handle: update },
    { method: 'DELETE', path: `${path}/:id`, handle: remove },
    { method: 'POST', path: `/skep/v1${path}/:id/content`, handle: change },
  ]
}
