import { strict as assert } from 'node:assert'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { FileWatcher } from '#cli/compose/watch/file-watcher.js'
import { watchRules, type WatchRule } from '#cli/compose/watch/rules.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '../../support/eventually.js'
import { ProjectFolder } from '../compose/support.js'

describe('develop.watch', () => {
  let folder: ProjectFolder
  const at = (...parts: string[]): string => join(folder.path, ...parts)
  beforeEach(() => {
    folder = new ProjectFolder()
  })
  afterEach(() => folder.remove())

  async function rulesOf(service: string): Promise<WatchRule[]> {
    folder.write({ 'compose.yml': `services: {web: {${service}}}`, '.dockerignore': '\ufeff#notes\nsecret\n*.log\n' })
    return watchRules(await folder.load(), () => undefined)
  }

  it('counts files that are included, and neither ignored there nor in the .dockerignore', async () => {
    const [rule] = await rulesOf(
      'build: ., develop: {watch: [{path: ./src, action: sync, target: /app, include: ["*.js", "lib"], ignore: [./old]}]}',
    )
    const counted = ['a.js', 'lib/b.css', 'a.css', 'old/a.js', '.git/a.js', 'lib/.x.swp'].filter((file) =>
      rule?.matches(at('src', file)),
    )
    assert.deepEqual(counted, ['a.js', 'lib/b.css'])
    const [all] = await rulesOf('build: ., develop: {watch: [{path: ., action: rebuild}]}')
    assert.deepEqual(
      ['Dockerfile', '#notes', 'secret/key', 'a.log'].map((file) => all?.matches(at(file))),
      [true, true, false, false],
    )
  })

  it('copies files at the start by the key for it, and by the extension that came before it', async () => {
    const initial = async (more: string): Promise<boolean | undefined> => {
      const [rule] = await rulesOf(`image: x, develop: {watch: [{path: ., action: sync, target: /app${more}}]}`)
      return rule?.initialSync
    }
    assert.deepEqual(
      [await initial(''), await initial(', initial_sync: true'), await initial(', x-initialSync: true')],
      [false, true, true],
    )
  })

  it('refuses to rebuild what is not built, and leaves out what is mounted', async () => {
    await assert.rejects(
      rulesOf('image: x, develop: {watch: [{path: ., action: rebuild}]}'),
      /can't watch service "web" with action rebuild without a build context/,
    )
    const mounted = 'image: x, volumes: ["./src:/app"], develop: {watch: [{path: ./src, action: sync, target: /app}]}'
    assert.deepEqual(await rulesOf(mounted), [])
  })

  it('reports changes below a path that did not exist, new directories with their files, and removals', async () => {
    mkdirSync(folder.path, { recursive: true })
    const seen = new Set<string>()
    const failures: unknown[] = []
    using _watcher = new FileWatcher([at('data')], {
      // Without a quiet time, the test is quick.
      clock: { ...systemClock, setTimer: (_, callback) => systemClock.setTimer(5, callback) },
      isIgnored: (path) => path === at('data/ignored'),
      onChange: (files) => files.forEach((file) => seen.add(file)),
      onError: (thrown) => failures.push(thrown),
    })
    const isSeen = (...files: string[]): Promise<boolean> =>
      eventually(`changes of ${files.join(', ')}`, () => Promise.resolve(files.every((file) => seen.has(at(file)))))
    writeFileSync(at('beside'), '')
    mkdirSync(at('data/deep/er'), { recursive: true })
    writeFileSync(at('data/deep/er/file'), 'one')
    await isSeen('data/deep/er/file')
    seen.clear()
    mkdirSync(at('data/ignored'))
    writeFileSync(at('data/ignored/file'), '')
    writeFileSync(at('data/deep/er/file'), 'two')
    await isSeen('data/deep/er/file')
    assert.ok(!seen.has(at('data/ignored/file')))
    rmSync(at('data'), { recursive: true })
    mkdirSync(at('data'))
    writeFileSync(at('data/again'), '')
    await isSeen('data/deep', 'data/again')
    assert.ok(!seen.has(at('beside')))
    assert.deepEqual(failures, [])
  })
})
