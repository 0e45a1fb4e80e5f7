/** Lets the skepd of a lab's first host see Docker where a real host has it, and lose it for good. */
import { strict as assert } from 'node:assert'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { mountsOf } from '../../lab/lab-paths.js'
import type { TwoSwarms } from '../../support/hosts/docker-swarm.js'

/** Matches the programs of docker.io, containerd and runc, and of tini, which was installed only for Docker. */
const programs = /^(docker|containerd|tini|ctr$|runc$)/
const programFolders = ['/usr/bin', '/usr/sbin']

/** A command for a daemon's mount namespace, which hides the cron jobs and timers of the machine that runs the tests. */
export const hideScheduledJobs = `for path in /etc/cron* /etc/anacrontab /etc/periodic /var/spool/cron /run/systemd/transient \
  /etc/systemd/system /usr/lib/systemd/system /root/.config/systemd /home/*/.config/systemd; do
  if [ -d "$path" ]; then mount -t tmpfs tmpfs "$path"; elif [ -f "$path" ]; then mount --bind /dev/null "$path"; fi
done`

/** A daemon starts in its host's folder, beside that of Docker's side. */
const setUp = `${hideScheduledJobs} && mount -t tmpfs tmpfs /run &&
if [ -e purge.sh ]; then sh -e purge.sh; else ln -s "\${PWD%/*}/d1/skep.sock" /run/docker.sock; fi && exec "$@"`

/** Runs a daemon in a mount namespace of its own, where /var/run/docker.sock is that of the lab's Docker. */
export const withOwnDocker = (daemon: readonly string[]): string[] => [
  ...['unshare', '--mount', 'sh', '-c', setUp, 'sh'],
  ...daemon,
]

/** Stops Docker and deletes its directories. Its programs vanish under the running skepd, and for every later one. */
export async function purgeDocker(swarms: TwoSwarms): Promise<void> {
  const [host, engine] = [swarms.lab.host(1), swarms.engine(1)]
  await engine.end()
  for (const path of mountsOf(engine.host.folder)) spawnSync('umount', ['-l', path])
  await rm(engine.host.folder, { recursive: true })

  // The machine keeps its programs: in an overlay, a character device 0:0 hides the file of its name.
  const mounts = programFolders.map((folder) => {
    const whiteouts = join(host.folder, 'purged', folder)
    mkdirSync(whiteouts, { recursive: true })
    for (const name of readdirSync(folder).filter((one) => programs.test(one)))
      execFileSync('mknod', [join(whiteouts, name), 'c', '0', '0'])
    return `mount -t overlay -o lowerdir=${whiteouts}:${folder} overlay ${folder}`
  })
  const script = join(host.folder, 'purge.sh')
  writeFileSync(script, [...mounts, '[ ! -d /etc/docker ] || mount -t tmpfs tmpfs /etc/docker'].join('\n'))
  await host.runOk('nsenter', ['-t', String(host.daemon?.pid), '-m', 'sh', '-e', script])
  assertPurged(swarms)
}

export function assertPurged({ lab }: TwoSwarms): void {
  const seen = programFolders.flatMap((folder) => readdirSync(`/proc/${lab.host(1).daemon?.pid}/root${folder}`))
  assert.deepEqual(
    seen.filter((name) => programs.test(name)),
    [],
  )
}
