/**
 * The keys of the specification that no seed writes, by the reason why the two sides cannot be compared in them. A key
 * stands for the keys within it too. A unit test makes sure that the seeds write every other key.
 */
const ofService = (...keys: string[]): string[] => keys.map((key) => `services.*.${key}`)
const ofBoth = (...keys: string[]): string[] => keys.flatMap((key) => [`secrets.*.${key}`, `configs.*.${key}`])

export const unobservedKeys: Readonly<Record<string, readonly string[]>> = {
  'docker compose 5.5 does not know the key.': [
    'jobs',
    'secrets.*.content',
    ...ofService('cgroupns_mode', 'volume_driver', 'ports.allow', 'ports.proxy_protocol'),
    // skep also reads the keys of a container here. Those that Compose knows are written by seeds.
    ...ofService('pre_start.*'),
  ],
  'docker compose refuses the key, or leaves it to a swarm.': [
    ...ofBoth('external', 'driver', 'driver_opts', 'template_driver'),
    ...ofService('deploy.resources.reservations.generic_resources'),
  ],
  'docker compose reads the key, and "up" does nothing with it.': ofService('develop', 'pull_refresh_after'),
  "Debian 12's Docker 20.10, which is the oracle, is too old for the key.": ofService(
    'annotations',
    'build.dockerfile_inline',
    'healthcheck.start_interval',
    'mac_address',
    'networks.*.driver_opts',
    'networks.*.gw_priority',
    'networks.*.interface_name',
    'networks.*.mac_address',
    'volumes.bind.recursive',
    'volumes.image',
    'volumes.volume.subpath',
  ),
  'The key changes how an image is built, and not what its program sees. test/e2e/builds tests the builder.': ofService(
    ...['additional_contexts', 'cache_from', 'cache_to', 'entitlements', 'extra_hosts', 'isolation', 'network']
      .concat(['no_cache', 'no_cache_filter', 'platforms', 'privileged', 'provenance', 'pull', 'sbom', 'secrets'])
      .concat(['shm_size', 'ssh', 'tags', 'ulimits'])
      .map((key) => `build.${key}`),
  ),
  'Docker 20.10 then asks for every capability, and fails on a machine that lacks one, as sandboxes do.': ofService(
    'privileged',
    'post_start.privileged',
    'pre_stop.privileged',
  ),
  'The key is for Windows.': ofService('cpu_count', 'cpu_percent', 'credential_spec'),
  'The key needs a GPU.': ofService('gpus', 'deploy.resources.reservations.devices'),
  'The key needs a plugin of Docker.': ['models', 'networks.*.ipam.options', ...ofService('models', 'provider')],
  'The key needs what the lab cannot ask of a machine: real-time cgroups, the BFQ scheduler, or quotas on XFS.':
    ofService('cpu_rt_period', 'cpu_rt_runtime', 'blkio_config.weight', 'blkio_config.weight_device', 'storage_opt'),
  'skep ignores the key and says so, as the allowed differences state.': ofService(
    'external_links',
    'networks.*.link_local_ips',
  ),
  'docker compose would copy the registry logins of whoever runs the check.': ofService('use_api_socket'),
}
