export type Family = 4 | 6

/** The wildcard address of a family, for binding. */
export const anyAddress = { 4: '0.0.0.0', 6: '::' } as const

/** The family of an IP address or subnet, which must be valid. */
export function familyOf(address: string): Family {
  return address.includes(':') ? 6 : 4
}
