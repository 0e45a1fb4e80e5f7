/** The registry logins that a deployment sends without being told to. */
import { messageOf } from '#base/errors.js'
import { getOrCreate } from '#base/get-or-create.js'
import { registryAuthOf, registryOf } from '#client/config/credentials/store.js'
import type { Context } from '../context.js'
import type { Target } from './settle-images.js'

/** Gives each service the login for its image's registry. Nodes get a build from each other, so that needs none. */
export async function addNeededLogins(context: Context, targets: readonly Target[]): Promise<void> {
  const logins = new Map<string, Promise<string | undefined>>()
  for (const target of targets) {
    const { Image: image = '', Skep: extension } = target.spec.TaskTemplate?.ContainerSpec ?? {}
    if (extension?.FixedImage?.WantedID) continue
    const registry = registryOf(image)
    // A helper that is missing or locked must not stop the deployment of public images.
    const read = (): Promise<string | undefined> =>
      registryAuthOf(context, image).catch((thrown: unknown) => {
        context.stderr.write(`WARNING: no login is sent for ${registry}: ${messageOf(thrown)}\n`)
        return undefined
      })
    const auth = await getOrCreate(logins, registry, read)
    if (auth !== undefined) target.auth = auth
  }
}
