/** The families in which the manual and the dashboard present problems, each with the checks of doctor that it covers. */
export const problemFamilies = {
  Services: ['tasks', 'task memory', 'job', 'cluster', 'settings', 'containers', 'log drivers'],
  Deployments: ['deployment', 'update', 'source', 'images', 'image copies', 'migration'],
  Traffic: [
    'proxy',
    'route',
    'routes',
    'requests',
    'certificate',
    'published ports',
    'ports',
    'firewall',
    'networks',
    'mtu',
    'encryption',
  ],
  Data: [
    'data',
    'volume data',
    'volume move',
    'volume kept aside',
    'standby copy',
    'protection',
    'backup',
    'backup test',
    'swarm backup',
    'schedules',
    'restore',
    'btrfs snapshots',
  ],
  Hosts: [
    'nodes',
    'host',
    'disk',
    'data disk',
    'cleanup',
    'load',
    'health checks',
    'clocks',
    'programs',
    'kernel',
    'address',
  ],
  Swarm: ['managers', 'leader', 'quorum', 'swarm', 'certificates', 'keys', 'API port', 'alerts', 'audit log'],
} as const

export type ProblemFamily = keyof typeof problemFamilies

/** The compiler refuses a kind of problem whose check is in no family. */
export type ProblemCheck = (typeof problemFamilies)[ProblemFamily][number]

export const familyByCheck = Object.fromEntries(
  Object.entries(problemFamilies).flatMap(([family, checks]) => checks.map((check) => [check, family])),
) as Readonly<Record<ProblemCheck, ProblemFamily>>
