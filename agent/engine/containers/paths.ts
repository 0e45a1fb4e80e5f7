import { createHash } from 'node:crypto'
import { join } from 'node:path'

/** The longest directory path in which unix sockets can be created. */
const socketDirBytesMax = 70

/** The engine's files. Those below the exec root must not outlive a boot, those below the data root are permanent. */
export class EnginePaths {
  /** The host's name server settings, which containers follow. */
  readonly hostResolvConf: string = '/etc/resolv.conf'

  constructor(
    readonly execRoot: string,
    readonly dataRoot: string,
  ) {}

  /** The OCI runtime's own state. */
  get runtimeRoot(): string {
    return join(this.execRoot, 'oci')
  }
  /** Programs on our own mounts. */
  get programsDir(): string {
    return join(this.execRoot, 'bin')
  }
  /** See `SpareRuntimes`. The exec root is usually mounted `noexec`. */
  get spareRuntimesDir(): string {
    return join(this.dataRoot, 'runtimes')
  }
  /** conmon writes exit codes here. */
  get exitDir(): string {
    return join(this.execRoot, 'exits')
  }
  /** Exists if a user stopped the container and its record could not be saved. */
  stoppedMark(id: string): string {
    return join(this.exitDir, `${id}.stopped`)
  }
  get bundlesDir(): string {
    return join(this.execRoot, 'c')
  }
  /** OCI bundle, sockets and FIFOs of one running container. */
  bundle(id: string): string {
    return join(this.bundlesDir, id)
  }
  /** Mounts for a container's runtime while it creates the container. */
  stagedMounts(id: string): string {
    return join(this.execRoot, 'staged', id)
  }
  /** Secrets and configs of tasks. */
  get taskFilesDir(): string {
    return join(this.execRoot, 'tasks')
  }
  /** The directories whose files the daemon itself writes for containers, with the containers' owners. */
  get ownFiles(): string[] {
    return [this.taskFilesDir, join(this.dataRoot, 'builds'), join(this.dataRoot, 'build-cache')]
  }
  exec(id: string, execId: string): string {
    return join(this.bundle(id), `exec-${execId.slice(0, 16)}`)
  }
  /** The directory of the socket that receives a terminal. */
  get socketDir(): string {
    return Buffer.byteLength(this.execRoot) <= socketDirBytesMax ? this.execRoot : '/tmp'
  }

  get containersDir(): string {
    return join(this.dataRoot, 'containers')
  }
  /** Log and /etc files of one container. */
  container(id: string): string {
    return join(this.containersDir, id)
  }
  log(id: string): string {
    return join(this.container(id), `${id}.log`)
  }
  /** Exists if the container was removed, whatever the state database says. */
  removedMark(id: string): string {
    return join(this.container(id), 'removed')
  }
  hosts(id: string): string {
    return join(this.container(id), 'hosts')
  }
  hostname(id: string): string {
    return join(this.container(id), 'hostname')
  }
  /** The memory file system of a container that shares its /dev/shm. */
  sharedMemory(id: string): string {
    return join(this.container(id), 'shm')
  }
  resolvConf(id: string): string {
    return join(this.container(id), 'resolv.conf')
  }

  /** The directories that supervisors and runtimes use for any container. */
  get ofEveryStart(): string[] {
    const { runtimeRoot, exitDir, bundlesDir, socketDir, containersDir, taskFilesDir } = this
    return [runtimeRoot, exitDir, bundlesDir, socketDir, containersDir, taskFilesDir]
  }

  /** The cgroup above this daemon's containers. Daemons on one kernel have different exec roots. */
  get cgroupParent(): string {
    return `/skep-${createHash('sha256').update(this.execRoot).digest('hex').slice(0, 8)}`
  }
}
