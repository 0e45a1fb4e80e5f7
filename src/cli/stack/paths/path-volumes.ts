import { createHash } from 'node:crypto'
import { posix, relative } from 'node:path'
import type { StackDataJson } from '#model/stacks/project-paths.js'
import { withSlashes } from '#sys/portable-files.js'
import type { StackFile } from '../load.js'
import { externalName, scopedName } from '../names.js'
import { isMissingFile } from './classify.js'
import type { BoundPath, PathVolume } from './project-path.js'

const readableLengthMax = 60

/** Finds and names the volumes for a project's paths. */
export class PathVolumes {
  /** The names of the volumes that the file declares. */
  readonly declared: ReadonlySet<string>

  constructor(
    private readonly stack: string,
    { volumes = {} }: Pick<StackFile, 'volumes'>,
    private readonly data: StackDataJson,
  ) {
    this.declared = new Set(
      Object.entries(volumes).map(
        ([key, volume]) => externalName(volume, key) ?? volume?.name ?? scopedName(stack, key),
      ),
    )
  }

  /** The volume that an earlier deployment has left for the path, or for a directory above it. */
  findLeft(path: BoundPath, { isExact }: { isExact: boolean }): PathVolume | undefined {
    const { written } = path
    const found = this.data.Volumes.flatMap(({ Name: name, Path: replaces }): PathVolume[] => {
      if (this.declared.has(name)) return []
      // Its node does not answer, so only the name tells.
      if (replaces === undefined) return this.namesOf(written).includes(name) ? [volumeOf(name, path)] : []
      if (replaces === written) return [{ name, subpath: posix.basename(written), replaces }]
      if (replaces === `${written}/`) return [{ name, subpath: '', replaces }]
      const isAbove = !isExact && replaces.endsWith('/') && written.startsWith(replaces)
      return isAbove ? [{ name, subpath: written.slice(replaces.length), replaces }] : []
    })
    return found.sort((a, b) => a.subpath.length - b.subpath.length)[0]
  }

  /** A volume whose name neither the file nor another volume of the stack has. */
  nameNew(path: BoundPath): PathVolume {
    const isFree = (name: string): boolean =>
      !this.declared.has(name) && !this.data.Volumes.some(({ Name }) => Name === name)
    const names = this.namesOf(path.written)
    return volumeOf(names.find(isFree) ?? names.at(-1) ?? '', path)
  }

  /** `shop_data.db` for `./data/db`. The second name has a digest, which tells all paths apart. */
  private namesOf(written: string): string[] {
    const readable = written
      .replaceAll(/[^\w-]+/g, '.')
      .replaceAll(/^\.|\.$/g, '')
      .replaceAll('.old-', '-old-')
    const digest = createHash('sha256').update(written).digest('hex').slice(0, 6)
    const isPlain = written === `./${readable.replaceAll('.', '/')}` && readable.length <= readableLengthMax
    const unique = `${readable.slice(-readableLengthMax) || 'project'}-${digest}`
    return [...(isPlain ? [readable] : []), unique].map((name) => scopedName(this.stack, name))
  }
}

/** A file is the only entry of its volume. */
function volumeOf(name: string, path: BoundPath): PathVolume {
  const { written } = path
  return path.found === 'file' || isMissingFile(path)
    ? { name, subpath: posix.basename(written), replaces: written }
    : { name, subpath: '', replaces: `${written}/` }
}

/** The path's place in the volume of a directory above it. */
export function volumeBelow(volume: PathVolume, above: BoundPath, { real }: BoundPath): PathVolume {
  return { ...volume, subpath: posix.join(volume.subpath, withSlashes(relative(above.real, real))) }
}
