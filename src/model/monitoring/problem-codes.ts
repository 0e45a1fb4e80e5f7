/** One kind of problem. Scripts and alert rules match on codes, so a released one keeps its name and meaning. */
export interface ProblemKind {
  /** The part of doctor's report that shows it. Nodes find those of `host` themselves, and the leader all others. */
  section: 'host' | 'between' | 'services'
  /** The name of the check in doctor's report. */
  check: string
  /** One sentence for the manual. */
  meaning: string
  /** For the manual, and for a problem that has no remedy of its own. */
  remedy: string
}

export const problemCodes = {
  'node-down': {
    section: 'between',
    check: 'nodes',
    meaning: 'A node sends no heartbeats.',
    remedy: 'start skepd there, and let it reach the managers on port 2377/tcp',
  },
  'node-away': {
    section: 'between',
    check: 'nodes',
    meaning: 'The daemon of a node was stopped, and its tasks still run.',
    remedy: 'start skepd there',
  },
  'node-silent': {
    section: 'between',
    check: 'nodes',
    meaning: 'A node sends heartbeats, but does not answer the checks.',
    remedy: 'see "journalctl -u skepd" there, and look for a disk that hangs',
  },
  'node-impaired': {
    section: 'between',
    check: 'ports',
    meaning: 'Packets of overlay networks do not reach a node.',
    remedy: 'let 4789/udp and 7946/udp through between the hosts, and check --data-path-addr',
  },
  'reboot-unfinished': {
    section: 'between',
    check: 'nodes',
    meaning: 'A node takes no tasks until its reboot, or still waits for its turn.',
    remedy: 'if "skep node reboot" has ended, run it again',
  },
  'manager-unreachable': {
    section: 'between',
    check: 'managers',
    meaning: 'The leader does not reach another manager.',
    remedy: 'let the managers connect to each other on port 2377/tcp',
  },
  'quorum-at-risk': {
    section: 'between',
    check: 'managers',
    meaning: 'The loss of one more manager ends the quorum.',
    remedy: 'bring the missing managers back, or promote a node with "skep node promote"',
  },
  'no-leader': {
    section: 'between',
    check: 'managers',
    meaning: 'The managers have no leader, so nothing can be changed or replaced.',
    remedy: 'bring more than half of the managers back: docs/operate/failover.md has the steps',
  },
  'loop-stuck': {
    section: 'between',
    check: 'leader',
    meaning: 'A loop of the leader hangs, or keeps failing.',
    remedy: 'see "journalctl -u skepd" on the leader, and restart skepd there',
  },
  'alert-failed': {
    section: 'services',
    check: 'alerts',
    meaning: 'The last call of an alert channel or heartbeat has failed.',
    remedy: 'repair the receiver, and run "skep alert test NAME"',
  },
  'clocks-differ': {
    section: 'between',
    check: 'clocks',
    meaning: 'The clocks of two nodes differ by more than a second.',
    remedy: 'let all hosts follow a time server, with chrony or systemd-timesyncd',
  },
  'mtus-differ': {
    section: 'between',
    check: 'mtu',
    meaning: 'The interfaces between the hosts have different MTUs.',
    remedy: 'give the interfaces between the hosts the same MTU, then restart skepd',
  },
  'service-down': {
    section: 'services',
    check: 'tasks',
    meaning: 'A service runs fewer healthy tasks than it should, or none.',
    remedy: '"skep service ps --no-trunc SERVICE" shows why',
  },
  'service-restarting': {
    section: 'services',
    check: 'tasks',
    meaning: 'The tasks of a service end again and again, however slowly.',
    remedy: '"skep service logs SERVICE" shows why',
  },
  'job-failed': {
    section: 'services',
    check: 'job',
    meaning: 'A job, or the last run of a schedule, has failed or cannot start.',
    remedy: '"skep service logs SERVICE" shows its output',
  },
  'update-failed': {
    section: 'services',
    check: 'update',
    meaning: 'An update is paused, or was rolled back automatically.',
    remedy: '"skep service update SERVICE" tries again',
  },
  'update-waiting': {
    section: 'services',
    check: 'update',
    meaning: 'An update waits at its canary, or for another service.',
    remedy: '"skep service inspect --pretty SERVICE" shows what it waits for',
  },
  'deployment-failed': {
    section: 'services',
    check: 'deployment',
    meaning: 'The newest revision of a stack has failed, or was rolled back automatically.',
    remedy: 'deploy it again, or run "skep stack rollback STACK"',
  },
  'data-left-behind': {
    section: 'services',
    check: 'data',
    meaning: 'A single replica has started on another node than the one with its bound directory.',
    remedy: 'return it to that node, or accept the new one with --volume-policy fresh',
  },
  'volume-uncovered': {
    section: 'services',
    check: 'data',
    meaning: 'No mount of a single replica covers a VOLUME of its image.',
    remedy: 'mount a named volume at exactly that path',
  },
  'setting-invalid': {
    section: 'services',
    check: 'settings',
    meaning: 'A label of a service is invalid, or has no effect.',
    remedy: 'change the label',
  },
  'volume-move': {
    section: 'services',
    check: 'volume move',
    meaning: 'The move of a volume has failed or waits, or a promotion has left writes behind.',
    remedy: '"skep volume moves" shows more',
  },
  'backup-late': {
    section: 'services',
    check: 'backup',
    meaning: "The scheduled backup of a service's volume has failed, or is overdue.",
    remedy: 'try it with "skep volume backup VOLUME"',
  },
  'standby-late': {
    section: 'services',
    check: 'standby copy',
    meaning: 'A standby copy has failed, or is overdue.',
    remedy: 'remove the cause: the copy is tried again by itself',
  },
  'standby-freezes': {
    section: 'services',
    check: 'standby copy',
    meaning: 'The rounds of a standby copy freeze a task for more than 2 % of its time.',
    remedy: 'raise the volume label skep.copy-every, or keep the data root on btrfs',
  },
  'standby-mismatch': {
    section: 'services',
    check: 'standby copy',
    meaning: 'A difference between a volume and its standby copy was found and repaired.',
    remedy: 'check the disks and clocks of both nodes: this ends after a day without a difference',
  },
  'standby-kept-aside': {
    section: 'services',
    check: 'standby copy',
    meaning: 'Data that was in the way of a standby copy is kept aside.',
    remedy:
      'compare it with "skep volume copies VOLUME". If its data is not needed, remove it with "skep volume rm" on that node',
  },
  'protection-missing': {
    section: 'services',
    check: 'protection',
    meaning: 'A service asks for backups or a standby copy of a volume, and they have never begun.',
    remedy: 'put the labels on the volume, and see "skep volume copies"',
  },
  'protection-ended': {
    section: 'services',
    check: 'protection',
    meaning: 'A service still uses a volume, but has lost the labels for its backups or its standby copy.',
    remedy: 'add the labels again, or set skep.backup.schedule=off or skep.copies=1',
  },
  'cleanup-off': {
    section: 'services',
    check: 'cleanup',
    meaning: 'Nobody has chosen whether nodes remove unused images of services and rotate the logs of tasks.',
    remedy: 'run "skep swarm update --cleanup auto". With "off", this warning ends too',
  },
  'schedules-held': {
    section: 'services',
    check: 'schedules',
    meaning: 'A restored swarm holds its scheduled backups.',
    remedy: 'once the old swarm is off for good, run "skep swarm resume"',
  },
  'proxy-failed': {
    section: 'services',
    check: 'proxy',
    meaning: 'The reverse proxy of a node does not serve all routes.',
    remedy: 'remove the cause: the node tries again by itself',
  },
  'route-invalid': {
    section: 'services',
    check: 'route',
    meaning: 'A route is taken by another service, or lacks its secret.',
    remedy: '"skep http ls" shows the routes',
  },
  'certificate-late': {
    section: 'services',
    check: 'certificate',
    meaning: 'The certificate of a route is missing, expires soon or has expired.',
    remedy: '"skep http ls" shows the certificates',
  },
  'disk-filling': {
    section: 'host',
    check: 'disk',
    meaning: "Less than a tenth of the data directory's disk is free.",
    remedy: 'see what uses it with "skep system df", and remove what is unused with "skep system prune"',
  },
  'disk-failed': {
    section: 'host',
    check: 'disk',
    meaning: "The data directory's file system is read-only, or gives I/O errors.",
    remedy: '"dmesg" shows the cause: drain the node, then repair or replace its disk',
  },
  'audit-failed': {
    section: 'host',
    check: 'audit log',
    meaning: 'A node cannot write its audit log, and serves requests without recording them.',
    remedy: 'free or repair the disk of the data directory',
  },
  'audit-incomplete': {
    section: 'host',
    check: 'audit log',
    meaning: 'A node has served requests that it could not write to its audit log.',
    remedy: "look for the missing changes in skepd's own log: this warning ends after a day",
  },
  'program-missing': {
    section: 'host',
    check: 'programs',
    meaning: 'A node lacks a program that a feature needs.',
    remedy: 'install its package',
  },
  'host-limited': {
    section: 'host',
    check: 'kernel',
    meaning: 'The kernel or the network of a host lacks something that containers may need.',
    remedy: 'docs/install.md says what a host needs',
  },
  'host-certificate-late': {
    section: 'host',
    check: 'certificates',
    meaning: 'The certificate of a node or of its API expires soon, or is not valid.',
    remedy: 'renew the certificate',
  },
  'host-backup-late': {
    section: 'host',
    check: 'backup',
    meaning: "The scheduled backup of a host's own volume has failed, or is overdue.",
    remedy: 'try it with "skep volume backup VOLUME"',
  },
  'swarm-backup-late': {
    section: 'host',
    check: 'swarm backup',
    meaning: 'The scheduled backup of the swarm has failed, or is overdue.',
    remedy: 'check that the repository answers',
  },
  'firewall-drops': {
    section: 'host',
    check: 'firewall',
    meaning: 'Another firewall drops packets of containers.',
    remedy: 'let it accept packets of containers',
  },
  'port-taken': {
    section: 'host',
    check: 'published ports',
    meaning: 'A node cannot open a published port, usually because another program has it.',
    remedy: 'stop the program that has the port, or publish another one',
  },
  'route-port-closed': {
    section: 'host',
    check: 'routes',
    meaning: 'A task runs, but does not listen on the port of its HTTP route.',
    remedy: 'replace it with "skep service update --force SERVICE"; a health check does that by itself',
  },
  'network-damaged': {
    section: 'host',
    check: 'networks',
    meaning: 'A node cannot create or repair a device, route, routing rule, firewall table or sysctl.',
    remedy: 'remove the cause: the node tries again by itself',
  },
  'port-of-docker': {
    section: 'host',
    check: 'ports',
    meaning: "A host is also in Docker's swarm, and skep has Docker's port for overlay networks.",
    remedy: 'take the host out of one of the swarms, or create that of skep again with --data-path-port 4790',
  },
  'port-blocked': {
    section: 'host',
    check: 'ports',
    meaning: 'A node reaches another one, but not its tasks over VXLAN, or no longer its HTTPS port.',
    remedy: 'open the port in the firewalls between the hosts',
  },
  'tunnel-down': {
    section: 'host',
    check: 'encryption',
    meaning: 'A node has no WireGuard handshake with another one.',
    remedy: 'open the ports 51820/udp to 51839/udp between the hosts',
  },
  'routes-unencrypted': {
    section: 'host',
    check: 'routes',
    meaning: 'HTTP requests travel between hosts unencrypted.',
    remedy: 'give all nodes WireGuard, then have the network created again: docs/reference/https.md has the steps',
  },
  'start-failing': {
    section: 'host',
    check: 'containers',
    meaning: 'A plugin or a standalone container should run, and cannot start.',
    remedy: 'remove the cause: it then starts by itself',
  },
  'volume-vanished': {
    section: 'host',
    check: 'volume data',
    meaning: 'The directory of a volume is gone, though nobody has removed the volume.',
    remedy: 'mount its disk, go on from a copy, or run "skep volume confirm VOLUME" for an empty one',
  },
  'volume-shrunk': {
    section: 'host',
    check: 'volume data',
    meaning: 'A volume has lost most of its content.',
    remedy: 'restore a copy from before, or run "skep volume confirm VOLUME"',
  },
  'migration-unfinished': {
    section: 'host',
    check: 'migration',
    meaning: 'The move of a stack between Docker and skep was interrupted.',
    remedy: 'repeat the command, or run "skep migrate back STACK"',
  },
  'runs-in-both-swarms': {
    section: 'host',
    check: 'migration',
    meaning: 'A migrated service was started again in the swarm that it has left.',
    remedy: 'stop it there, and point whatever has deployed it at the other swarm',
  },
  'volume-not-in-snapshots': {
    section: 'host',
    check: 'btrfs snapshots',
    meaning: 'Your btrfs snapshots of the data directory leave out volumes that have no backup.',
    remedy: 'take snapshots of the volumes too, or back them up with "skep volume backup"',
  },
  'volume-kept-aside': {
    section: 'host',
    check: 'volume kept aside',
    meaning: 'A volume is kept aside, because another node went on with a copy.',
    remedy: 'take from it what you need, then remove it with "skep volume rm"',
  },
  'api-port-failed': {
    section: 'host',
    check: 'API port',
    meaning: 'A manager cannot open the port on which it serves users.',
    remedy: 'stop the program that has the port, or choose another with "skep swarm update --api-port PORT"',
  },
  'membership-broken': {
    section: 'host',
    check: 'swarm',
    meaning: 'A node is locked, reaches no manager, or cannot start its own.',
    remedy: 'see "journalctl -u skepd" there',
  },
  'host-fault': {
    section: 'host',
    check: 'host',
    meaning: 'A node of an older release reports a fault, which has no code there.',
    remedy: 'run "skep doctor" there',
  },
} satisfies Record<string, ProblemKind>

export type ProblemCode = keyof typeof problemCodes

/** A code of a later release can only come from a node. */
export function problemKindOf(code: string): ProblemKind {
  return problemCodes[Object.hasOwn(problemCodes, code) ? (code as ProblemCode) : 'host-fault']
}
