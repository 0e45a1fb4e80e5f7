import { adviseVolume } from '#model/data/path-gap.js'
import type { StackDataJson } from '#model/stacks/project-paths.js'
import { isMissingFile } from './classify.js'
import { describeAmount, type FirstCopy } from './copy-in.js'
import { isSettingsFile } from './file-names.js'
import { settingText } from './path-setting.js'
import { hasData, writersOf, type ProjectPath } from './project-path.js'

/** The plan's line about a path. */
export interface PathLine {
  line: string
  /** It is new, or says more than what the path is. */
  hasNews: boolean
  /** It explains why changes on this machine change nothing. */
  isUnused: boolean
}

/** `copy` is the one that fills the path's volume. */
export function describePath(path: ProjectPath, copy: FirstCopy | undefined, data: StackDataJson): PathLine {
  const { written, reason, former, kind, whyReadOnly } = path
  const [what, ...more] =
    kind === 'ship'
      ? [describeShipped(path)]
      : kind === 'host'
        ? describeBind(path, data)
        : describeVolume(path, copy, data)
  const news = [...(former === undefined ? [] : [`It takes the place of ${former}, whose contents stay`]), ...more]
  const isUnused = kind === 'volume' && !copy && hasData(path)
  const rest = [
    ...(whyReadOnly === undefined ? [] : [`Writes fail, because ${whyReadOnly}`]),
    ...(mayBeData(path) ? [`If a program writes to it, set "${settingText(written, 'volume')}"`] : []),
    ...(isUnused ? [`The contents on this machine are not used${adviseOnUnused(path)}`] : []),
  ]
  const line = [`${written} ${what} (${reason})`, ...news, ...rest].join('. ')
  return { line, hasNews: path.isNew === true || news.length > 0, isUnused }
}

/** One sentence for all shipped directories that get a volume. */
export function describeCostOfWrites(paths: readonly ProjectPath[]): string[] {
  if (!paths.some(({ kind, volume, isNew }) => kind === 'ship' && volume && isNew)) return []
  return [
    'A service with a volume stays on its node, and stops first in an update. Add ":ro" where a shipped directory is only read',
  ]
}

function describeShipped(path: ProjectPath): string {
  if (path.volume) return `is shipped into the volume ${path.volume.name}, which keeps what is written there`
  return `is shipped${writersOf(path).length > 0 ? ', read-only' : ''}`
}

/** Whether a file is read-only although it has no `:ro`, and its name does not tell that it has settings. */
function mayBeData(path: ProjectPath): boolean {
  const names = [path.written, ...path.mounts.map(({ target }) => target)]
  return path.kind === 'ship' && path.found === 'file' && writersOf(path).length > 0 && !names.some(isSettingsFile)
}

function adviseOnUnused(path: ProjectPath): string {
  const mayBeShipped = path.found === 'file' ? writersOf(path).length === 0 : path.isAnsweredData
  return mayBeShipped ? `. To ship them, set "${settingText(path.written, 'ship')}"` : ''
}

function describeBind(path: ProjectPath, { Directories: directories }: StackDataJson): string[] {
  const { hostPath = '' } = path
  const node = directories.find(({ Path }) => Path === hostPath)?.Node
  const isFile = path.found === 'file' || isMissingFile(path)
  const isData = path.place === 'project' && path.reason !== 'x-paths' && !isFile && writersOf(path).length > 0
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
  return unused && !hasData(path) ? [what, 'It has the contents that an unfinished deployment has copied in'] : [what]
}
