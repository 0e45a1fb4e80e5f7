import { join } from 'node:path'
import { invalid } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { OciRuntime, type RuntimeChoice } from './oci-runtime.js'
import { removeFolder } from './remove-folder.js'

/** Docker's names of its default runtime, which Compose files and scripts use. */
const dockersNames: ReadonlySet<string> = new Set(['runc', 'io.containerd.runc.v2'])

/** The OCI runtimes of this daemon by name. They share one state directory, because containers have unique ids. */
export class OciRuntimes implements Disposable {
  private readonly byName: ReadonlyMap<string, OciRuntime>

  private constructor(
    private readonly root: string,
    /** The runtime of containers that do not name one. */
    readonly byDefault: OciRuntime,
    others: readonly OciRuntime[],
  ) {
    this.byName = new Map([byDefault, ...others].map((runtime) => [runtime.name, runtime]))
  }

  /** The first one is the default, with its own read-only mount (`OciRuntime.open`). Throws `invalid` without any. */
  static open(choices: readonly RuntimeChoice[], root: string, programsDir: string, log: Logger): OciRuntimes {
    const [first, ...others] = choices
    if (!first) throw invalid('no OCI runtime was found')
    return new OciRuntimes(
      root,
      OciRuntime.open(first, root, programsDir, log),
      others.map((choice) => new OciRuntime(choice, root)),
    )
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
   * Removes the runtime's state of an ended container, if there is any. The cgroup's owner (`cgroup/`) removes that.
   */
  forget(id: string): void {
    removeFolder(join(this.root, id))
  }

  [Symbol.dispose](): void {
    this.byDefault[Symbol.dispose]()
  }
}
