/** PEM texts by what they are. */
export type TlsMaterial = { [Part in TlsPart]?: string }
export const tlsParts = ['ca', 'cert', 'key'] as const
export type TlsPart = (typeof tlsParts)[number]
