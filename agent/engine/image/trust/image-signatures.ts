import { invalid, messageOf } from '#base/errors.js'
import type {
  ImageVerification,
  NewSignature,
  SignableImage,
  VerificationRequest,
} from '#model/engine-api/image-signature.js'
import { formatPlatform, hostPlatform, parsePlatform } from '../descriptor.js'
import { attestationMark, isIndex, parseIndex } from '../manifest.js'
import { canonicalName, familiarName, withDefaultTag, type Reference } from '#model/images/image-reference.js'
import type { Credentials } from '#registry/credentials.js'
import { fetchManifest, resolveManifest } from '../registry/manifests.js'
import type { Registries } from '../registry/registries.js'
import { attachSignature } from './attach.js'
import type { ImageTrust } from './image-trust.js'
import { readKey, type TrustedKey } from './trusted-key.js'

const keysMax = 100

/** Signs and verifies images in their registries, for `skep image sign` and `verify`. They need not be on this host. */
export class ImageSignatures {
  constructor(
    private readonly registries: Registries,
    private readonly trust: ImageTrust,
  ) {}

  /** Lists the manifests that can be signed under a name, the one that it stands for first. Throws `notFound`. */
  async manifests(name: Reference, credentials: Credentials, signal: AbortSignal): Promise<SignableImage> {
    const reference = withDefaultTag(name)
    return await this.registries.receive(reference, credentials, signal, async (client) => {
      const { path, tag, digest } = reference
      const { descriptor, document } = await fetchManifest(client, path, digest ?? tag ?? '', signal)
      const images = isIndex(document) ? parseIndex(document, `the index ${descriptor.digest}`).manifests : []
      return {
        Name: canonicalName(reference),
        Manifests: [
          { Digest: descriptor.digest },
          ...images
            // Attestations describe an image, and belong to the signed index.
            .filter(({ annotations }) => annotations?.[attestationMark] === undefined)
            .map(({ digest: own, platform }) => ({
              Digest: own,
              ...(platform && { Platform: formatPlatform(platform) }),
            })),
        ],
      }
    })
  }

  /** Stores a signature beside an image in its registry. Throws `invalid` for a wrong one, and `notFound`. */
  async add(name: Reference, signature: NewSignature, credentials: Credentials, signal: AbortSignal): Promise<void> {
    const { Digest: digest, Key, Payload, Signature, Statement, StatementSignature } = signature
    const bytes = (text: string): Buffer => Buffer.from(text, 'base64')
    const signed = {
      key: keyOf(Key),
      payload: { text: bytes(Payload), signature: bytes(Signature) },
      statement: { text: bytes(Statement), signature: bytes(StatementSignature) },
    }
    await this.registries.send(name, credentials, signal, async (client) => {
      const repository = name.path
      const { descriptor: subject } = await fetchManifest(client, repository, digest, signal)
      await attachSignature({ client, repository, subject, signal }, signed)
    })
  }

  /** Finds out who signed the image for a platform (by default this host's), or the index that names it. */
  async verify(
    name: Reference,
    { Keys = [] }: VerificationRequest,
    platform: string | undefined,
    credentials: Credentials,
    signal: AbortSignal,
  ): Promise<ImageVerification> {
    if (Keys.length > keysMax) throw invalid(`${Keys.length} keys are more than the ${keysMax} that can be checked`)
    const keys = Keys.map(keyOf)
    const wanted = platform === undefined ? hostPlatform() : parsePlatform(platform)
    const reference = withDefaultTag(name)
    return await this.registries.receive(reference, credentials, signal, async (client, { attemptsMax }) => {
      const { path: repository, tag, digest } = reference
      const { top, descriptor } = await resolveManifest(client, repository, digest ?? tag ?? '', wanted, signal)
      const source = { client, repository, attemptsMax, signal }
      const found = await this.trust.examine(source, reference, [descriptor.digest, top.digest], keys)
      return { Name: familiarName(reference), Digest: top.digest, ...found }
    })
  }
}

function keyOf(pem: string): TrustedKey {
  try {
    return readKey(pem, 'the key')
  } catch (thrown) {
    throw invalid(messageOf(thrown), thrown)
  }
}
