import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabHost } from '../../lab/lab-host.js'
import { Lab } from '../../lab/lab.js'
import { initSwarm, joinSwarm, printLogs } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { eventually } from '../../support/eventually.js'
import { addLabUser } from '../../support/hosts/lab-users.js'
import { LabClient } from '../../support/http/lab-client.js'
import { mirrorOf, startWithPublicImages } from '../../support/images/public-images.js'
import { uploadImage } from '../../support/registries/upload-image.js'

describe("the base image of a stack's build, on two managers", function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab
  let h1: LabHost
  let h2: LabHost
  let folder: string
  /** It names the lab's registry, because a daemon asks Docker Hub for what a mirror lacks. */
  let base: string

  async function release(content: string): Promise<void> {
    using mirror = new LabClient(lab.outside, `http://${mirrorOf(lab)}`, { address: lab.outside.publicAddress })
    const recipe = { name: 'maker/base:latest', command: ['sh'], files: { '/release': { content } } }
    await uploadImage(mirror, recipe, { hasIndex: true })
  }
  function writeProject(name: string): void {
    mkdirSync((folder = join(lab.folder, name)))
    const deploy = { update_config: { monitor: '100ms' }, placement: { constraints: [`node.hostname == ${h2.name}`] } }
    const app = { build: '.', command: 'sleep 1d', stop_signal: 'KILL', deploy }
    writeFileSync(join(folder, 'compose.yml'), JSON.stringify({ services: { app } }))
    writeFileSync(join(folder, 'Dockerfile'), `ARG BASE=${base}\nFROM $BASE\nCOPY theme /\nRUN date +%s%N >/built`)
    setTheme('plain')
  }
  const setTheme = (name: string): void => writeFileSync(join(folder, 'theme'), ` ${name}`)
  const withFile = (words: string[]): string[] => words.toSpliced(1, 0, '-f', join(folder, 'compose.yml'))
  const skep = (host: LabHost, line: string): Promise<string> => host.skep(...withFile(line.split(' ')))
  const readDeployed = (): Promise<string> => skep(h1, 'compose exec -T app cat /release /theme')

  before(async () => {
    lab = await Lab.create({ hosts: 2 })
    ;[h1, h2] = [lab.host(1), lab.host(2)]
    await startWithPublicImages(lab, '')
    await initSwarm(h1)
    await joinSwarm(h2, h1, 'manager')
    base = `${mirrorOf(lab)}/maker/base`
    await release('1')
    writeProject('shop')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 10)
  })
  after(() => lab?.close())

  it('stays when the theme changes, after a pull for others and on a manager that has never built it', async () => {
    await skep(h1, 'deploy')
    await release('2')
    await h1.skep('pull', base)
    assert.match(await skep(h1, 'deploy'), /Nothing has changed/)
    for (const host of [h1, h2]) {
      setTheme(host.name)
      await skep(host, 'deploy')
      assert.equal(await readDeployed(), `1 ${host.name}`)
    }
    await skep(h1, 'compose build')
    assert.equal(await h1.skep('run', '--rm', '--network=none', 'shop-app', 'cat', '/release'), '1')
  })

  it('is the one of "compose build --pull" for the next command and deployment, also on the other manager', async () => {
    await skep(h1, 'compose build --pull')
    await release('3')
    assert.equal(await skep(h2, 'compose run -T app cat /release'), '2')
    const built = await skep(h2, 'compose run -T app cat /built')
    assert.match(await readDeployed(), /^1 /)
    assert.match(await skep(h2, 'deploy'), /^app: new build of image /m)
    assert.equal(await skep(h1, 'compose exec -T app cat /release /built'), `2${built}`)
  })

  it('is the newest with --pull always, which the plan advises', async () => {
    await eventually('the plan mentions the newer image', async () =>
      /newer image for \S+base:latest\. To take it, deploy with --pull always/.test(await skep(h2, 'deploy --plan')),
    )
    await skep(h2, 'deploy --pull always')
    assert.match(await readDeployed(), /^3 /)
  })

  it('is the one that "compose run --pull always" has run, in the next deployment', async () => {
    await release('4')
    assert.equal(await skep(h2, 'compose run -T --pull always app cat /release'), '4')
    await release('5')
    await skep(h2, 'deploy')
    assert.match(await readDeployed(), /^4 /)
  })

  it('has a remedy once no host and no registry has it', async () => {
    await h1.skep(
      'service',
      'update',
      '-d',
      '--label-add',
      `skep.base-images=${base}:latest@sha256:${'a'.repeat(64)}`,
      'shop_app',
    )
    setTheme('lost')
    const { code, stdout, stderr } = await h1.trySkep(...withFile(['deploy']))
    assert.equal(code, 1)
    await followAdvice((words) => h1.trySkep(...withFile(words)), stdout + stderr, 'base-images.ts: deploy --pull')
    assert.equal(await readDeployed(), '5 lost')
  })

  it("needs no registry for a deployer's next command and deployment", async () => {
    const env = (await addLabUser(h1, 'ann', 'deployer', ['blog'])).env(h1)
    const asAnn = (line: string): Promise<string> => h1.runSkepOk(withFile(line.split(' ')), { env })
    await h1.skep('stack', 'grant', 'blog', '--build', 'blog-*')
    writeProject('blog')
    await asAnn('deploy')
    const [first] = await readDeployed()
    for (const host of [h1, h2]) await host.runOk('ip', ['route', 'add', 'unreachable', lab.outside.publicAddress])
    setTheme('dark')
    assert.equal(await asAnn('compose run -T app cat /release /theme'), `${first} dark`)
    await asAnn('deploy')
    assert.equal(await readDeployed(), `${first} dark`)
  })
})
