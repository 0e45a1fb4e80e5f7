/**
 * How long a connection to one address of a name may take before the next address is tried. Node.js gives the attempt
 * up after 250 ms by default (`autoSelectFamilyAttemptTimeout` in its module `net`, and nodejs/node#54359). A distant
 * server with an IPv6 address is then out of reach for a host without IPv6. This leaves time for one lost packet.
 */
export const addressAttemptMs = 2_500
