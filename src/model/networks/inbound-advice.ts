/**
 * The second remedy for a host that plain overlay networks do not reach, after opening their ports. A tunnel needs only
 * one end that accepts connections, so it also works for a host behind a home router.
 */
export function encryptionAdvice(hostname: string, doesTunnelWork: boolean): string {
  const advice =
    'A host that can accept no inbound connections needs networks that are encrypted, as they are by default.'
  return doesTunnelWork ? `Encrypted networks do reach ${hostname}. ${advice}` : advice
}
