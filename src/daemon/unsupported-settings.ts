const containerd = 'skep runs containers without containerd'
const realTime = 'only cgroup v1 has such limits; set them for a container with `skep update`'

/** Settings of dockerd that skepd does not have, by flag or key, with the reason or an alternative. */
export const unsupportedSettings: Readonly<Record<string, string>> = {
  containerd,
  'containerd-namespace': containerd,
  'containerd-plugin-namespace': containerd,
  'containerd-plugins-namespace': containerd,
  'cpu-rt-period': realTime,
  'cpu-rt-runtime': realTime,
  'cri-containerd': containerd,
  'default-init': 'use `init-path`',
  'network-control-plane-mtu': 'networks of a swarm have no control plane of their own',
  'network-diagnostic-port': '`skep network trace` and `skep doctor` examine networks',
  'nri-opts': containerd,
  'resolv-conf': 'use `dns`, `dns-search` and `dns-opts`',
  restart: 'use `--restart` of `skep run`',
  rootless: 'skepd runs without root when an ordinary user starts it',
  'swarm-raft-election-tick': '`ElectionTick` is a setting of the swarm',
  'swarm-raft-heartbeat-tick': '`HeartbeatTick` is a setting of the swarm',
  'userland-proxy-path': 'published ports need no proxy program',
}

/** Why a flag or key of dockerd is not supported. Undefined if dockerd does not have it either. */
export function unsupportedSetting(name: string): string | undefined {
  return Object.hasOwn(unsupportedSettings, name) ? unsupportedSettings[name] : undefined
}
