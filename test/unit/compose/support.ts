import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { loadProject, type Project, type ProjectOptions } from '#compose/project.js'

/** A directory with Compose files. It is called `shop`, as is its project. */
export class ProjectFolder {
  private readonly parent = mkdtempSync(join(tmpdir(), 'skep-compose-'))
  readonly path = join(this.parent, 'shop')
  readonly missing: string[] = []

  write(files: Readonly<Record<string, string | Buffer>>): this {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(this.path, name)), { recursive: true })
      writeFileSync(join(this.path, name), content)
    }
    return this
  }

  load(options: Partial<ProjectOptions> = {}): Promise<Project> {
    return loadProject({
      cwd: this.path,
      environment: {},
      files: [],
      envFiles: [],
      profiles: [],
      interpolate: true,
      resolvePaths: true,
      home: '/home/ada',
      stdin: () => Promise.resolve(''),
      onMissing: (name) => this.missing.push(name),
      ...options,
    })
  }

  remove(): void {
    rmSync(this.parent, { recursive: true })
  }
}
