/** A bench of the run that writes the page. */
export interface PlannedBench {
  name: string
  args: readonly string[]
  /** Its usual time on two idle cores. */
  seconds: number
  /** The name of its peer on the page, unless its figures have their own. */
  peer?: string
  /** Comes before the names of its figures, if those do not say what was done. */
  title?: string
  /** The figures that the page shows, by `subject, figure`. All by default. It shows each loss in any case. */
  shows?: RegExp
  /** A remark on its figures, for the page's section on the method. */
  note?: string
}

const besideDocker = (scale: number, ...args: string[]): Pick<PlannedBench, 'args' | 'peer'> => ({
  args: ['--peer', 'docker', '--scale', String(scale), ...args],
  peer: 'Docker',
})

/** These parts read all data once more, which takes minutes at the larger size. */
const onlyWhenSmall = (largerSize: number): string =>
  ['restart', 'standby', 'restore'].map((part) => `${part}:${largerSize}`).join(',')

/** In the order of the run and of the page. Together they take about 65 minutes. */
export const plan: readonly PlannedBench[] = [
  { name: 'peers', args: ['--peer', 'docker', '--peer', 'nomad', '--peer', 'kubernetes'], seconds: 750 },
  {
    name: 'stack',
    ...besideDocker(0.67),
    seconds: 200,
    title: '20 services on three hosts',
    note: "Docker's virtual IPs need IPVS in the kernel, so it deploys the stack only with `dnsrr` and host ports.",
  },
  {
    name: 'deploy',
    ...besideDocker(1),
    seconds: 300,
    peer: 'docker compose',
    title: 'the shop',
    note: '[The shop](../../examples/shop/README.md) has a new visitor every 20 ms. `skep deploy` ends after watching the new version for 5 s; `docker compose up -d --build` does not watch.',
  },
  { name: 'power-cut', args: ['--scale', '0.67'], seconds: 240 },
  { name: 'copy-cost', args: [], seconds: 300 },
  { name: 'database-copies', args: ['--peer', 'restic', '--without', onlyWhenSmall(10)], seconds: 1_800 },
  { name: 'file-copies', args: ['--peer', 'restic', '--without', onlyWhenSmall(300_000)], seconds: 400 },
  { name: 'empty-stacks', args: ['--peer', '0.6.0'], seconds: 180 },
  { name: 'tracker-cost', args: [], seconds: 120 },
  { name: 'size', args: [], seconds: 240 },
  {
    name: 'task-list',
    ...besideDocker(0.5),
    seconds: 40,
    title: 'list of tasks',
    shows: /^all tasks/,
  },
  {
    name: 'wake',
    ...besideDocker(0.2),
    seconds: 35,
    title: 'a service at 0 replicas',
    shows: /^by a route: from asleep/,
    note: 'Docker cannot wake a service, so the benchmark scales it through the API.',
  },
  {
    name: 'run',
    ...besideDocker(0.34),
    seconds: 25,
    shows: /bridge, median$/,
    note:
      'On a host with many containers, each start gets slower with other runtimes than crun, in rootless mode, and for containers with bind mounts, ' +
      'mounted or plugin volumes, hooks or a user namespace.',
  },
  { name: 'large-pull', ...besideDocker(0.1), seconds: 55, shows: /(median|peak memory)$/ },
  { name: 'logs', ...besideDocker(0.03), seconds: 35, shows: /(by docker logs|--tail.*), median$/ },
  {
    name: 'network',
    ...besideDocker(0.7, '--without', 'tables'),
    seconds: 170,
    shows: /^(overlay|(published|private) port(, task on the node| of a container)).*median$/,
    note:
      "A published port gets a new connection for each request. Docker's is that of a container, because its routing mesh needs IPVS. " +
      'Most of the difference comes from two rules. Containers must work behind other firewalls without making the host a router, so each packet passes ' +
      "the chains `mark-containers`, `unmark-containers` and `closed`. And a service sees its client's address, so each of its packets is marked and routed by that mark, on the host and in the task.",
  },
  {
    name: 'programs',
    args: ['--scale', '0.5'],
    seconds: 15,
    shows: /^the command line/,
  },
  {
    name: 'compose',
    args: ['--scale', '0.3'],
    seconds: 35,
    peer: 'docker compose',
    title: 'compose',
    note: "Docker's command line and `docker compose` talk to skepd here, so only the clients differ.",
  },
  {
    name: 'http-cpu',
    args: ['--scale', '0.4', '--without', 'versions'],
    seconds: 45,
    title: 'reverse proxy',
    shows: /HTTPS, CPU per/,
    note: "skep's proxy opens a new connection for each POST, so that [none is lost](https.md#retries) when a server closes an idle one, as nginx does in a reload. Plain HAProxy reuses connections and takes that risk. Most of the difference is that connection, as the same HAProxy with `option http-server-close` shows.",
  },
  {
    name: 'move',
    args: ['--scale', '0.2'],
    seconds: 70,
    peer: 'rsync',
    shows: /ext4, (first pass|pause), beside TLS$/,
    note: "A volume always moves through TLS. Its pause lasts from the task's end to its next start, and stands beside a second pass of rsync with `--checksum`.",
  },
  {
    name: 'writes',
    args: ['--peer', 'etcd', '--scale', '0.5'],
    seconds: 45,
    peer: 'etcd',
    title: 'Raft',
    shows: /, writes$/,
  },
]
