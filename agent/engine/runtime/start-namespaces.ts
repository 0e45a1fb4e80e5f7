import type { Clock, Timer } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { MountNamespace } from '../kernel/mount-namespace.js'
import { listMounts, unmount } from '../kernel/mount.js'
import { cgroupRoot } from './cgroup/root.js'

/** The paths that conmon and crun need on any host: their libraries, the kernel's files, and systemd's sockets. */
const systemPaths: readonly string[] = [
  ...['/etc', '/lib', '/lib64', '/usr/lib', '/usr/lib64', '/usr/local/lib', '/run', '/dev/pts', '/proc'],
  ...['/sys/kernel/security', '/sys/fs/selinux', cgroupRoot],
]
/** How long the choice of mounts is used. After that, it would miss changes of the host's. */
const mountChoiceLifetimeMs = 30_000

/** A mount namespace for one start. Dispose it when the runtime has created the container, or has failed. */
export interface StartNamespace extends Disposable {
  /** Runs `act`, which must be synchronous. Programs that it starts stay in the namespace. */
  run<T>(act: () => T): T
}

/**
 * Small mount namespaces from which containers are started on a host that has many. A runtime copies all mounts of its
 * own namespace for the new container, reads the list, and removes them again. Each running container adds two to the
 * host's, so beside 1,000 others a start would take five times as long as the first.
 */
export class StartNamespaces implements Disposable {
  /** The mounts that every start needs. No namespace if the kernel has refused it. */
  private common: { namespace?: MountNamespace; timer: Timer } | undefined
  private hasLogged = false

  constructor(
    /** The programs and directories that all containers need. */
    private readonly paths: readonly string[],
    private readonly clock: Clock,
    private readonly log: Logger,
  ) {}

  /** A namespace that also has these mounts of one container. Undefined if it cannot be made: use the host's then. */
  open(own: readonly string[]): StartNamespace | undefined {
    const namespace = this.attempt(() => this.commonNamespace()?.copyWith(own))
    return namespace && this.forOneStart(namespace, own)
  }

  /** Runs `act`, which starts a runtime that needs no mounts of a container, in a small namespace if there is one. */
  run<T>(act: () => T): T {
    const namespace = this.attempt(() => this.commonNamespace())
    return namespace ? namespace.run(act) : act()
  }

  [Symbol.dispose](): void {
    this.common?.timer.cancel()
    this.common?.namespace?.[Symbol.dispose]()
    this.common = undefined
  }

  private attempt(make: () => MountNamespace | undefined): MountNamespace | undefined {
    try {
      return make()
    } catch (err) {
      if (!this.hasLogged) this.log.info('a runtime starts beside all mounts of the host: that takes longer', { err })
      this.hasLogged = true
      return undefined
    }
  }

  private commonNamespace(): MountNamespace | undefined {
    if (this.common) return this.common.namespace
    this.common = { timer: this.clock.setTimer(mountChoiceLifetimeMs, () => this[Symbol.dispose]()) }
    const groups = listMounts().flatMap(({ target }) => (target.startsWith(`${cgroupRoot}/`) ? [target] : []))
    return (this.common.namespace = MountNamespace.createForPaths([...systemPaths, ...groups, ...this.paths]))
  }

  private forOneStart(namespace: MountNamespace, own: readonly string[]): StartNamespace {
    return {
      run: (act) => namespace.run(act),
      [Symbol.dispose]: () => {
        using used = namespace
        try {
          // The supervisor stays there, and ends after it has told of the container's end. It must hold nothing then.
          used.run(() => own.toReversed().forEach((path) => unmount(path)))
        } catch (err) {
          this.log.warn("mounts of a container stay until its supervisor's end", { err })
        }
      },
    }
  }
}
