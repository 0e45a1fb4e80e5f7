import type { HttpSigner } from '#pki/http-authority.js'

/** Real cryptography ends at a moment that no test's clock decides. Here the text of a certificate is the list of its names. */
export const fakeHttpSigner: HttpSigner = {
  createHttpRoot: async ({ extraDomains }) => ({ certPem: JSON.stringify(extraDomains), keyPem: 'key' }),
  extraDomainsIn: (rootPem) => JSON.parse(rootPem) as string[],
  issueHttpCertificate: async (_root, names, nowMs) => ({
    chainPem: JSON.stringify(names),
    keyPem: 'key',
    notBeforeMs: nowMs - 3600_000,
    notAfterMs: nowMs + 90 * 24 * 3600_000,
  }),
}
