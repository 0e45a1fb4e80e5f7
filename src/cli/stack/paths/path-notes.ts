import { adviseVolume } from '#model/data/path-gap.js'
import type { StackDataJson } from '#model/stacks/project-paths.js'
import { isMissingFile } from './classify.js'
import { describeAmount, type FirstCopy } from './copy-in.js'
import { settingText } from './path-setting.js'
import { hasData, writersOf, type ProjectPath } from './project-path.js'

/**
 * The plan's line about a path. `copy` is the one that fills its volume. The line has news if it says more than what the path
 * is.
 */
export function describePath(
  path: ProjectPath,
  copy: FirstCopy | undefined,
  data: StackDataJson,
): { line: string; hasNews: boolean } {
  const { written, reason, former, kind } = path
  const shipped = [`is shipped${writersOf(path).length > 0 ? ', read-only' : ''}`]
  const [what, ...more] =
    kind === 'ship' ? shipped : kind === 'host' ? describeBind(path, data) : describeVolume(path, copy, data)
  const news = [...(former === undefined ? [] : [`It takes the place of ${former}, whose contents stay`]), ...more]
  return { line: [`${written} ${what} (${reason})`, ...news].join('. '), hasNews: news.length > 0 }
}

/** One sentence for all shipped paths without `:ro`. As a volume, settings would never change again, so it names no path. */
export function describeWrites(paths: readonly ProjectPath[]): string[] {
  if (!paths.some((path) => path.kind === 'ship' && writersOf(path).length > 0)) return []
  return [`A write to a shipped path fails. If one of them is data, set "${settingText('./PATH', 'volume')}"`]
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
  if (!hasData(path)) return unused ? [what, 'It has the contents that an unfinished deployment has copied in'] : [what]
  const remedy = writersOf(path).length > 0 ? '' : `. To ship them, set "${settingText(path.written, 'ship')}"`
  return [what, `The contents on this machine are not used${remedy}`]
}
