export const isCve = (id: string): boolean => id.startsWith('CVE-')
/** Whether other databases refer to vulnerabilities by such names. Go's has no ratings, only these names. */
export const isSharedName = (id: string): boolean => isCve(id) || id.startsWith('GHSA-')
