import { basename, join } from 'node:path'
import { invalid } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { OciRuntime, type RuntimeChoice } from './oci-runtime.js'
import { knownRuntimes } from './programs.js'
import { removeFolder } from './remove-folder.js'
import { brokenRuntimeError } from './runtime-error.js'
import { SpareRuntimes } from './spare-runtimes.js'

/** Docker's names of its default runtime, which Compose files and scripts use. */
const dockersNames: ReadonlySet<string> = new Set(['runc', 'io.containerd.runc.v2'])

interface RuntimePaths {
  runtimeRoot: string
  programsDir: string
  spareRuntimesDir: string
}

/** The OCI runtimes of this daemon by name. They share one state directory, because containers have unique ids. */
export class OciRuntimes implements Disposable {
  /** The runtime of containers that do not name one. */
  readonly byDefault: OciRuntime
  private readonly byName: ReadonlyMap<string, OciRuntime>

  private constructor(
    [first, ...others]: readonly RuntimeChoice[],
    private readonly paths: RuntimePaths,
    private readonly spares: SpareRuntimes,
    private readonly log: Logger,
  ) {
    if (!first) throw invalid('no OCI runtime was found')
    this.byDefault = OciRuntime.open(first, paths.runtimeRoot, paths.programsDir, log)
    const all = [this.byDefault, ...others.map((choice) => new OciRuntime(choice, paths.runtimeRoot))]
    this.byName = new Map(all.map((runtime) => [runtime.name, runtime]))
  }

  /** The first one is the default, with its own read-only mount (`OciRuntime.open`). Throws `invalid` without any. */
  static open(choices: readonly RuntimeChoice[], paths: RuntimePaths, log: Logger): OciRuntimes {
    return new OciRuntimes(choices, paths, new SpareRuntimes(paths.spareRuntimesDir, log), log)
  }

  /** Disposes of these runtimes, and opens those that are installed now. */
  replace(choices: readonly RuntimeChoice[]): OciRuntimes {
    this[Symbol.dispose]()
    return new OciRuntimes(choices, this.paths, this.spares, this.log)
  }

  /**
   * The runtime with this name, or the default without one. Docker's names always work: they mean runc if it is
   * installed, else the default. Throws `invalid` for an unknown name.
   */
  of(name: string | null | undefined): OciRuntime {
    if (!name) return this.byDefault
    const found =
      this.byName.get(name) ?? (dockersNames.has(name) ? (this.byName.get('runc') ?? this.byDefault) : undefined)
    if (!found) throw invalid(`unknown or invalid runtime name: ${name}`)
    return found
  }

  /**
   * The name of the runtime for the next start of a container that was created for `asked`. The default stands in for a
   * crun or runc that is gone. It does not for other runtimes, which may isolate more: they keep their name.
   */
  nameForStart(asked: string | null | undefined): string {
    if (!asked || dockersNames.has(asked)) return this.of(asked).name
    return knownRuntimes.includes(asked) && !this.byName.has(asked) ? this.byDefault.name : asked
  }

  /** The name of the runtime that has created a running container for `asked`, given the `program` of its supervisor. */
  nameOfRun(asked: string | null | undefined, program: string): string {
    const isUsual = !asked || dockersNames.has(asked) || knownRuntimes.includes(asked)
    return isUsual && knownRuntimes.includes(basename(program)) ? basename(program) : this.nameForStart(asked)
  }

  /** Exactly this runtime, or the copy of it if its program has changed or is gone. Throws `unavailable`. */
  exactly(name: string): OciRuntime {
    const installed = this.isInstalled(name) ? this.of(name) : undefined
    if (installed && !installed.hasChanged) return installed
    const path = this.spares.find(name)
    if (path !== undefined) return new OciRuntime({ name, path }, this.paths.runtimeRoot)
    if (installed) return installed
    throw brokenRuntimeError(name, 'it is not installed; install it again')
  }

  isInstalled(name: string): boolean {
    return this.byName.has(name)
  }

  hasSpare(name: string): boolean {
    return this.spares.find(name) !== undefined
  }

  /** Lets containers of this runtime outlive its package. Only plain crun and runc consist of one file. Never rejects. */
  async keepSpare(name: string): Promise<void> {
    const runtime = this.byName.get(name)
    if (runtime?.isPlain && !runtime.hasChanged) await this.spares.keep(runtime)
  }

  /** Keeps copies of these runtimes, and of no others. Never rejects. */
  async keepOnlySpares(names: ReadonlySet<string>): Promise<void> {
    await this.spares.removeExcept(names)
    for (const name of names) await this.keepSpare(name)
  }

  /**
   * Removes the runtime's state of an ended container, if there is any. The cgroup's owner (`cgroup/`) removes that.
   */
  forget(id: string): void {
    removeFolder(join(this.paths.runtimeRoot, id))
  }

  [Symbol.dispose](): void {
    this.byDefault[Symbol.dispose]()
  }
}
