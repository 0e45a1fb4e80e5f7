import type { ImageIntent } from '#api/services/image-backend.js'
import { isDigest } from '#engine/image/descriptor.js'
import type { ReadTx } from '#manager/store/store.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import { splitReference } from '#model/images/image-reference.js'
import { anyPlatform, isSameRepository, withMountedImage } from '#model/images/pinned-image.js'
import { listShippedMounts, shippedIdOf, shippedSubpath } from '#model/images/shipped-image.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { listStackSpecs } from './stack-builds.js'

interface ShippedPinDeps {
  view: ReadTx
  /** Whether a manager has the image `REPOSITORY@ID`. */
  hasOwn(name: string): Promise<boolean>
}

/**
 * Pins the mount of a shipped path to the id that the client names. The stack must have sent those files, so knowing an
 * id gives nobody the files of another stack. Otherwise the mount gets no id, and the leader refuses it. A plan comes
 * before the files are sent, and takes any id.
 */
export async function pinShippedMount(
  deps: ShippedPinDeps,
  given: MountSpec,
  { spec, stored }: { spec: ServiceSpec; stored: Service | undefined },
  { isPlan = false }: ImageIntent,
): Promise<MountSpec> {
  // Docker's clients drop the options that they do not know.
  const mount = given.image?.fixedImage ? given : withStoredOptions(given, stored)
  const id = mount.image?.fixedImage?.wantedId ?? shippedIdOf(mount)
  if (!mount.image || !isDigest(id)) return withMountedImage(mount, undefined)
  const known = [...listStackSpecs(deps.view, spec), stored?.spec, stored?.previousSpec]
  const isInUse = known
    .flatMap((one) => (one ? listShippedMounts(one.task) : []))
    .some((one) => shippedIdOf(one) === id && isSameRepository(one.source, mount.source))
  if (!isPlan && !isInUse && !(await deps.hasOwn(`${splitReference(mount.source).name}@${id}`)))
    return withMountedImage(mount, undefined)
  const fixedImage = { builds: [{ platform: anyPlatform, id }], taggedAtMs: 0 }
  return { ...mount, readOnly: true, image: { ...mount.image, subpath: shippedSubpath, fixedImage } }
}

function withStoredOptions(mount: MountSpec, stored: Service | undefined): MountSpec {
  const alike = stored ? listShippedMounts(stored.spec.task).filter(({ source }) => source === mount.source) : []
  const image = (alike.find(({ target }) => target === mount.target) ?? alike[0])?.image
  return { ...mount, ...(image && { image }) }
}
