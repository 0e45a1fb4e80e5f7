/** The family of an IP address or subnet, which must be valid. */
export function familyOf(address: string): 4 | 6 {
  return address.includes(':') ? 6 : 4
}
