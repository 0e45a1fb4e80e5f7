import { setMaxListeners } from 'node:events'
import { TimeLimit } from '#base/clock.js'
import { invalid, unavailable } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import type { AskedImage, FoundImage } from '#model/engine-api/image.js'
import { architecturesOf } from '#model/images/platform.js'
import { listOf, shape, text } from '#model/schema/json-check.js'
import { deployedServicesMax } from '#model/stacks/stack.js'
import type { ApiDeps } from '../backends.js'
import { registryAccess } from '../registry-auth.js'
import type { Handler } from '../route.js'

/** Registries limit the rate of requests. */
const lookUpsAtOnce = 4
const comparedDigestsMax = 8
const digestPattern = /^sha256:[0-9a-f]{64}$/

/** A pull is patient with a registry that accepts connections and never answers. A person waits for a look-up. */
const lookUpTimeoutMs = 30_000

/** Ends a look-up of the image that takes too long. */
export function limitLookUp(clock: ApiDeps['clock'], image: string, signal: AbortSignal): TimeLimit {
  const explain = (): Error => unavailable(`the registry of ${image} has not answered for ${lookUpTimeoutMs / 1000} s`)
  return new TimeLimit(clock, lookUpTimeoutMs, explain, signal)
}

const askedImage = shape<AskedImage>({ Name: text, Auth: text, Known: listOf(text) })
const lookUpBody = shape<{ Images?: AskedImage[] }>({ Images: listOf(askedImage) })

/**
 * Not in Docker's API: `GET /distribution` for all images of a deployment. The answer has null for each image that its
 * registry did not give.
 */
export function registryLookupHandler({ images, swarm, clock }: Pick<ApiDeps, 'images' | 'swarm' | 'clock'>): Handler {
  return async (exchange) => {
    const { Images: asked = [] } = await exchange.readJson(lookUpBody)
    if (asked.length > deployedServicesMax)
      throw invalid(`at most ${deployedServicesMax} images are looked up at once, not ${asked.length}`)
    const { headers, signal } = exchange
    // Each image that waits for its turn listens.
    setMaxListeners(0, signal)
    const turns = new Semaphore(lookUpsAtOnce)
    let architectures: Promise<string[]> | undefined
    const lookUp = async ({ Name: name = '', Auth: auth, Known: known = [] }: AskedImage): Promise<FoundImage> => {
      const access = registryAccess({ ...headers, 'x-registry-auth': auth })
      using limit = limitLookUp(clock, name, signal)
      const image = await images.distribution(name, access, limit.signal)
      const digest = image.Descriptor?.digest ?? ''
      const same: string[] = []
      for (const other of known
        .filter((one) => one !== digest && digestPattern.test(one))
        .slice(0, comparedDigestsMax)) {
        architectures ??= swarm.control().listNodes().then(architecturesOf)
        if (await images.hasSameImages(`${name}@${digest}`, other, await architectures, access, limit.signal))
          same.push(other)
      }
      return { ...image, ...(same.length > 0 && { SameAs: same }) }
    }
    const found = await Promise.all(asked.map((image) => turns.run(() => lookUp(image).catch(() => null), signal)))
    exchange.json(200, { Images: found })
  }
}
