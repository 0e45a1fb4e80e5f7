import { listOf, shape, text } from '#model/schema/json-check.js'
import type { NewSignature, VerificationRequest } from '#model/engine-api/image-signature.js'
import { registryAccess } from '../registry-auth.js'
import type { Route } from '../route.js'
import type { ImagesBackend } from './backend.js'
import { platformParameter } from './platform.js'

const newSignature = shape<NewSignature>({
  Digest: text,
  Key: text,
  Payload: text,
  Signature: text,
  Statement: text,
  StatementSignature: text,
})
const verification = shape<VerificationRequest>({ Keys: listOf(text) })

/** Signatures of images in registries. Private keys stay with the client. */
export function signatureRoutes(images: ImagesBackend): Route[] {
  return [
    {
      method: 'GET',
      path: '/skep/v1/images/:name/manifests',
      handle: async (exchange) => {
        const { headers, signal } = exchange
        exchange.json(200, await images.manifests(exchange.param('name'), registryAccess(headers), signal))
      },
    },
    {
      method: 'POST',
      path: '/skep/v1/images/:name/signatures',
      handle: async (exchange) => {
        const { headers, signal } = exchange
        const signature = await exchange.readJson(newSignature)
        await images.addSignature(exchange.param('name'), signature, registryAccess(headers), signal)
        exchange.empty(201)
      },
    },
    {
      method: 'POST',
      path: '/skep/v1/images/:name/verify',
      handle: async (exchange) => {
        const { headers, query, signal } = exchange
        const request = await exchange.readJson(verification, {})
        const platform = platformParameter(query)
        const name = exchange.param('name')
        exchange.json(200, await images.verify(name, request, platform, registryAccess(headers), signal))
      },
    },
  ]
}
