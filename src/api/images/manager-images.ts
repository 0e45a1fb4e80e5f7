import type { Duplex } from 'node:stream'
import { kindOf, StatusError } from '#base/errors.js'
import type { ImageDeleteResponseItem, ImageInspect, ImageSummary } from '#model/engine-api/image.js'
import {
  familiarName,
  familiarRepository,
  isImageReference,
  parseReference,
  splitReference,
  withDefaultTag,
} from '#model/images/image-reference.js'
import { filterImageNames, filterImages } from '../access/filters/resources.js'
import type { Scope } from '../access/scope.js'
import type { ApiDeps } from '../backends.js'
import { isUserConnection } from '../connection-user.js'
import type { Exchange } from '../exchange.js'
import { Filters } from '../filters.js'
import { forward, requestWhole, type WholeAnswer } from '../remote/forward.js'
import type { Route } from '../route.js'

/*
 * An image stays on the manager that has built it, but each command of a user may reach another manager. So for users, a
 * name means the image that any manager has tagged last, as it does for services.
 */

export interface HolderSearch {
  /** Whether an image counts that was pulled or pushed. Otherwise each host has its own copy of those. */
  withRegistryImages: boolean
  /** Throws `unavailable` rather than overlook the newer build of a manager that does not answer. */
  mustBeSure?: boolean
}

export interface ManagerImagesBackend {
  /** The managers that have an image of this name or id, the newest first. Empty if this host is no manager. */
  findHolders(name: string, search: HolderSearch, signal?: AbortSignal): Promise<{ nodeId: string; isHere: boolean }[]>
  /** The ids of the other managers that are up. */
  listOtherManagers(): string[]
  /** If another manager has the newest image of this name, gets it, and gives it the name here too. */
  fetchNewest(name: string, search: HolderSearch, signal: AbortSignal): Promise<void>
}

type Deps = Pick<ApiDeps, 'managerImages' | 'remote' | 'images'>

const inspectPath = '/images/:name/json'
const pushPath = '/images/:name/push'
/** These pass an image on, so an older one must not take its place. */
const shippingPaths = [pushPath, '/images/:name/tag']
const readingPaths = [
  inspectPath,
  '/images/get',
  ...['history', 'attestations', 'get'].map((verb) => `/images/:name/${verb}`),
  ...['packages', 'scan'].map((verb) => `/skep/v1/images/:name/${verb}`),
]
/** Each attempt waits 2.5 s for a busy manager. */
const connectAttemptsMax = 8

/** The routes, of which those for one image serve a user from the manager that has it. */
export function withManagerImages(routes: readonly Route[], deps: Deps): Route[] {
  return routes.map((route) => {
    if (route.method !== 'DELETE' && ![...shippingPaths, ...readingPaths].includes(route.path)) return route
    const handle: Route['handle'] = (exchange) =>
      isUserConnection(exchange.connection) ? serveUser(deps, route, exchange) : route.handle(exchange)
    return { ...route, handle }
  })
}

async function serveUser(deps: Deps, route: Route, exchange: Exchange): Promise<void> {
  const { scope, signal } = exchange
  if (scope?.imageNames) return removeNames(deps, exchange, scope.imageNames)
  const names = await listNames(deps, route, exchange)
  const mustBeSure = shippingPaths.includes(route.path)
  const search = { mustBeSure, withRegistryImages: mustBeSure || scope !== undefined }
  const found = []
  for (const name of names) found.push(await deps.managerImages.findHolders(name, search, signal))
  const newest = found.flatMap(([first]) => first ?? [])
  if (new Set(newest.map(({ nodeId }) => nodeId)).size > 1)
    throw new StatusError('conflict', 'these images were built on different managers. Name one tag in each command')
  const name = route.path === pushPath ? exchange.param('name') : (names[0] ?? '')
  const path = pathFor(route.path, name)
  // An older build would take the place of the one that is removed, unless that loses only a platform.
  if (route.method === 'DELETE' && exchange.query.all('platforms').length === 0)
    for (const older of found[0]?.slice(1) ?? []) await removeOn(deps, exchange, older, name)
  const [holder] = newest
  if (!holder || holder.isHere) return route.handle(exchange)
  const amend = ({ status, text }: WholeAnswer): string => {
    if (!scope) return text
    if (status !== 200 || route.path !== inspectPath) return status < 400 ? text : scope.hideNames(text)
    return `${JSON.stringify(filterImageNames(scope, JSON.parse(text) as ImageInspect))}\n`
  }
  await forward(exchange, await connect(deps, exchange, holder.nodeId), { path, amend })
}

/** The images that a request names. Empty if only this host can serve it, or say what is wrong with it. */
async function listNames(deps: Deps, { path }: Route, exchange: Exchange): Promise<string[]> {
  const { query, scope } = exchange
  if (path === '/images/get') return query.all('names').flatMap((names) => names.split(',').filter(isImageReference))
  const ref = exchange.param('name')
  // The other manager takes the request as an admin's, so a deployer's name must not pass for the start of an id there.
  if (/^(sha256:)?[0-9a-f]{4,64}$/.test(ref) && !scope?.seesImage(ref)) return scope ? [] : [ref]
  if (!isImageReference(ref)) return []
  const reference = parseReference(ref)
  if (path !== pushPath) return [familiarName(withDefaultTag(reference))]
  const repository = familiarRepository(reference)
  const tag = query.text('tag')
  if (tag !== undefined) return [`${repository}:${tag}`]
  const here = await listHere(deps)
  const others = await listOnOthers(deps, exchange, '/images/json')
  const tags = [...here, ...others.flatMap(({ images }) => images)].flatMap(({ RepoTags }) => RepoTags ?? [])
  return [...new Set(tags.filter((one) => splitReference(one).name === repository))]
}

