/** The keys that limit a container, or tune the kernel for it. */
import { checked, plain, without, type Feature } from '../draft.js'

/** The probe never uses this disk, so the rates slow nothing down. */
const rate = (limit: number | string): object[] => [{ path: '/dev/loop0', rate: limit }]

export const limitFeatures: readonly Feature[] = [
  plain(
    'limit Max open files',
    25,
    { ulimits: { nofile: { soft: 2000, hard: 4000 }, core: 0 } },
    { ulimits: { nofile: 3000 } },
  ),
  // Compose refuses a file that has both a limit under `deploy` and one of the older keys.
  plain(
    'cgroup',
    15,
    {
      deploy: { resources: { limits: { memory: '80M', cpus: '0.75' }, reservations: { memory: '20M', cpus: '0.01' } } },
    },
    { deploy: { resources: { limits: { pids: 300 } } } },
  ),
  ...[
    plain(
      'cgroup memory',
      35,
      { mem_limit: '64m' },
      { mem_limit: '64m', memswap_limit: '96m', mem_swappiness: 10 },
      { mem_limit: '64m', memswap_limit: -1, oom_kill_disable: true },
      { mem_reservation: '16m' },
    ),
    plain(
      'cgroup cpu',
      30,
      { cpus: 1.5 },
      { cpu_period: 50_000, cpu_quota: 40_000 },
      { cpu_shares: 512 },
      { cpuset: '0' },
    ),
    plain('cgroup pids', 15, { pids_limit: 200 }),
  ].map((feature) => ({ ...feature, fits: without('deploy') })),
  plain('cgroup', 8, {
    blkio_config: {
      device_read_bps: rate('10mb'),
      device_write_bps: rate('20mb'),
      device_read_iops: rate(300),
      device_write_iops: rate(400),
    },
  }),
  {
    // A relative parent would leave the lab's cgroup, so each side names its own.
    ...checked('parent cgroup', 4, 'grep -q /chosen/ /proc/self/cgroup && echo chosen', {
      cgroup_parent: '${HOST_CGROUP}/chosen',
      cgroup: 'host',
    }),
  },
  plain('oom_score_adj', 10, { oom_score_adj: 500 }),
  { ...plain('mount /dev/shm', 15, { shm_size: '16m' }, { shm_size: 8_388_608 }), fits: without('ipc') },
  {
    ...plain(
      'sysctl net/core/somaxconn',
      20,
      { sysctls: { 'net.core.somaxconn': 777 } },
      { sysctls: ['net.core.somaxconn=555', 'net.ipv4.ip_unprivileged_port_start=500'] },
    ),
    fits: without('network_mode'),
  },
]
