/**
 * The second remedy for a host that plain overlay networks do not reach, after opening their ports. A tunnel needs only
 * one end that accepts connections, so it also works for a host behind a home router.
 */
export function encryptionAdvice(hostname: string, doesTunnelWork: boolean): string {
  const advice =
    'For a host that can accept no inbound connections, create networks with "--opt encrypted", and use routes instead of published ports.'
  return doesTunnelWork ? `Encrypted networks and routes do reach ${hostname}. ${advice}` : advice
}
