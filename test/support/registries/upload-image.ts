import { hostPlatform } from '#engine/image/descriptor.js'
import type { LabClient } from '../http/lab-client.js'
import { assembleImage, sha256, type ImageRecipe } from '../images/busybox-image.js'

/**
 * Puts an image into a mirror of Docker Hub. Its layers are not compressed, which saves most of the CPU time of a push
 * and of each pull. With `hasIndex`, the tag names an index, as those of the official images do.
 */
export async function uploadImage(mirror: LabClient, recipe: ImageRecipe, { hasIndex = false } = {}): Promise<void> {
  const [repository = '', tag = 'latest'] = recipe.name.split(':')
  const path = `/v2/${repository.includes('/') ? '' : 'library/'}${repository}`
  const uploadBlob = async (mediaType: string, body: Buffer): Promise<object> => {
    const digest = `sha256:${sha256(body)}`
    const { headers } = await mirror.expect(202, `${path}/blobs/uploads/`, { method: 'POST' })
    await mirror.expect(201, `${headers.location}&digest=${digest}`, { method: 'PUT', body })
    return { mediaType, digest, size: body.length }
  }
  const { config, layers } = await assembleImage(recipe)
  const manifest = {
    schemaVersion: 2,
    mediaType: 'application/vnd.oci.image.manifest.v1+json',
    config: await uploadBlob('application/vnd.oci.image.config.v1+json', config),
    layers: await Promise.all(layers.map((layer) => uploadBlob('application/vnd.oci.image.layer.v1.tar', layer))),
  }
  const uploadManifest = async (document: { mediaType: string }, name?: string): Promise<object> => {
    const { mediaType } = document
    const body = Buffer.from(JSON.stringify(document))
    const digest = `sha256:${sha256(body)}`
    const headers = { 'content-type': mediaType }
    await mirror.expect(201, `${path}/manifests/${name ?? digest}`, { method: 'PUT', headers, body })
    return { mediaType, digest, size: body.length }
  }
  const uploaded = await uploadManifest(manifest, hasIndex ? undefined : tag)
  if (!hasIndex) return
  const manifests = [{ ...uploaded, platform: hostPlatform() }]
  const index = { schemaVersion: 2, mediaType: 'application/vnd.oci.image.index.v1+json', manifests }
  await uploadManifest(index, tag)
}
