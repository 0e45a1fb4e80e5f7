import { setMaxListeners } from 'node:events'
import { invalid } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import { listOf, shape, text } from '#model/schema/json-check.js'
import { deployedServicesMax } from '#model/stacks/stack.js'
import { registryAccess } from '../registry-auth.js'
import type { Handler } from '../route.js'
import type { ImagesBackend } from './backend.js'

/** Registries limit the rate of requests. */
const lookUpsAtOnce = 4

interface AskedImage {
  Name?: string
  /** As in `X-Registry-Auth`. */
  Auth?: string
}

const lookUpBody = shape<{ Images?: AskedImage[] }>({ Images: listOf(shape<AskedImage>({ Name: text, Auth: text })) })

/**
 * Not in Docker's API: `GET /distribution` for all images of a deployment. The answer has null for each image that its
 * registry did not give.
 */
export function lookUpHandler(images: ImagesBackend): Handler {
  return async (exchange) => {
    const { Images: asked = [] } = await exchange.readJson(lookUpBody)
    if (asked.length > deployedServicesMax)
      throw invalid(`at most ${deployedServicesMax} images are looked up at once, not ${asked.length}`)
    const { headers, signal } = exchange
    // Each image that waits for its turn listens.
    setMaxListeners(0, signal)
    const turns = new Semaphore(lookUpsAtOnce)
    const lookUp = async ({ Name: name = '', Auth: auth }: AskedImage) =>
      images.distribution(name, registryAccess({ ...headers, 'x-registry-auth': auth }), signal)
    const found = await Promise.all(asked.map((image) => turns.run(() => lookUp(image).catch(() => null), signal)))
    exchange.json(200, { Images: found })
  }
}
