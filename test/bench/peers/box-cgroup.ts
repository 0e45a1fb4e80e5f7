import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { must } from '#base/assert.js'
import { prepareCgroups } from '#engine/runtime/cgroup/mode.js'
import { cgroupRoot } from '#engine/runtime/cgroup/root.js'

interface Hierarchy {
  folder: string
  type: string
  options: string
}

/** The cgroup of a box in each hierarchy of the machine. Its system sees it as the root. */
export class BoxCgroup {
  private readonly mode = prepareCgroups()
  private readonly hierarchies = readHierarchies()

  /** Creates the cgroup. `path` is below the lab's, which removes it. */
  constructor(private readonly path: string) {
    for (const { folder } of this.hierarchies) this.create(folder, path)
  }

  /** The commands with which a shell joins the cgroup. */
  get joinScript(): string {
    return this.hierarchies.map(({ folder }) => `echo $$ >${join(folder, this.path)}/cgroup.procs`).join('\n')
  }

  /** The commands that mount the hierarchies below the working directory, in the box's cgroup namespace. */
  get mountScript(): string {
    const top = `.${cgroupRoot}`
    // In version 2, only a cgroup without processes can hand its controllers down (cgroups(7)).
    if (this.mode.version === 2)
      return `mount -t cgroup2 cgroup2 ${top}
mkdir ${top}/init
echo $$ >${top}/init/cgroup.procs
for name in $(<${top}/cgroup.controllers); do echo +$name >${top}/cgroup.subtree_control; done`
    const mounts = this.hierarchies.flatMap(({ folder, type, options }) => {
      const names = basename(folder).split(',')
      const links = names.length > 1 ? names.map((name) => `ln -s ${basename(folder)} ${top}/${name}`) : []
      return [`mkdir .${folder}`, `mount -t ${type} -o ${options} cgroup .${folder}`, ...links]
    })
    return [`mount -t tmpfs cgroup ${top}`, ...mounts].join('\n')
  }

  /** The CPU time of all processes that have run in the box. The kernel counts it exactly, unlike the ticks of /proc. */
  cpuMs(): number {
    if (this.mode.version === 2) {
      const statistics = readFileSync(join(cgroupRoot, this.path, 'cpu.stat'), 'utf8')
      return Number(/^usage_usec (\d+)/m.exec(statistics)?.[1]) / 1e3
    }
    const folder = must(this.mode.hierarchies.get('cpuacct'), 'the controller cpuacct is mounted')
    return Number(readFileSync(join(folder, this.path, 'cpuacct.usage'), 'utf8')) / 1e6
  }

  private create(hierarchy: string, path: string): void {
    if (path === '/') return
    this.create(hierarchy, dirname(path))
    const [parent, own] = [join(hierarchy, dirname(path)), join(hierarchy, path)]
    mkdirSync(own)
    if (this.mode.version === 2) {
      for (const name of this.mode.controllers) writeFileSync(join(parent, 'cgroup.subtree_control'), `+${name}`)
      return
    }
    // A new cpuset of version 1 has no CPU, and takes no process.
    for (const file of ['cpuset.cpus', 'cpuset.mems'])
      if (existsSync(join(own, file))) writeFileSync(join(own, file), readFileSync(join(parent, file)))
  }
}

function readHierarchies(): Hierarchy[] {
  return readFileSync('/proc/self/mounts', 'utf8')
    .split('\n')
    .map((line) => line.split(' '))
    .map(([, folder = '', type = '', options = '']) => ({ folder, type, options }))
    .filter(({ folder, type }) => type.startsWith('cgroup') && [folder, dirname(folder)].includes(cgroupRoot))
}
