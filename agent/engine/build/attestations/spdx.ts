import { rfc3339 } from '#base/clock.js'
import { foundPackageUrl } from './package-url.js'
import type { PackageList } from '../../packages/package-list.js'
import type { Predicate } from './provenance.js'

/** A list of packages as an SPDX 2.3 document (spdx.github.io/spdx-spec), in the form that BuildKit's scanner writes. */
export function spdxDocument(
  name: string,
  id: string,
  createdMs: number,
  { packages, distribution }: PackageList,
): Predicate {
  const root = 'SPDXRef-DocumentRoot-Image'
  const listed = packages.map((one, n) => ({
    name: one.name,
    SPDXID: `SPDXRef-Package-${one.type}-${n + 1}`,
    versionInfo: one.version,
    downloadLocation: 'NOASSERTION',
    filesAnalyzed: false,
    licenseConcluded: 'NOASSERTION',
    // Packages write licenses in their own ways, which SPDX only accepts as a comment.
    licenseDeclared: 'NOASSERTION',
    ...(one.license !== undefined && { licenseComments: one.license }),
    copyrightText: 'NOASSERTION',
    externalRefs: [
      {
        referenceCategory: 'PACKAGE-MANAGER',
        referenceType: 'purl',
        referenceLocator: foundPackageUrl(one, distribution),
      },
    ],
  }))
  const image = {
    name,
    SPDXID: root,
    downloadLocation: 'NOASSERTION',
    filesAnalyzed: false,
    primaryPackagePurpose: 'CONTAINER',
  }
  return {
    type: 'https://spdx.dev/Document',
    content: {
      spdxVersion: 'SPDX-2.3',
      dataLicense: 'CC0-1.0',
      SPDXID: 'SPDXRef-DOCUMENT',
      name,
      documentNamespace: `https://spdx.org/spdxdocs/skep-${id}`,
      creationInfo: {
        // SPDX has whole seconds.
        created: rfc3339(createdMs).replace(/\.\d+/, ''),
        creators: ['Tool: skepd'],
      },
      packages: [image, ...listed],
      relationships: [
        { spdxElementId: 'SPDXRef-DOCUMENT', relatedSpdxElement: root, relationshipType: 'DESCRIBES' },
        ...listed.map(({ SPDXID }) => ({
          spdxElementId: root,
          relatedSpdxElement: SPDXID,
          relationshipType: 'CONTAINS',
        })),
      ],
    },
  }
}
