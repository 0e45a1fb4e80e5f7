/** Bridges of containers and virtual machines, also of other programs, and their veth pairs: no other host is there. */
export const innerInterfaces =
  /^(?:skep\d+|docker0$|docker_gwbridge$|br-[0-9a-z]{12}|(?:cni-)?podman\d+|(?:vir|lxc|lxd)br\d+|veth|skv|sk-)/

/** IPv4 addresses that hosts with IPv6 alone have too: link-local ones (RFC 3927), and those of 464XLAT (RFC 7335). */
export const besideIpv6 = /^(?:169\.254\.|192\.0\.0\.[0-7]$)/
