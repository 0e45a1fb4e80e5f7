import { adviseVolume } from '#model/data/path-gap.js'
import type { StackDataJson } from '#model/stacks/project-paths.js'
import { describeAmount, type FirstCopy } from './copy-in.js'
import { settingText } from './path-setting.js'
import { hasData, writersOf, type ProjectPath } from './project-path.js'

/** The plan's line about a path. `copy` is the one that fills its volume. */
export function describePath(path: ProjectPath, copy: FirstCopy | undefined, data: StackDataJson): string {
  const { written, reason, former } = path
  const [what, ...more] =
    path.kind === 'ship'
      ? describeShipped(path)
      : path.kind === 'host'
        ? describeBind(path, data)
        : describeVolume(path, copy, data)
  const left = former === undefined ? [] : [`It takes the place of ${former}, whose contents stay`]
  return [`${written} ${what} (${reason})`, ...left, ...more].join('. ')
}

function describeShipped(path: ProjectPath): string[] {
  const writers = writersOf(path).join(' or ')
  if (writers === '') return ['is shipped']
  return ['is shipped, read-only', `If ${writers} writes to it, set "${settingText(path.written, 'volume')}"`]
}

function describeBind(path: ProjectPath, { Directories: directories }: StackDataJson): string[] {
  const { hostPath = '' } = path
  const node = directories.find(({ Path }) => Path === hostPath)?.Node
  const isData =
    path.place === 'project' && path.reason !== 'x-paths' && path.found !== 'file' && writersOf(path).length > 0
  return [
    `stays a bind of ${hostPath} on ${node ?? 'the node'}`,
    ...(isData ? [`${adviseVolume(node ?? 'NODE', hostPath)} makes it a volume`] : []),
  ]
}

function describeVolume(path: ProjectPath, copy: FirstCopy | undefined, { Volumes: volumes }: StackDataJson): string[] {
  const { name = '', subpath = '' } = path.volume ?? {}
  const what = `is ${subpath === '' ? '' : 'in '}the volume ${name}`
  if (copy?.path === path) {
    const { leavingLink: link } = copy.data
    return [
      what,
      `Its contents are copied in once (${describeAmount(copy.data)})`,
      ...(link === undefined ? [] : [`Links that leave it, such as ${link}, are copied without their targets`]),
    ]
  }
  if (copy) return [what]
  const unused = volumes.some(({ Name, IsUnusedCopy }) => Name === name && IsUnusedCopy)
  if (!hasData(path)) return unused ? [what, 'It has the contents that an unfinished deployment has copied in'] : [what]
  const remedy = writersOf(path).length > 0 ? '' : `. To ship them, set "${settingText(path.written, 'ship')}"`
  return [what, `The contents on this machine are not used${remedy}`]
}
