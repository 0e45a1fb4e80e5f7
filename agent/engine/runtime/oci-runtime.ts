import { closeSync, constants, openSync, rmSync, writeFileSync, writeSync, mkdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { internal, messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { exec } from '#sys/exec.js'
import { spawnWithFds, type DescriptorUse, type SpawnedProcess } from '../kernel/spawn.js'
import { bindMount, unmountAll } from '../kernel/mount.js'
import type { OciHooks } from './bundle/spec.js'
import { fileStamp, knownRuntimes } from './programs.js'
import { brokenRuntimeError, failureLogArgs } from './runtime-error.js'

/** An OCI runtime that containers can request. */
export interface RuntimeChoice {
  name: string
  /** The path of the program: `/usr/bin/crun`. */
  path: string
  /** Its first arguments. */
  args?: readonly string[]
}

/** An OCI runtime's program with our own state directory. */
export class OciRuntime implements Disposable {
  /**
   * crun accepts a compiled seccomp filter, and waits for a byte in a FIFO of its state directory. Writing that byte
   * saves the start of another program.
   */
  readonly isCrun: boolean
  private readonly stamp: string

  constructor(
    private readonly choice: RuntimeChoice,
    /** Its `--root`, with one directory for each container. */
    readonly root: string,
    private readonly mounted?: ReadOnlyProgram,
  ) {
    this.isCrun = basename(choice.path) === 'crun'
    this.stamp = fileStamp(choice.path)
  }

  /**
   * Like the constructor, but crun runs from a read-only mount below `programsDir`, if possible, until this is
   * disposed.
   */
  static open(choice: RuntimeChoice, root: string, programsDir: string, log: Logger): OciRuntime {
    if (basename(choice.path) !== 'crun') return new OciRuntime(choice, root)
    try {
      return new OciRuntime(choice, root, ReadOnlyProgram.mount(choice.path, programsDir))
    } catch (err) {
      log.info('the OCI runtime gets no read-only mount: starts of containers take a little longer', { err })
      return new OciRuntime(choice, root)
    }
  }

  [Symbol.dispose](): void {
    this.mounted?.[Symbol.dispose]()
  }

  get name(): string {
    return this.choice.name
  }

  /** The path of the program. */
  get program(): string {
    return this.mounted?.path ?? this.choice.path
  }

  /** Whether the installed file was replaced or removed since this object was made. */
  get hasChanged(): boolean {
    return fileStamp(this.choice.path) !== this.stamp
  }

  /** Whether it is crun or runc under its own name, without arguments from the configuration. */
  get isPlain(): boolean {
    const { name, path, args = [] } = this.choice
    return knownRuntimes.includes(name) && basename(path) === name && args.length === 0
  }

  /** The arguments before the command. */
  get globalArgs(): string[] {
    return [...(this.choice.args ?? []), '--root', this.root]
  }

  /** Starts a created container's process. Throws `internal` with the runtime's message. */
  async start(id: string, hooks: OciHooks = {}): Promise<void> {
    if (this.isCrun && !hooks.poststart && this.writeStartByte(id)) return
    await this.run(['start', id])
  }

  /** Runs the specification's hooks for the container's end, and removes the runtime's state of the container. */
  async runLastHooks(id: string): Promise<void> {
    await this.run(['delete', '--force', id])
  }

  /** Applies an OCI `linux.resources` object to a running container. The runtime reads it from `file`. */
  async update(id: string, resources: object, file: string): Promise<void> {
    writeFileSync(file, JSON.stringify(resources), { mode: 0o600 })
    try {
      await this.run(['update', '--resources', file, id])
    } finally {
      rmSync(file, { force: true })
    }
  }

  /**
   * Starts `exec` with the OCI `process.json` of a directory. The program stays until the command ends, and returns its
   * exit code. After the start, `pid` appears in the directory. If the start fails, `execFailure` reads the reason
   * there. Throws `unavailable` if the runtime itself cannot be started.
   */
  exec(id: string, folder: string, descriptors: readonly DescriptorUse[]): SpawnedProcess {
    const files = ['--process', join(folder, 'process.json'), '--pid-file', join(folder, 'pid')]
    const args = [...this.globalArgs, ...failureLogArgs, 'exec', ...files, id]
    try {
      return spawnWithFds(this.program, args, { descriptors, env: runtimeEnv, cwd: folder })
    } catch (thrown) {
      throw brokenRuntimeError(this.name, messageOf(thrown), thrown)
    }
  }

  private writeStartByte(id: string): boolean {
    try {
      // Without a reader, this fails at once. Then the runtime itself reports the error.
      const fifo = openSync(join(this.root, id, 'exec.fifo'), constants.O_WRONLY | constants.O_NONBLOCK)
      try {
        writeSync(fifo, '1')
        return true
      } finally {
        closeSync(fifo)
      }
    } catch {
      return false
    }
  }

  private async run(args: string[]): Promise<void> {
    const result = await exec(this.program, [...this.globalArgs, ...args], { env: runtimeEnv })
    if (result.code !== 0) throw internal(`${this.name} ${args[0] ?? ''}: ${result.stderr.trim()}`)
  }
}

/** Runtimes get none of the daemon's environment variables. */
export const runtimeEnv: Record<string, string> = {
  PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
}

/**
 * Provides an OCI runtime's program on its own read-only mount. A container's process could write to the program that
 * starts it through /proc/PID/exe (CVE-2019-5736). So crun copies itself into such a mount and executes itself again at
 * every start, unless it is already on a read-only file system. One mount for all containers saves a third of its time.
 */
export class ReadOnlyProgram implements Disposable {
  private constructor(
    /** The program's path on the mount, with the same file name. */
    readonly path: string,
  ) {}

  /** Mounts a program below `folder` and replaces what an earlier daemon left there. Throws `SystemCallError`. */
  static mount(program: string, folder: string): ReadOnlyProgram {
    const path = join(folder, basename(program))
    unmountAll(path)
    mkdirSync(folder, { recursive: true, mode: 0o711 })
    // Do not change or empty an existing file: it could be the program itself, mounted by another daemon.
    closeSync(openSync(path, 'a', 0o700))
    try {
      bindMount(program, path, { readOnly: true })
    } catch (thrown) {
      rmSync(path, { force: true })
      throw thrown
    }
    return new ReadOnlyProgram(path)
  }

  [Symbol.dispose](): void {
    unmountAll(this.path)
    rmSync(this.path, { force: true })
  }
}
