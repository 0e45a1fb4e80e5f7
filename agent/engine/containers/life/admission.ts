import { kindOf, messageOf } from '#base/errors.js'
import { StartRefusal } from '#model/containers/start-refusal.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'

declare const admitted: unique symbol
/** A container whose images have just passed the gate, and whose data is free. Only such a one can be launched. */
export type AdmittedContainer = Container & { readonly [admitted]: true }

/**
 * Holds a container's image, and those that it mounts, to the policies as they are now: these, the signatures' expiry
 * and the known vulnerabilities may have changed since its creation. Then it asks whether
 * others write to its data. A refusal changes nothing about the container.
 */
export async function admitContainer(context: EngineContext, container: Container): Promise<AdmittedContainer> {
  const { imageRef, imageId, mounts, vulnerabilityLimit: limit } = container.record
  const uses = [
    { ref: imageRef, id: imageId, isStep: container.isTemporary },
    ...mounts.flatMap(({ source, image }) => (image ? [{ ref: source, id: image.id }] : [])),
  ]
  try {
    for (const use of uses) await context.gate.admit({ ...use, limit }, context.ending)
  } catch (cause) {
    throw new StartRefusal(kindOf(cause), `container ${container.name}`, messageOf(cause), cause)
  }
  await context.dataGuard?.checkStart(container)
  return container as AdmittedContainer
}

/** Admits a container that the caller has locked for a start. `inspect` shows the reason for a refusal. */
export async function admitForStart(context: EngineContext, container: Container): Promise<AdmittedContainer> {
  const { state } = container.record
  try {
    const admitted = await admitContainer(context, container)
    container.startRefusal = undefined
    return admitted
  } catch (thrown) {
    if (!context.ending.aborted) state.error = messageOf(thrown)
    container.startRefusal = thrown instanceof StartRefusal ? thrown.reason : undefined
    throw thrown
  }
}
