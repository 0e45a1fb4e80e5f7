import { strict as assert } from 'node:assert'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gateLabs, groups, longFiles, mainPathFile } from '#test/runner/groups.js'
import { selectJobs } from '#test/runner/selection.js'
import { listJobs, needsRoot, root, type Job } from '#test/runner/suites.js'

const names = (jobs: Job[]): string[] => jobs.map(({ name }) => name).sort()

describe('the choice of tests', () => {
  const [short, long, all] = [groups.short(), groups.long(), groups.all()]

  it('has the short run, all unit and kernel tests and five other labs in the gate', () => {
    const gate = names(groups.gate())
    const wanted = [...names([...short, ...['unit', 'kernel', 'generated'].flatMap(listJobs)]), ...gateLabs]
    assert.deepEqual(
      wanted.filter((name) => !gate.includes(name)),
      [],
    )
    const labs = gate.filter((name) => name.startsWith('test/e2e/') && !names(short).includes(name))
    assert.deepEqual(labs, gateLabs.toSorted())
  })

  it('puts each job into either the short or the long run', () => {
    assert.deepEqual(names([...short, ...long]), names(all))
  })

  it('has every test file in "all", except those that need QEMU', () => {
    const files = readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.test.ts') && !/^(host|arm64)\//.test(path))
      .map((path) => `test/${path}`)
    assert.deepEqual(new Set(all.flatMap((job) => ('files' in job ? job.files : []))), new Set(files))
  })

  it('has the main path of each feature in the short run', () => {
    // Their main paths need Docker's engine or clustered software, or are the other features' paths again.
    const onlyLong = ['clusters', 'manual', 'migration']
    const features = readdirSync(join(root, 'test/e2e')).filter((name) => !onlyLong.includes(name))
    assert.deepEqual(
      features.filter((name) => !names(short).includes(`test/e2e/${name}/${mainPathFile}`)),
      [],
    )
  })

  it('has the tests of verdicts, clusters and sign-in in the short run', () => {
    const valued = all.filter((job) => !needsRoot(job) && /verdict|clusters|sign-in/.test(job.name))
    assert.ok(valued.length >= 3)
    assert.deepEqual(names(valued.filter(({ name }) => !names(short).includes(name))), [])
  })

  it('names only files that exist as long', () => {
    assert.deepEqual(
      longFiles.filter((file) => !existsSync(join(root, file))),
      [],
    )
  })

  it('repeats some tests with the lowest version of Node.js that package.json accepts', () => {
    const { engines } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { engines: { node: string } }
    const versions = listJobs('lowest-node').map((job) => 'suite' in job && job.suite.nodeVersion)
    assert.deepEqual(new Set(versions), new Set([`${engines.node.slice(2)}.0.0`]))
  })

  it('leaves out of a group what needs root, and says so', () => {
    const { jobs, omissions } = selectJobs(['short'], { isRoot: false })
    assert.deepEqual(names(jobs), names(short.filter((job) => !needsRoot(job))))
    assert.match(omissions.join('\n'), /^\d+ files of e2e: they need root\n\d+ long files .*"npm test -- long"/)
  })

  it('refuses a suite that needs root if it is named', () => {
    assert.throws(() => selectJobs(['unit', 'kernel'], { isRoot: false }), /The tests of kernel need root/)
  })
})