function pathFor(pattern: string, name: string): string {
  return pattern.replace(':name', () => name.split('/').map(encodeURIComponent).join('/'))
}

/** Removes a deployer's names from all managers, the older builds first. */
async function removeNames(deps: Deps, exchange: Exchange, names: readonly string[]): Promise<void> {
  const removed: ImageDeleteResponseItem[] = []
  for (const name of names) {
    const holders = await deps.managerImages.findHolders(name, { withRegistryImages: true }, exchange.signal)
    const [newest = { nodeId: '', isHere: true }, ...older] = holders
    for (const holder of older) await removeOn(deps, exchange, holder, name)
    removed.push(...(await removeOn(deps, exchange, newest, name)))
  }
  exchange.json(200, removed)
}

async function removeOn(
  deps: Deps,
  exchange: Exchange,
  { nodeId, isHere }: { nodeId: string; isHere: boolean },
  name: string,
): Promise<ImageDeleteResponseItem[]> {
  const { scope, query, signal } = exchange
  if (isHere) {
    const options = { force: query.flag('force'), prune: !query.flag('noprune') }
    return deps.images.remove(name, options).catch((thrown: unknown) => {
      throw scope?.hideNamesInError(thrown) ?? thrown
    })
  }
  const uri = exchange.uriWithPath(pathFor('/images/:name', name))
  const { status, text } = await requestWhole(await connect(deps, exchange, nodeId), 'DELETE', uri, signal)
  if (status === 200) return JSON.parse(text) as ImageDeleteResponseItem[]
  if (status === 404) return []
  const { message = text } = JSON.parse(text) as { message?: string }
  throw new StatusError('conflict', `another manager cannot remove ${name}: ${scope?.hideNames(message) ?? message}`)
}

/** The images that a deployer's list has, whichever manager answers. */
export async function listDeployersImages(deps: Deps, exchange: Exchange, scope: Scope): Promise<ImageSummary[]> {
  return withOtherManagersImages(deps, exchange, filterImages(scope, await listHere(deps)), '/images/json')
}

function listHere({ images }: Deps): Promise<ImageSummary[]> {
  const filters = new Filters(new Map())
  return images.list({ all: false, filters, sharedSize: false, digests: false, manifests: false })
}

/** A deployer's list with the images of the other managers. Each tag is listed once, for its newest image. */
export async function withOtherManagersImages(
  deps: Deps,
  exchange: Exchange,
  here: ImageSummary[],
  uri = exchange.uriWithPath('/images/json'),
): Promise<ImageSummary[]> {
  const { scope, signal } = exchange
  if (!scope?.seesValues) return here
  const others = await listOnOthers(deps, exchange, uri)
  const lists = [
    { nodeId: '', images: here },
    ...others.map(({ nodeId, images }) => ({ nodeId, images: filterImages(scope, images) })),
  ]
  const holders = new Map<string, string>()
  for (const { nodeId, images } of lists)
    for (const tag of images.flatMap(({ RepoTags }) => RepoTags ?? [])) {
      const [newest] = holders.has(tag)
        ? await deps.managerImages.findHolders(tag, { withRegistryImages: true }, signal)
        : []
      holders.set(tag, newest?.isHere ? '' : (newest?.nodeId ?? nodeId))
    }
  return lists
    .flatMap(({ nodeId, images }) =>
      images.map((image) => ({
        ...image,
        RepoTags: (image.RepoTags ?? []).filter((tag) => holders.get(tag) === nodeId),
      })),
    )
    .filter(({ RepoTags }) => RepoTags.length > 0)
    .sort((a, b) => (b.Created ?? 0) - (a.Created ?? 0))
}

/** Leaves out the managers that do not answer. */
async function listOnOthers(
  deps: Deps,
  exchange: Exchange,
  uri: string,
): Promise<{ nodeId: string; images: ImageSummary[] }[]> {
  const answers = await Promise.allSettled(
    deps.managerImages.listOtherManagers().map(async (nodeId) => {
      const connection = await deps.remote.connectNode(nodeId, exchange.user)
      const { status, text } = await requestWhole(connection, 'GET', uri, exchange.signal)
      return { nodeId, images: status === 200 ? (JSON.parse(text) as ImageSummary[]) : [] }
    }),
  )
  return answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []))
}

async function connect({ remote }: Deps, exchange: Exchange, nodeId: string): Promise<Duplex> {
  for (let attempts = 1; ; attempts++)
    try {
      return await remote.connectNode(nodeId, exchange.user)
    } catch (thrown) {
      const isLate = thrown instanceof Error && kindOf(thrown.cause) === 'deadline'
      if (!isLate || attempts >= connectAttemptsMax || exchange.signal.aborted) throw thrown
    }
}
