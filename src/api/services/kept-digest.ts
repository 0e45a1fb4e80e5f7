import { withTimeout } from '#base/clock.js'
import { isPinnedForm, keptDigestWarning } from '#model/images/pinned-digest.js'
import type { ServiceSpec } from '#model/service.js'
import type { ApiDeps } from '../backends.js'
import { serviceLogin } from '../registry-auth.js'

/** The client has waited for the same registry already. */
const lookUpTimeoutMs = 5_000

/**
 * Docker's clients send the bare tag if they cannot look up its digest. Nodes have the image by its digest only, and
 * cannot pull the tag either, so the service keeps its digest and platforms. If the registry answers, the client has left
 * the digest out on purpose, and the spec stays as it is.
 */
export async function withKeptDigest(
  { images, clock }: Pick<ApiDeps, 'images' | 'clock'>,
  spec: ServiceSpec,
  stored: ServiceSpec | undefined,
): Promise<{ spec: ServiceSpec; warnings: string[] }> {
  const { container, placement } = spec.task
  const { container: before, placement: placed } = stored?.task ?? {}
  if (!container || !before || !isPinnedForm(before.image, container.image)) return { spec, warnings: [] }
  const over = new AbortController()
  try {
    const auth = serviceLogin(container.registryAuth ?? before.registryAuth, container.image)
    const lookUp = images.distribution(container.image, auth, over.signal)
    await withTimeout(clock, lookUpTimeoutMs, lookUp, () => new Error('the registry does not answer'))
    return { spec, warnings: [] }
  } catch {
    const platforms = placement?.platforms.length ? placement.platforms : (placed?.platforms ?? [])
    const task = {
      ...spec.task,
      container: { ...container, image: before.image },
      ...(platforms.length > 0 && {
        placement: { constraints: [], preferences: [], maxReplicas: 0, ...placement, platforms },
      }),
    }
    return { spec: { ...spec, task }, warnings: [keptDigestWarning(spec.name, container.image)] }
  } finally {
    over.abort()
  }
}
