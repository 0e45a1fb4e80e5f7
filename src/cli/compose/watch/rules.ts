import { readFileSync } from 'node:fs'
import { basename, join, relative, sep } from 'node:path'
import { errnoOf, invalid } from '#base/errors.js'
import { ignoreLines, IgnoreRules } from '#base/path-pattern.js'
import { decodeUtf8Lossily } from '#base/text-file.js'
import type { Project } from '#compose/project.js'
import type { Service } from '#compose/specification.js'
import { withSlashes } from '#sys/portable-files.js'

type Trigger = NonNullable<NonNullable<Service['develop']>['watch']>[number]

/** The action in one service when the files below a path change. */
export interface WatchRule {
  service: string
  path: string
  action: NonNullable<Trigger['action']>
  /** The path in the container that the directory is copied to. */
  target: string | undefined
  exec: Trigger['exec']
  /** Whether a change of this file counts. */
  matches(file: string): boolean
  /** Whether a file is copied before the first change. */
  isInitial(file: string): boolean
  initialSync: boolean
}

/** Temporary files of editors. */
const temporary = [
  '**/*___jb_old___',
  '**/*___jb_tmp___',
  '**/.idea/**',
  '**/.#*',
  '**/#*#',
  '**/4913',
  '**/*~',
  '**/.*.swp',
  '**/.*.swx',
  '**/.*.swo',
  '**/.*.swn',
  '**/.*.kate-swp',
  '**/*-go-tmp-umask',
]
const composeFiles = [
  'compose.yaml',
  'compose.yml',
  'docker-compose.yml',
  'docker-compose.yaml',
  'compose.override.yml',
  'compose.override.yaml',
  'docker-compose.override.yml',
  'docker-compose.override.yaml',
]

/** The rules of `develop.watch`. Throws `invalid` for one that cannot work. */
export function watchRules(project: Project, onWarning: (text: string) => void): WatchRule[] {
  return Object.entries(project.services).flatMap(([name, service]) =>
    (service.develop?.watch ?? []).flatMap((trigger) => {
      const { path = '', action = 'rebuild' } = trigger
      if (action === 'rebuild' && !service.build)
        throw invalid(`can't watch service ${JSON.stringify(name)} with action rebuild without a build context`)
      if (action.startsWith('sync') && isMounted(path, service)) {
        onWarning(`path '${path}' also declared by a bind mount volume, this path won't be monitored!`)
        return []
      }
      return ruleOf(name, service, trigger)
    }),
  )
}

function ruleOf(
  service: string,
  { build, ...config }: Service,
  {
    path = '',
    action = 'rebuild',
    target,
    exec,
    include = [],
    ignore = [],
    initial_sync: initialSync,
    ...extensions
  }: Trigger,
): WatchRule {
  const ignored = [
    patterns(path, ignore),
    patterns('/', temporary),
    ...(build?.context === undefined ? [] : [patterns(build.context, ignoreFile(build.context, build.dockerfile))]),
  ]
  const included = include.length === 0 ? () => true : patterns(path, include)
  const isIgnored = (file: string): boolean =>
    withSlashes(file).split('/').includes('.git') || ignored.some((matches) => matches(file))
  const dockerfile = basename(build?.dockerfile ?? 'Dockerfile')
  return {
    service,
    path,
    action,
    target,
    exec,
    // Before it was a key of the specification, people wrote an extension.
    initialSync: initialSync ?? (extensions as Record<string, unknown>)['x-initialSync'] === true,
    matches: (file) => isInside(path, file) && included(file) && !isIgnored(file),
    isInitial: (file) =>
      !isIgnored(file) &&
      !isMounted(file, config) &&
      ![...composeFiles, 'Dockerfile', dockerfile].includes(basename(file)),
  }
}

/** Whether a file is at a path, or below it. */
export function isInside(folder: string, file: string): boolean {
  return file === folder || file.startsWith(folder.endsWith(sep) ? folder : folder + sep)
}

function isMounted(path: string, { volumes = [] }: Pick<Service, 'volumes'>): boolean {
  return volumes.some(({ type, source }) => type === 'bind' && source !== undefined && isInside(source, path))
}

/** Whether a file matches patterns in the format of `.dockerignore`, which are relative to a directory. */
function patterns(folder: string, all: readonly string[]): (file: string) => boolean {
  // As in docker compose, a `*` for everything does not count.
  const lines = all.includes('*') ? all.filter((line) => line.startsWith('!')) : all
  if (lines.length === 0) return () => false
  const rules = new IgnoreRules(lines)
  return (file) => {
    const inside = withSlashes(relative(folder, file))
    return inside !== '' && !inside.startsWith('..') && rules.ignores(inside)
  }
}

/** The lines of the `.dockerignore` of a build. */
function ignoreFile(context: string, dockerfile = 'Dockerfile'): string[] {
  for (const name of [`${dockerfile}.dockerignore`, '.dockerignore'])
    try {
      return ignoreLines(decodeUtf8Lossily(readFileSync(join(context, name))))
    } catch (thrown) {
      if (errnoOf(thrown) === undefined) throw thrown
    }
  return []
}
