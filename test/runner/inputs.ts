// Hashes the files that a test depends on.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** Reads each file once, so it sees a clone as it was at the first call. */
export class Inputs {
  private readonly contents = new Map<string, Buffer>()
  private readonly listings = new Map<string, string[] | undefined>()
  /** The `imports` of package.json. */
  private readonly aliases: [string, string][]

  constructor(private readonly root: string) {
    const { imports = {} } = JSON.parse(this.read('package.json').toString()) as { imports?: Record<string, string> }
    this.aliases = Object.entries(imports)
  }

  /**
   * Covers the names and contents of all that `paths` match as git's pathspecs, and of `testFiles` with their imports.
   * Undefined outside of a clone.
   */
  hash(paths: string[], testFiles: string[]): string | undefined {
    const listed = this.list(paths)
    if (!listed) return undefined
    const hash = createHash('sha256')
    for (const file of [...new Set([...listed, ...this.withImports(testFiles)])].sort())
      hash.update(`${file}\0${this.read(file).length}\0`).update(this.read(file))
    return hash.digest('hex').slice(0, 16)
  }

  /** Also the files that are not committed yet, but none that git ignores. */
  private list(paths: string[]): string[] | undefined {
    const key = paths.join('\0')
    if (!this.listings.has(key)) {
      const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '--', ...paths]
      const { status, stdout } = spawnSync('git', args, { cwd: this.root, encoding: 'utf8' })
      this.listings.set(key, status === 0 ? stdout.split('\0').filter((file) => this.isFile(file)) : undefined)
    }
    return this.listings.get(key)
  }

  /** Follows imports through the tests' helpers, and one step into the source. Further steps would reach all of it. */
  private withImports(testFiles: string[]): Set<string> {
    const found = new Set(testFiles)
    for (const file of found) {
      if (!file.startsWith('test/')) continue
      const text = this.read(file).toString()
      for (const [, name = ''] of text.matchAll(/(?:from |import |import\()'([.#][^']+)'/g)) {
        const path = this.resolve(name, file)
        if (path !== undefined) found.add(path)
      }
    }
    return found
  }

  private resolve(name: string, importer: string): string | undefined {
    const [pattern, target] = this.aliases.find(([alias]) => name.startsWith(alias.replace('*.js', ''))) ?? []
    const path =
      pattern && target
        ? join(target.replace('*', name.slice(pattern.indexOf('*'), -3)))
        : join(dirname(importer), name)
    return [path, path.replace(/\.js$/, '.ts')].find((one) => this.isFile(one))
  }

  private isFile(path: string): boolean {
    return statSync(join(this.root, path), { throwIfNoEntry: false })?.isFile() === true
  }

  private read(file: string): Buffer {
    const content = this.contents.get(file) ?? readFileSync(join(this.root, file))
    this.contents.set(file, content)
    return content
  }
}
