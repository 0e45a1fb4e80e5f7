// `npm sbom` lists what the lock file has. This lists what a package has, also Node.js and the C libraries.

/**
 * The components of a package as a CycloneDX 1.6 document (cyclonedx.org/docs/1.6/json).
 * @param {{ name: string, version: string, license: string, sha256: string }} subject
 * @param {readonly import('./components.mjs').Component[]} components
 */
export function formatSbom({ name, version, license, sha256 }, components) {
  const document = {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: {
      component: {
        type: 'application',
        name,
        version,
        licenses: [{ expression: license }],
        hashes: [{ alg: 'SHA-256', content: sha256 }],
      },
    },
    components: components.map((one) => ({
      type: 'library',
      name: one.name,
      version: one.version,
      description: one.partOf && `Part of ${one.partOf}`,
      licenses: [{ expression: one.license }],
      purl: one.purl,
      cpe: one.cpe,
      externalReferences: one.url && [{ type: 'website', url: one.url }],
    })),
  }
  return `${JSON.stringify(document, undefined, 2)}\n`
}
