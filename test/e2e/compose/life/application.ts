import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import type { Outcome } from '../../../lab/lab-host.js'
import { repositoryRoot } from '../../../lab/lab-paths.js'
import type { LabClient } from '../../../support/http/lab-client.js'
import { copyForAllUsers } from '../../../lab/public-copy.js'
import type { Access } from './access.js'
import type { Servers } from './servers.js'

export interface Version {
  number: number
  /** How many schema changes it needs. */
  schema: number
  flaw?: 'crashes' | 'migration fails' | 'migration drops a column and fails' | 'migration drops a table'
  /** The image of the shop's database, if it is not the example's. */
  databaseImage?: string
  /** The shop migrates with `pre_start`, instead of a service that the others await. */
  usesPreStart?: boolean
  /** The shop migrates in the start script of its web server. */
  usesStartScript?: boolean
  /** The shop has one more service with its image. */
  hasReports?: boolean
  /** The limit in the blog's uploads.ini, if it is not the example's. */
  uploadMegabytes?: number
}

/** How a version differs from the usual next one. */
export interface Change extends Omit<Version, 'number' | 'schema'> {
  changesSchema?: boolean
}

/** A file that was uploaded, and the path at which the site serves it. */
export interface Upload {
  path: string
  content: string
}

/** A copy of an example, as its owner changes and deploys it, and as its visitors see it. */
export abstract class Application {
  /** The version that should serve. */
  serving: Version = { number: 1, schema: 0 }
  /** Where a rollback should lead. Undefined if the last change was no good deployment or rollback. */
  previous: Version | undefined
  /** Doctor reports that until the next deployment. */
  hasFailedDeployment = false
  /** The version that visitors got while `skep status` named a revision. */
  readonly revisions = new Map<number, Version>()
  /** The keys of the stack's volumes, sorted. */
  abstract readonly volumes: string[]
  /** The keys of the services to which a request needs a connection. */
  abstract readonly databases: string[]
  /** What its Compose file opens. */
  abstract readonly access: Access
  readonly directory: string
  private newest: Version = this.serving
  private openedBrowser: LabClient | undefined

  constructor(
    protected readonly servers: Servers,
    /** The name of the stack, and the first part of the site's name. */
    readonly name: string,
    private readonly example: string,
  ) {
    this.directory = join(servers.laptop.projects, name)
    copyForAllUsers(this.examplePath('.'), this.directory)
  }

  /** Changes the project's files to this version. */
  abstract writeFiles(version: Version): void
  /** Does what the owner does in the browser after the first deployment. */
  abstract setUp(): Promise<void>
  /** Requests a page that needs the database. */
  abstract visit(): Promise<void>
  /** Resolves once the site has acknowledged the row. */
  abstract addRow(text: string): Promise<void>
  abstract addUpload(name: string, content: string): Promise<Upload>
  abstract listRows(): Promise<string[]>
  /** What the processes say about themselves, by the keys of `expectedReport`. */
  abstract fetchReport(): Promise<Record<string, unknown>>
  abstract expectedReport(): Record<string, unknown>

  get browser(): LabClient {
    return must(this.openedBrowser, `${this.name} is open in a browser`)
  }

  openBrowser(): void {
    this.openedBrowser = this.servers.openBrowser(`https://${this.name}.localhost`)
  }

  /** Writes the next version. It keeps the schema changes of all earlier ones, as a project's history does. */
  writeNextVersion({ changesSchema = false, ...traits }: Change = {}): Version {
    this.newest = { number: this.newest.number + 1, schema: this.newest.schema + Number(changesSchema), ...traits }
    this.writeFiles(this.newest)
    return this.newest
  }

  /** Notes a good deployment or rollback. */
  switchTo(version: Version): void {
    ;[this.previous, this.serving] = [this.serving, version]
    this.hasFailedDeployment = false
  }

  /** Notes a deployment that has failed, and was rolled back. */
  noteFailure(): void {
    this.previous = undefined
    this.hasFailedDeployment = true
  }

  /** Notes that the stack was restored on a new host, to which the visitors go with their cookies. */
  noteRecovery(): void {
    using former = this.browser
    this.openBrowser()
    for (const [name, value] of former.cookies) this.browser.cookies.set(name, value)
    this.previous = undefined
    this.hasFailedDeployment = false
  }

  servesNewest(): boolean {
    return this.serving === this.newest
  }

  /** Deploys the files as they are. */
  deploy(args: readonly string[] = [], signal?: AbortSignal): Promise<Outcome> {
    return this.servers.laptop.run(['deploy', ...args], { directory: this.directory, ...(signal && { signal }) })
  }

  /** Writes a file of the project. `edit` gets the example's text. */
  protected editFile(path: string, edit: (original: string) => string): void {
    writeFileSync(join(this.directory, path), edit(readFileSync(this.examplePath(path), 'utf8')))
  }

  private examplePath(path: string): string {
    return join(repositoryRoot, 'examples', this.example, path)
  }
}
