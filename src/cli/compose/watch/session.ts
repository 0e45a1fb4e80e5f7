import { lstatSync, readdirSync } from 'node:fs'
import { join, posix, relative } from 'node:path'
import { invalid, messageOf } from '#base/errors.js'
import { onAbort } from '#base/abort.js'
import { onlyServices, type Project } from '#compose/project.js'
import { withSlashes } from '#sys/portable-files.js'
import type { Context } from '../../context.js'
import { Converger } from '../converge.js'
import { withScales } from '../create.js'
import { runHooks } from '../hooks.js'
import { buildService } from '../build-service.js'
import { ensureImages } from '../images.js'
import { watchName, type LogLines } from '../log-lines.js'
import { shortName } from '../names.js'
import { containersOf, type ProjectContainer } from '../observed.js'
import type { Report } from '../report.js'
import { rootFlags } from '../root-flags.js'
import { FileWatcher } from './file-watcher.js'
import { isInside, watchRules, type WatchRule } from './rules.js'
import { syncPaths, type SyncedPath } from './sync.js'

export interface WatchOptions {
  lines: LogLines
  /** Without the output of builds. */
  quiet?: boolean
  /** Keeps others from ending while containers are replaced. */
  during?: (work: () => Promise<void>) => Promise<void>
}

/** More changed files than this at once are mentioned. */
const manyFiles = 1000

/** Follows `develop.watch`: copies files that change into containers, restarts them, or builds their images again. */
export class WatchSession {
  private readonly rules: readonly WatchRule[]

  /** Throws `invalid` if no service has a rule, or one cannot work. */
  constructor(
    private readonly context: Context,
    private readonly project: Project,
    private readonly report: Report,
    private readonly options: WatchOptions,
  ) {
    this.rules = watchRules(project, (text) => context.stderr.write(`${text}\n`))
    if (this.rules.length === 0)
      throw invalid("none of the selected services is configured for watch, consider setting a 'develop' section")
  }

  /** Watches until the signal is aborted. What changes before the containers have `started` is handled afterwards. */
  async run(signal: AbortSignal, started: Promise<void> = Promise.resolve()): Promise<void> {
    const { context, rules } = this
    const ready = started.then(async () => {
      for (const rule of rules) if (rule.initialSync && rule.action.startsWith('sync')) await this.initialSync(rule)
    })
    // One after the other: a later change may undo an earlier one.
    let last = ready
    const fail = (thrown: unknown): void => this.writeNotice(`Error handling changed files: ${messageOf(thrown)}`)
    using _watcher = new FileWatcher([...new Set(rules.map(({ path }) => path))], {
      clock: context.clock,
      isIgnored: (folder) =>
        rules.every(({ path, matches }) => !isInside(path, folder) || (path !== folder && !matches(folder))),
      onChange: (files) => {
        last = last.then(() => this.onFilesChanged(files)).catch(fail)
      },
      onError: fail,
    })
    await ready
    this.writeNotice('Watch enabled')
    await new Promise<void>((resolve) => onAbort(signal, resolve))
    await last
  }

  private async onFilesChanged(files: readonly string[]): Promise<void> {
    if (files.length > manyFiles)
      this.writeNotice('Large batch of file changes detected. If you just switched branches, this is expected.')
    const rebuilt = new Set<string>()
    const restarted = new Set<string>()
    const synced = new Map<string, SyncedPath[]>()
    const executed = new Set<WatchRule>()
    for (const file of files)
      for (const rule of this.rules) {
        if (!rule.matches(file)) continue
        const { service, action } = rule
        if (action === 'rebuild') rebuilt.add(service)
        if (action.startsWith('sync')) synced.set(service, [...(synced.get(service) ?? []), pathOf(rule, file)])
        if (action.endsWith('restart')) restarted.add(service)
        if (action === 'sync+exec') executed.add(rule)
      }
    if (rebuilt.size > 0) await this.rebuild([...rebuilt])
    for (const [service, paths] of synced) {
      if (rebuilt.has(service)) continue
      this.writeNotice(`Syncing service ${JSON.stringify(service)} after ${paths.length} changes were detected`)
      await syncPaths(this.context, await this.containers([service]), paths)
    }
    await this.restart([...restarted].filter((service) => !rebuilt.has(service)))
    for (const { service, exec } of executed)
      for (const { id, name } of await this.containers([service])) {
        const target = { container: id, name: shortName(this.project.name, name), service, lines: this.options.lines }
        await runHooks(this.context, target, exec ? [exec] : [])
      }
    if (rootFlags(this.context).verbose) this.context.stderr.write(`batch complete: count[${files.length}]\n`)
  }

  private containers(services: readonly string[]): Promise<ProjectContainer[]> {
    return containersOf(this.context.api, this.project.name, { services })
  }

  private async restart(services: readonly string[]): Promise<void> {
    if (services.length === 0) return
    await this.whileReplacing(async () => {
      const containers = await this.containers(services)
      await Promise.all(containers.map(({ id }) => this.context.api.containers.restart(id)))
    })
    this.writeNotice(`service(s) ${formatNames(services)} restarted`)
  }

  private async rebuild(services: readonly string[]): Promise<void> {
    const { context, project, report, options } = this
    this.writeNotice(`Rebuilding service(s) ${formatNames(services)} after changes were detected...`)
    const only = onlyServices(project, services)
    try {
      for (const service of services)
        await buildService(context, project, service, { quiet: options.quiet ?? false, progress: 'plain' })
    } catch (thrown) {
      this.writeNotice(`Build failed. Error: ${messageOf(thrown)}`)
      return
    }
    this.writeNotice(`service(s) ${formatNames(services)} successfully built`)
    await this.whileReplacing(async () => {
      const images = await ensureImages(context, only, report, { noBuild: true, pull: 'missing' })
      const present = await this.containers(services)
      const scales = services.map(
        (service) => `${service}=${Math.max(1, present.filter((one) => one.service === service).length)}`,
      )
      const replace = { recreate: 'always', inheritVolumes: true } as const
      const converger = new Converger(context, withScales(only, scales), report, replace, images)
      await converger.start(await converger.create(await containersOf(context.api, project.name)))
    })
  }

  private whileReplacing(work: () => Promise<void>): Promise<void> {
    return this.options.during?.(work) ?? work()
  }

  /** Copies what is there already. */
  private async initialSync(rule: WatchRule): Promise<void> {
    const paths = filesAt(rule.path, rule.isInitial).map((file) => pathOf(rule, file))
    if (paths.length > 0) await syncPaths(this.context, await this.containers([rule.service]), paths)
  }

  private writeNotice(text: string): void {
    this.options.lines.write(watchName, text)
  }
}

function pathOf({ path, target = path }: WatchRule, file: string): SyncedPath {
  return { from: file, to: posix.join(target, withSlashes(relative(path, file))) }
}

/** All files at a path that are wanted. */
function filesAt(path: string, isWanted: (file: string) => boolean): string[] {
  const stat = lstatSync(path, { throwIfNoEntry: false })
  if (!stat?.isDirectory()) return stat && isWanted(path) ? [path] : []
  return readdirSync(path).flatMap((name) => {
    const file = join(path, name)
    return isWanted(file) ? filesAt(file, isWanted) : []
  })
}

/** Names as Go prints them: `["web" "db"]`. */
function formatNames(names: readonly string[]): string {
  return `[${names.map((name) => JSON.stringify(name)).join(' ')}]`
}
