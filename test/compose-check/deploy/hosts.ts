import { randomUUID } from 'node:crypto'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { DockerEngine } from '../../bench/docker-engine.js'
import { powerCut } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import { removeAll, repositoryRoot } from '../../lab/lab-paths.js'
import { Lab } from '../../lab/lab.js'
import { initSwarm, joinSwarm, nodes } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { rebootingDaemon } from '../../support/hosts/rebooting-hosts.js'
import { outsideAddress } from './images.js'
import { startOutside, type JournalEntry, type Outside } from './outside.js'

/**
 * Gives a daemon, which starts in its host's folder, the directories that projects bind. So both sides can use the same
 * file, the second host lacks the data of the first, no host sees the laptop, and the machine's own paths stay untouched.
 */
const ownDirectories = `mkdir -p srv root
for kept in "${repositoryRoot}" "${dirname(process.execPath)}"; do
  case $kept in /srv/*|/root/*) mkdir -p ".$kept"; mount --rbind "$kept" ".$kept";; esac
done
for name in srv root; do mount --rbind $name /$name; done
mount --bind ../resolv.conf /etc/resolv.conf
for path in /run /dev/shm ../laptop; do mount -t tmpfs tmpfs $path; done
mount --make-rshared /
echo "\${PWD##*/}" >/proc/sys/kernel/hostname
`
const launch = (script: string): string[] => ['unshare', '--mount', '--uts', 'sh', '-ec', `${script}exec "$@"`, 'sh']

class EnclosedDocker extends DockerEngine {
  protected override readonly launcher = launch(`${ownDirectories}ln -s "$PWD/skep.sock" /run/docker.sock\n`)
}

const mirror = ['--registry-mirror', `http://${outsideAddress}:5000`, '--insecure-registry', `${outsideAddress}:5000`]
/** Docker's programs live for a moment, and would spend much of it on idle threads and on collecting garbage. */
export const frugalGo = { GOMAXPROCS: '1', GOGC: '400' }
const skepFlags = [...mirror, '--log-level', 'warn']
/** Docker's own pools have room for 31 networks. */
const dockerFlags = [...mirror, '--default-address-pool', 'base=172.20.0.0/16,size=26']

/** A host with Docker, one with skep, and a second one for skep that joins later. */
export class Hosts implements AsyncDisposable {
  readonly docker: LabHost
  readonly skep: LabHost
  /** The directory for the projects that `skep deploy` reads. */
  readonly laptop: string
  private readonly engine: DockerEngine
  private outside: Outside | undefined

  private constructor(readonly lab: Lab) {
    this.docker = lab.host(1)
    this.skep = lab.host(2)
    this.laptop = join(lab.folder, 'laptop')
    this.engine = new EnclosedDocker(this.docker, dockerFlags, frugalGo)
  }

  static async start(): Promise<Hosts> {
    const hosts = new Hosts(await Lab.create({ hosts: 3, daemon: [...launch(ownDirectories), ...rebootingDaemon] }))
    try {
      mkdirSync(hosts.laptop)
      writeFileSync(join(hosts.lab.folder, 'resolv.conf'), `nameserver ${outsideAddress}\n`)
      hosts.outside = await startOutside(hosts.lab)
      await hosts.boot()
      await initSwarm(hosts.skep, '--advertise-addr', hosts.skep.ipv4)
      return hosts
    } catch (thrown) {
      await hosts[Symbol.asyncDispose]()
      throw thrown
    }
  }

  get journal(): readonly JournalEntry[] {
    return this.outside?.journal ?? []
  }

  daemonPid(host: LabHost): number {
    return host.daemon?.pid ?? Number(readFileSync(join(host.folder, 'dockerd.pid'), 'utf8'))
  }

  /** Cuts the power of both sides, and turns it on again. */
  async reboot(): Promise<void> {
    for (const host of [this.docker, this.skep]) {
      await powerCut(this.lab, host)
      await removeAll(host.execRoot, host.cgroupParent)
    }
    rmSync(join(this.docker.folder, 'dockerd.pid'))
    writeFileSync(join(this.skep.folder, 'boot_id'), `${randomUUID()}\n`)
    await this.boot()
  }

  async joinSecondHost(): Promise<void> {
    const second = this.lab.host(3)
    await second.startDaemon(skepFlags)
    await joinSwarm(second, this.skep)
    await eventually('both nodes are ready', async () =>
      (await nodes(this.skep)).every(({ status }) => status === 'Ready'),
    )
  }

  /** Removes the lab by force. To stop each container in order would take as long as to deploy it. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.outside?.[Symbol.dispose]()
    await Lab.remove(this.lab.name)
  }

  private async boot(): Promise<void> {
    await Promise.all([this.engine.start(), this.skep.startDaemon(skepFlags)])
  }
}
