import { invalid } from '#base/errors.js'
import { packageFormats } from '#model/engine-api/image-scan.js'
import { filterImageNames, filterImages } from '../access/filters/resources.js'
import { Filters } from '../filters.js'
import type { Query } from '../query.js'
import { registryAccess } from '../registry-auth.js'
import type { Handler, Route } from '../route.js'
import { atLeast } from '../versions.js'
import type { ApiDeps } from '../backends.js'
import { encodeInspect, encodeSummary } from './encode.js'
import { withIdentity, withManifestIdentities } from './identity.js'
import { limitLookUp, registryLookupHandler } from './registry-lookup.js'
import { recordLookUp } from './look-ups.js'
import { withOtherManagersImages } from './manager-images.js'
import { platformParameter, platformParameters } from './platform.js'
import { signatureRoutes } from './signature-handlers.js'
import { imageStreamHandlers } from './stream-handlers.js'

type Deps = Pick<ApiDeps, 'images' | 'managerImages' | 'remote' | 'swarm' | 'clock'>

export function imageRoutes(deps: Deps): Route[] {
  const { images } = deps
  const handlers = imageHandlers(deps)
  const streams = imageStreamHandlers(images)
  return [
    { method: 'GET', path: '/images/json', handle: handlers.list },
    { method: 'GET', path: '/images/get', handle: streams.saveMany },
    { method: 'POST', path: '/images/create', handle: streams.create },
    { method: 'POST', path: '/images/load', handle: streams.load },
    { method: 'POST', path: '/images/prune', handle: handlers.prune },
    { method: 'GET', path: '/images/search', handle: handlers.search },
    { method: 'GET', path: '/distribution/:name/json', handle: handlers.distribution },
    { method: 'POST', path: '/skep/v1/distribution', handle: registryLookupHandler(deps) },
    { method: 'POST', path: '/images/:name/push', handle: streams.push },
    { method: 'GET', path: '/images/:name/json', handle: handlers.inspect },
    { method: 'GET', path: '/images/:name/attestations', handle: handlers.attestations },
    { method: 'GET', path: '/images/:name/history', handle: handlers.history },
    { method: 'GET', path: '/skep/v1/images/:name/packages', handle: handlers.packages },
    { method: 'POST', path: '/skep/v1/images/:name/scan', handle: streams.scan },
    ...signatureRoutes(images),
    { method: 'GET', path: '/images/:name/get', handle: streams.saveOne },
    { method: 'POST', path: '/images/:name/tag', handle: handlers.tag },
    { method: 'DELETE', path: '/images/:name', handle: handlers.remove },
  ]
}

const listFilters = ['before', 'dangling', 'label', 'reference', 'since', 'until'] as const
const pruneFilters = ['dangling', 'label', 'label!', 'until'] as const

const searchFilters = ['is-automated', 'is-official', 'stars'] as const
const searchLimitMax = 100
const searchLimitDefault = 25

