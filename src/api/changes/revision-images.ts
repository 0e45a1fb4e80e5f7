import { setMaxListeners } from 'node:events'
import { TimeLimit } from '#base/clock.js'
import { kindOf, messageOf, unavailable } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import { loginFor } from '#model/images/registry-login.js'
import type { ApiDeps } from '../backends.js'
import { serviceLogin } from '../registry-auth.js'

const lookUpsMaxMs = 10_000
const lookUpsAtOnce = 16

/**
 * The reasons against a rollback that only registries know: no node has an image of the revision, and its registry does not
 * give it.
 */
export async function findLostImages(
  { swarm, images, clock }: Pick<ApiDeps, 'swarm' | 'images' | 'clock'>,
  stack: string,
  rollbackTo: number,
): Promise<string[]> {
  const control = swarm.control()
  const details = await control
    .getStack(stack)
    .then((found) => control.getRevision(stack, rollbackTo || (found.rollbackTo ?? 0)))
    // The leader names what is missing in its answer to the request.
    .catch((thrown: unknown) => {
      if (kindOf(thrown) !== 'notFound') throw thrown
    })
  if (!details || details.servicesToPull.length === 0) return []
  const containers = new Map((await control.listServices()).map(({ spec }) => [spec.name, spec.task.container]))
  const users = new Map(details.servicesToPull.map((service) => [details.images[service] ?? '', service]))
  using limit = new TimeLimit(clock, lookUpsMaxMs, () => unavailable('the registry does not answer'))
  setMaxListeners(0, limit.signal)
  const turns = new Semaphore(lookUpsAtOnce)
  const errors = await Promise.all(
    [...users].map(async ([image, service]) => {
      try {
        const auth = serviceLogin(loginFor(containers.get(service), image), image)
        await turns.run(() => images.distribution(image, auth, limit.signal), limit.signal)
        return []
      } catch (thrown) {
        // Nodes may have a login that this host lacks.
        if (['forbidden', 'unauthorized'].includes(kindOf(thrown))) return []
        return `service ${service}: revision ${details.revision.number} needs image ${image}, which no node has and which cannot be pulled (${messageOf(thrown)}). Push it again, or choose another revision`
      }
    }),
  )
  return errors.flat()
}
