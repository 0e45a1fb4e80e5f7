import { rfc3339 } from '#base/clock.js'
import type { PackageList } from '../../packages/package-list.js'
import { foundPackageUrl } from './package-url.js'

/** A list of packages as a CycloneDX 1.6 document (cyclonedx.org/docs/1.6/json). */
export function cycloneDxDocument(
  name: string,
  imageId: string,
  createdMs: number,
  { packages, distribution }: PackageList,
): unknown {
  const system = distribution && {
    type: 'operating-system',
    'bom-ref': 'operating-system',
    name: distribution.id,
    ...(distribution.version !== '' && { version: distribution.version }),
  }
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: {
      timestamp: rfc3339(createdMs),
      tools: { components: [{ type: 'application', name: 'skepd' }] },
      component: { type: 'container', 'bom-ref': imageId, name, version: imageId },
    },
    components: [
      ...(system ? [system] : []),
      ...packages.map((one) => {
        const purl = foundPackageUrl(one, distribution)
        // A name may be anything that a package says, which is not always a licence of the SPDX list.
        const licenses = one.license === undefined ? undefined : [{ license: { name: one.license } }]
        const [group, ...rest] = one.type === 'maven' ? one.name.split(':') : []
        return {
          type: 'library',
          'bom-ref': purl,
          ...(group !== undefined && { group }),
          name: group === undefined ? one.name : rest.join(':'),
          version: one.version,
          ...(licenses && { licenses }),
          purl,
        }
      }),
    ],
  }
}