function imageHandlers(deps: Deps) {
  const { images, swarm, clock } = deps
  const list: Handler = async (exchange) => {
    const { query, version } = exchange
    const manifests = atLeast(version, '1.47') && query.flag('manifests')
    const identity = atLeast(version, '1.54') && query.flag('identity')
    if (identity && !manifests) throw invalid('conflicting options: identity requires manifests=1')
    const found = await images.list({
      all: query.flag('all'),
      filters: readListFilters(query, atLeast(version, '1.41')),
      sharedSize: query.flag('shared-size'),
      digests: query.flag('digests'),
      manifests,
    })
    const here = exchange
      .filter(found, filterImages)
      .map((image) => encodeSummary(identity ? withManifestIdentities(image) : image, version))
    exchange.json(200, await withOtherManagersImages(deps, exchange, here))
  }

  const inspect: Handler = async (exchange) => {
    const { query, version } = exchange
    const platform = atLeast(version, '1.49') ? platformParameter(query) : undefined
    const manifests = atLeast(version, '1.48') && query.flag('manifests')
    if (manifests && platform !== undefined)
      throw invalid('conflicting options: manifests and platform options cannot both be set')
    const found = await images.inspect(exchange.param('name'), {
      manifests,
      ...(platform !== undefined && { platform }),
    })
    exchange.json(
      200,
      encodeInspect(withIdentity(exchange.filter(found, filterImageNames)), version, exchange.writtenFor),
    )
  }

  const attestations: Handler = async (exchange) => {
    const { query } = exchange
    const platforms = platformParameters(query, 'platform')
    if (platforms.length > 1) throw invalid('only one platform value is currently supported')
    const [platform] = platforms
    const found = await images.attestations(exchange.param('name'), {
      ...(platform !== undefined && { platform }),
      types: query.all('type').filter((type) => type.trim() !== ''),
      withStatement: query.flag('statement'),
    })
    // The statements are sent as they are stored.
    const entries = found.map(({ descriptor, predicateType, statement }) => {
      const text = JSON.stringify({ Descriptor: descriptor, PredicateType: predicateType })
      return statement === undefined ? text : `${text.slice(0, -1)},"Statement":${statement}}`
    })
    exchange.text(200, `[${entries.join(',')}]\n`, { 'Content-Type': 'application/json' })
  }

  const history: Handler = async (exchange) => {
    const platform = atLeast(exchange.version, '1.48') ? platformParameter(exchange.query) : undefined
    exchange.json(200, await images.history(exchange.param('name'), platform))
  }

  const packages: Handler = async (exchange) => {
    const { query, signal } = exchange
    const wanted = query.text('format') ?? 'spdx'
    const format = packageFormats.find((one) => one === wanted)
    if (!format) throw invalid(`unknown format ${JSON.stringify(wanted)}: ${packageFormats.join(' or ')}`)
    exchange.json(200, await images.packages(exchange.param('name'), format, platformParameter(query), signal))
  }

  const tag: Handler = async (exchange) => {
    const repo = exchange.query.text('repo')
    if (repo === undefined)
      throw invalid('repository name must have at least one component: the query parameter repo is needed')
    await images.tag(exchange.param('name'), repo, exchange.query.text('tag') ?? '')
    exchange.empty(201)
  }

  const remove: Handler = async (exchange) => {
    const { query, version } = exchange
    if (exchange.param('name').trim() === '') throw invalid('image name cannot be blank')
    const platforms = atLeast(version, '1.50') ? platformParameters(query, 'platforms') : []
    const options = {
      force: query.flag('force'),
      prune: !query.flag('noprune'),
      ...(platforms.length > 0 && { platforms }),
    }
    exchange.json(200, await images.remove(exchange.param('name'), options))
  }

  const prune: Handler = async (exchange) => {
    const filters = exchange.query.filters(pruneFilters)
    const { images: needed } = await swarm.needs([])
    exchange.json(200, await images.prune(filters, needed))
  }

  const search: Handler = async (exchange) => {
    const { query, headers, signal } = exchange
    const term = query.text('term')
    if (term === undefined) throw invalid('the query parameter term is needed: what to search for')
    const limit = query.wholeNumber('limit') ?? 0
    if (limit < 0 || limit > searchLimitMax)
      throw invalid(`limit ${limit} is outside the range of [1, ${searchLimitMax}]`)
    const options = {
      limit: limit === 0 ? searchLimitDefault : limit,
      filters: query.filters(searchFilters),
      auth: registryAccess(headers),
    }
    exchange.json(200, await images.search(term, options, signal))
  }

  const distribution: Handler = async (exchange) => {
    const name = exchange.param('name')
    try {
      using limit = limitLookUp(clock, name, exchange.signal)
      exchange.json(200, await images.distribution(name, registryAccess(exchange.headers), limit.signal))
    } finally {
      recordLookUp(exchange.connection, name, clock.monotonicMs())
    }
  }

  return { list, inspect, attestations, history, packages, tag, remove, prune, search, distribution }
}

/** Clients before 1.41 may use `filter` for one image instead of the filter `reference`. */
function readListFilters(query: Query, current: boolean): Filters {
  const filters = query.filters(listFilters)
  const name = current ? undefined : query.text('filter')
  if (name === undefined) return filters
  const entries = listFilters.map((key) => [key, filters.get(key)] as const)
  return new Filters(
    new Map<string, readonly string[]>([...entries, ['reference', [...filters.get('reference'), name]]]),
  )
}
