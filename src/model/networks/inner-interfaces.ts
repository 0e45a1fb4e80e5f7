/** Bridges of containers and virtual machines, also of other programs, and their veth pairs: no other host is there. */
export const innerInterfaces =
  /^(?:skep\d+|docker0$|docker_gwbridge$|br-[0-9a-f]{12}|(?:cni-)?podman\d+|(?:vir|lxc|lxd)br\d+|veth|skv|sk-)/
