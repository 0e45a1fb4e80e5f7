import { invalid, notFound } from '#base/errors.js'
import { flag } from '#base/flags.js'
import type { SignableManifest } from '#model/engine-api/image-signature.js'
import { verb } from '../../command.js'
import { registryAuthOf } from '#client/config/credentials/store.js'
import { prompt } from '../../prompt.js'
import { readPrivateKey } from '../../signing/private-key.js'
import { signManifest } from '../../signing/sign-image.js'

const passwordVariable = 'COSIGN_PASSWORD'

export const sign = verb({
  name: 'sign',
  summary: 'Sign an image in its registry with a private key',
  details: `The signature is stored beside the image in the formats of cosign. Use a key from "cosign generate-key-pair", or any other key in PEM format. The password of an encrypted key is asked for, or read from ${passwordVariable}.`,
  usage: 'NAME[:TAG|@DIGEST]',
  minArgs: 1,
  flags: {
    key: flag.string('File with the private key', { valueName: 'file' }),
    platform: flag.string('Sign only the image for this platform ("os[/arch[/variant]]")'),
    recursive: flag.bool('Sign the images of all platforms too, not only their index', { short: 'r' }),
  },
  async run({ context, args: [name = ''], flags: { key: path, platform, recursive } }) {
    if (path === undefined) throw invalid('which key is to sign? Give its file: --key cosign.key')
    if (platform !== undefined && recursive) throw invalid('conflicting options: --platform and --recursive')
    const key = await readPrivateKey(path, async () => {
      const given = context.environment[passwordVariable]
      if (given !== undefined) return given
      if (!context.stdin.isTTY) throw invalid(`the key ${path} is encrypted: set ${passwordVariable}`)
      const typed = await prompt({ ...context, stdout: context.stderr }, `Password of ${path}: `, false)
      context.stderr.write('\n')
      return typed
    })
    const auth = await registryAuthOf(context, name)
    const { Name: full, Manifests: manifests } = await context.api.images.manifests(name, auth)
    for (const { Digest: digest, Platform: own } of chooseManifests(manifests, platform, recursive)) {
      await context.api.images.addSignature(name, signManifest(key, full, digest), auth)
      context.stdout.write(`Signed ${full}${own === undefined ? '' : ` for ${own}`}: ${digest}\n`)
    }
  },
})

function chooseManifests(
  all: readonly SignableManifest[],
  platform: string | undefined,
  recursive: boolean,
): SignableManifest[] {
  if (recursive) return [...all]
  if (platform === undefined) return all.slice(0, 1)
  const found = all.filter(({ Platform: own }) => own === platform || own?.startsWith(`${platform}/`))
  if (found.length > 0) return found
  const known = all.flatMap(({ Platform: own }) => own ?? [])
  throw notFound(
    known.length === 0
      ? 'the image is for one platform only: leave out --platform'
      : `the image has no platform ${platform}: ${known.join(', ')}`,
  )
}
