import { statSync } from 'node:fs'
import { exec } from '#sys/exec.js'
import type { Context } from '../../context.js'
import type { StackFile } from '../load.js'
import { isWithin, writtenPath, type ProjectPath } from './project-path.js'

/** Decides what each bind mount of a path in the project becomes. */
export async function decidePaths({ environment }: Context, { services, folder }: StackFile): Promise<ProjectPath[]> {
  const paths = new Map<string, ProjectPath>()
  for (const [service, { volumes = [] }] of Object.entries(services))
    for (const { type, source: path = '', target = '', read_only: readOnly = false } of volumes) {
      if (type !== 'bind' || !isWithin(path, folder)) continue
      const stat = statSync(path, { throwIfNoEntry: false })
      const found = !stat ? 'missing' : stat.isDirectory() ? 'directory' : 'file'
      const ignored = await exec('git', ['-C', folder, 'check-ignore', '-q', path], { env: environment }).catch(
        () => undefined,
      )
      const isData = found === 'missing' || (found === 'directory' && ignored?.code === 0)
      const one = paths.get(path) ?? {
        written: writtenPath(path, folder),
        path,
        found,
        mounts: [],
        kind: isData ? 'volume' : 'ship',
        reason: isData ? 'missing or ignored by git' : 'part of the project',
      }
      one.mounts.push({ service, target, readOnly })
      paths.set(path, one)
    }
  return [...paths.values()]
}
