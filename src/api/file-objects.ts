import type { Actor } from '#model/access/actor.js'
import type { Control, NewContent } from '#model/control.js'
import type { Annotations } from '#model/object.js'
import type { Config, Secret } from '#model/secret.js'
import { fieldReader, flag, listOf, orNull, text, type Check } from '#model/schema/json-check.js'
import { filterFile } from './access/filters/resources.js'
import type { ApiDeps } from './backends.js'
import type { Handler, Route } from './route.js'
import { isFromStackFile, listHiddenIds } from './stacks/docker-commands.js'

/** The differences between the endpoints of secrets and configs, which are both files that the managers store. */
export interface FileObjects<Model extends Secret | Config, Spec> {
  /** Used in paths with an `s` at its end. */
  noun: 'secret' | 'config'
  body: Check<Spec>
  encode(object: Model): unknown
  list(control: Control): Promise<Model[]>
  get(control: Control, ref: string): Promise<Model>
  create(control: Control, spec: Spec, actor: Actor, isFromFile: boolean): Promise<Model>
  update(
    control: Control,
    id: string,
    version: number,
    spec: Spec,
    content?: NewContent,
    actor?: Actor,
    isFromFile?: boolean,
  ): Promise<Model>
  remove(control: Control, ref: string, actor: Actor): Promise<void>
}

/** The body of a change of content. */
function contentChange<Spec>(spec: Check<Spec>): Check<{ spec: Spec } & NewContent> {
  return (value, path) => {
    const given = fieldReader(['Spec', 'ExceptServices', 'DropOld'])(value, path)
    return {
      spec: spec(given['Spec'], 'Spec'),
      exceptServices: orNull(listOf(text), [])(given['ExceptServices'] ?? null, 'ExceptServices'),
      ...(orNull(flag, false)(given['DropOld'] ?? null, 'DropOld') && { dropsOld: true }),
    }
  }
}

const listFilters = ['id', 'label', 'name', 'names'] as const

/** The endpoints of secrets or of configs. */
export function fileRoutes<Model extends Secret | Config, Spec extends Annotations>(
  { swarm, access }: Pick<ApiDeps, 'swarm' | 'access'>,
  files: FileObjects<Model, Spec>,
): Route[] {
  const list: Handler = async (exchange) => {
    const filters = exchange.query.filters(listFilters)
    const hidden = await listHiddenIds(access, exchange, files.noun, filters)
    const found = (await files.list(swarm.control())).filter(
      ({ id, spec }) =>
        (exchange.scope?.seesShared(files.noun, spec.name, spec.labels) ?? true) &&
        !hidden.has(id) &&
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
    const spec = await exchange.readJson(files.body)
    const { id } = await files.create(control, spec, exchange.actor, isFromStackFile(exchange, spec.labels))
    // The definition says `Id`, Docker answers `ID`, and clients read either.
    exchange.json(201, { ID: id, Id: id })
  }

  /** Only labels can change, which the control API checks. */
  const update: Handler = async (exchange) => {
    const version = exchange.query.wholeNeeded('version', `${files.noun} version`)
    const control = swarm.control()
    const spec = await exchange.readJson(files.body)
    const { id } = await files.get(control, exchange.param('id'))
    await files.update(control, id, version, spec, undefined, exchange.actor, isFromStackFile(exchange, spec.labels))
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
    const { spec, ...content } = await exchange.readJson(contentChange(files.body))
    const { id } = await files.get(control, exchange.param('id'))
    exchange.json(200, {
      ID: (
        await files.update(control, id, version, spec, content, exchange.actor, isFromStackFile(exchange, spec.labels))
      ).id,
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
