import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Logger } from '#base/log.js'
import type { Cgroups } from './cgroup.js'

/** A tenth of what a container has by default, for each version of cgroups. */
export const lowWeights = { 1: { file: 'cpu.shares', value: '102' }, 2: { file: 'cpu.weight', value: '10' } }

/**
 * A cgroup beside those of the containers, for programs that should leave the CPU to them. By sched(7), `nice` counts
 * only among the processes of one cgroup. The group exists while it is in use.
 */
export class BackgroundGroup {
  private users = 0

  constructor(
    private readonly cgroups: Cgroups,
    private readonly path: string,
    private readonly log: Logger,
  ) {
    // A daemon that has crashed may have left it.
    this.removeIfUnused()
  }

  /** A process joins by writing 0 to `processesFile`, which is undefined if this daemon cannot share out the CPU. */
  acquire(): { processesFile: string | undefined } & Disposable {
    this.users++
    return {
      processesFile: this.create(),
      [Symbol.dispose]: () => {
        this.users--
        this.removeIfUnused()
      },
    }
  }

  private create(): string | undefined {
    const { mode } = this.cgroups
    const folder = this.cgroups
      .folders(this.path)
      .find((one) => mode.version === 2 || one.startsWith(`${mode.hierarchies.get('cpu')}/`))
    if (folder === undefined) return undefined
    const { file, value } = lowWeights[mode.version]
    try {
      mkdirSync(folder, { recursive: true })
      // With version 2, the file exists once the runtime has enabled the controller for the first container.
      writeFileSync(join(folder, file), value)
      return join(folder, 'cgroup.procs')
    } catch (err) {
      this.log.debug('cannot create a cgroup with a low CPU weight', { folder, err })
      return undefined
    }
  }

  private removeIfUnused(): void {
    try {
      if (this.users === 0) this.cgroups.removeIfEmpty(this.path)
    } catch (err) {
      this.log.debug('cannot remove a cgroup', { path: this.path, err })
    }
  }
}
