import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { must } from '#base/assert.js'
import { Cgroups } from '#engine/runtime/cgroup/cgroup.js'
import { prepareCgroups } from '#engine/runtime/cgroup/mode.js'
import { systemClock } from '#sys/system-clock.js'
import { enableController } from '../slow-disk.js'
import { guardMachine } from './machine-guard.js'

/** For each version of cgroups: the files of the memory controller, and the keys of `memory.stat`. */
const memoryNames = {
  1: {
    limit: 'memory.limit_in_bytes',
    swapLimit: 'memory.memsw.limit_in_bytes',
    used: 'memory.usage_in_bytes',
    keys: { anonymous: 'total_rss', cached: 'total_cache', shared: 'total_shmem' },
  },
  2: {
    limit: 'memory.max',
    swapLimit: 'memory.swap.max',
    used: 'memory.current',
    keys: { anonymous: 'anon', cached: 'file', shared: 'shmem' },
  },
}

/** The cgroups of one boot of a server. The limits are on `path`, and the server sees only the group below it. */
export class ServerCgroups {
  private readonly cgroups = new Cgroups(prepareCgroups(), systemClock)
  private readonly names = memoryNames[this.cgroups.mode.version]
  /** The server's top group in each hierarchy. */
  readonly folders: string[]

  /** `disk` is the number of the server's block device. */
  constructor(
    private readonly path: string,
    private readonly memoryBytes: number,
    disk: string,
  ) {
    const { mode } = this.cgroups
    const own = `${path}/server`
    this.folders = this.cgroups.folders(own)
    for (const folder of this.folders) createGroup(folder)
    if (mode.version === 2) for (const controller of mode.controllers) enableController(own, controller)
    writeFileSync(this.memoryFile(this.names.limit), String(memoryBytes))
    const swapLimit = this.memoryFile(this.names.swapLimit)
    if (existsSync(swapLimit)) writeFileSync(swapLimit, String(mode.version === 1 ? memoryBytes : 0))
    const unified = mode.version === 2 ? this.memoryFile('') : mode.unified && join(mode.unified, path)
    guardMachine(must(unified, 'a hierarchy of cgroup v2 is mounted'), disk)
  }

  /** The text of the server's /proc/meminfo. It always has the same length. */
  formatMeminfo(): string {
    const { used, keys } = this.names
    const stat = readFileSync(this.memoryFile('memory.stat'), 'utf8')
    const read = (key: string): number => Number(new RegExp(`^${key} (\\d+)`, 'm').exec(stat)?.[1])
    const bytes = {
      MemTotal: this.memoryBytes,
      MemFree: this.memoryBytes - Number(readFileSync(this.memoryFile(used), 'utf8')),
      MemAvailable: this.memoryBytes - read(keys.anonymous) - read(keys.shared),
      Buffers: 0,
      Cached: read(keys.cached),
      SwapTotal: 0,
      SwapFree: 0,
      AnonPages: read(keys.anonymous),
      Shmem: read(keys.shared),
    }
    return Object.entries(bytes)
      .map(
        ([name, value]) => `${`${name}:`.padEnd(16)}${String(Math.max(0, Math.floor(value / 1024))).padStart(8)} kB\n`,
      )
      .join('')
  }

  private memoryFile(name: string): string {
    return join(must(this.cgroups.folderOf('memory', this.path), 'the kernel can limit memory'), name)
  }
}

function createGroup(folder: string): void {
  if (existsSync(folder)) return
  createGroup(dirname(folder))
  mkdirSync(folder)
  // With version 1, a new group has no CPUs.
  if (existsSync(join(folder, 'cpuset.memory_migrate')))
    for (const name of ['cpuset.cpus', 'cpuset.mems'])
      writeFileSync(join(folder, name), readFileSync(join(dirname(folder), name)))
}
