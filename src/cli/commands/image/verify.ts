import { createHash, createPublicKey } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { invalid, messageOf } from '#base/errors.js'
import { flag } from '#base/flags.js'
import type { CheckedSignature } from '#model/engine-api/image-signature.js'
import { verb } from '../../command.js'
import { registryAuthOf } from '#client/config/credentials/store.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { shortId } from '#base/short-id.js'

export const verify = verb({
  name: 'verify',
  summary: 'Show who signed an image in its registry',
  details:
    'With --key, the image must be signed by one of the keys. Otherwise, the signature policies of the daemon decide. The exit code is 1 if no signature is accepted.',
  usage: 'NAME[:TAG|@DIGEST]',
  minArgs: 1,
  flags: {
    format: flag.string(listFormatHelp),
    key: flag.list('File with a public key (can be given several times)', { valueName: 'file' }),
    platform: flag.string('Verify the image for this platform ("os[/arch[/variant]]")'),
  },
  async run({ context, args: [name = ''], flags: { format, key: paths, platform } }) {
    const keys = new Map(paths.map((path) => [path, readPublicKey(path)]))
    const auth = await registryAuthOf(context, name)
    const found = await context.api.images.verify(name, {
      Keys: [...keys.values()].map(({ pem }) => pem),
      ...(platform !== undefined && { platform }),
      ...(auth !== undefined && { auth }),
    })
    const fileOf = (signer: string): string | undefined =>
      [...keys].find(([, { fingerprint }]) => fingerprint === signer)?.[0]
    if (found.Signatures.length > 0 || format !== undefined)
      printListing(context, found.Signatures, listingOf(fileOf), { format })
    context.stderr.write(`${found.Name} (${found.Digest}): ${found.Accepted ? 'accepted' : found.Reason}\n`)
    return found.Accepted ? 0 : 1
  },
})

function listingOf(fileOf: (signer: string) => string | undefined): Listing<CheckedSignature> {
  return {
    columns: {
      Digest: {
        header: 'DIGEST',
        value: ({ Digest: digest }) => digest,
        cell: ({ Digest: digest }) => shortId(digest),
      },
      Format: { header: 'FORMAT', value: ({ Format: format }) => format },
      Signer: {
        header: 'SIGNED BY',
        value: ({ Signer: signer }) => signer,
        cell: ({ Signer: signer }) => fileOf(signer) ?? (signer === '' ? 'unknown key' : signer),
      },
      Name: { header: 'AS', value: ({ Name: name = '' }) => name },
      Accepted: { header: 'ACCEPTED', value: ({ Accepted: accepted }) => (accepted ? 'yes' : 'no') },
      Reason: { header: 'REASON', value: ({ Reason: reason = '' }) => reason },
    },
    table: ['Digest', 'Format', 'Signer', 'Name', 'Accepted', 'Reason'],
  }
}

function readPublicKey(path: string): { pem: string; fingerprint: string } {
  try {
    const pem = readFileSync(path, 'utf8')
    // A private key would pass, and must not be sent.
    if (pem.includes('PRIVATE KEY')) throw new Error('it is a private key, and the public one is needed')
    const der = createPublicKey(pem).export({ type: 'spki', format: 'der' })
    return { pem, fingerprint: createHash('sha256').update(der).digest('hex') }
  } catch (thrown) {
    throw invalid(`cannot read the public key ${path}: ${messageOf(thrown)}`, thrown)
  }
}
