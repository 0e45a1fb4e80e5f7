/** The device and the packet marks by which the host's firewall recognizes traffic of a swarm's published ports. */

/** The host's device on the ingress network. */
export const ingressDevice = 'sk-ingress'

/**
 * The bit in marks of packets and flows that means "into the ingress network". The host may also have its subnet
 * elsewhere, so only these packets are routed there.
 */
export const ingressMark = 0x0100_0000
export const ingressMarkText = '0x01000000'

/** The bit in packets' marks that keeps later rules from masquerading the source address. */
export const keepSourceMark = '0x02000000'

/** The rule that sends the packets of a flow into the ingress network, by the flow's mark. */
export const markRule = `ct direction original ct mark and ${ingressMarkText} == ${ingressMarkText} meta mark set meta mark or ${ingressMarkText}`

/** The chain that sends the host's own flows into the ingress network. */
export const markOutputChain = `  chain mark-output {
    type route hook output priority mangle; policy accept;
    ${markRule}
  }`
