import { invalid } from '#base/errors.js'
import type { ResultAdditions } from '#model/engine-api/build.js'
import { parseReference } from '#model/images/image-reference.js'
import type { ResultImage } from './attestations.js'
import { findPackages, type ScannedFiles } from '../../packages/package-list.js'
import { provenance, type BuildOrigin, type Predicate } from './provenance.js'
import { spdxDocument } from './spdx.js'

type Attestations = ResultAdditions['attestations']

/** Throws `invalid` for wrong attributes of attestations. */
export function requireAttestations(attestations: Attestations): void {
  for (const kind of Object.keys(attestations))
    if (kind !== 'provenance' && kind !== 'sbom') throw invalid(`unknown attestation type ${JSON.stringify(kind)}`)
  if (attestations['provenance']) provenanceOptions(attestations['provenance'])
  const generator = scannerOf(attestations)
  if (generator !== undefined) parseReference(generator)
}

/** The scanner image that the client chose for the list of packages. */
export function scannerOf(attestations: Attestations): string | undefined {
  return attestations['sbom']?.['generator'] || undefined
}

/** The wanted statements about an image. */
export async function predicatesOf(
  attestations: Attestations,
  { record }: ResultImage,
  origin: BuildOrigin | undefined,
  files: () => Promise<ScannedFiles & AsyncDisposable>,
  scan: (generator: string) => Promise<Predicate[]>,
): Promise<Predicate[]> {
  const found: Predicate[] = []
  const generator = scannerOf(attestations)
  if (generator !== undefined) found.push(...(await scan(generator)))
  else if (attestations['sbom']) {
    await using content = await files()
    const hex = record.id.replace('sha256:', '')
    const createdMs = Date.parse(record.config.created ?? '') || 0
    found.push(spdxDocument('sbom', hex, createdMs, await findPackages(content)))
  }
  if (attestations['provenance'] && origin)
    found.push(provenance(origin, provenanceOptions(attestations['provenance'])))
  return found
}

function provenanceOptions(attributes: Readonly<Record<string, string>>): Parameters<typeof provenance>[1] {
  const { mode = 'max', version = 'v1', 'builder-id': builder = '' } = attributes
  if (mode !== 'min' && mode !== 'max' && mode !== 'full') throw invalid(`invalid mode ${JSON.stringify(mode)}`)
  if (version !== 'v1' && version !== 'v0.2') throw invalid(`invalid provenance SLSA version: ${version}`)
  return { mode: mode === 'min' ? 'min' : 'max', version, builder }
}
