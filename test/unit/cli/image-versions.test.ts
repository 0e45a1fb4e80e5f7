import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { invalid, notFound } from '#base/errors.js'
import { systemClock } from '#sys/system-clock.js'
import { followAdvice } from '#test/support/advice.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { JumpingClock, runLine, type LineOptions } from './support/run-line.js'

const digest = (letter: string): string => `sha256:${letter.repeat(64)}`

describe("the versions of a stack's images", () => {
  let daemon: ManagerDaemon
  let file: string
  /** The letter of the digest behind every tag. */
  let newest: string
  /** The image and the warnings of the last one-off. */
  let ran: string[]
  beforeEach(async () => {
    file = join(mkdtempSync(join(tmpdir(), 'skep-versions-')), 'compose.yml')
    daemon = await startManagerDaemon(1, (control) => ({
      ...control,
      // No agent has a container to attach to.
      async createOneOff(...request) {
        const { serviceId, taskId, warnings } = await control.createOneOff(...request)
        ran = [short(daemon.manager.store.view().get('task', taskId)?.spec.container?.image), ...warnings]
        await control.removeService(serviceId)
        throw invalid('the one-off was admitted')
      },
    }))
    newest = '1'
    const version = await daemon.backends.system.version()
    daemon.backends.system.version = async () => ({ ...version, Platform: { Name: 'skep' } })
    daemon.backends.images.distribution = async () => ({
      Descriptor: { mediaType: '', digest: digest(newest), size: 1 },
      Platforms: [{ architecture: 'amd64', os: 'linux' }],
    })
  })
  afterEach(async () => {
    await daemon[Symbol.asyncDispose]()
    rmSync(join(file, '..'), { recursive: true })
  })

  const write = (services: object): void =>
    writeFileSync(file, JSON.stringify({ name: 'app', services, volumes: { data: {} } }))
  const skep = (line: string | string[], options: LineOptions = {}) => runLine(line, { host: daemon.host, ...options })
  const deploy = (flags = '', options: LineOptions = {}) => skep(`deploy --timeout=1s -f ${file} ${flags}`, options)
  const compose = (line: string, options: LineOptions = {}) => skep(`compose -f ${file} ${line}`, options)
  /** The real clock lets the plan wait for the registry. */
  const plan = async (): Promise<string> => (await deploy('--plan', { clock: systemClock })).stdout
  /** `a:1@2` for the digest of twos. */
  const short = (image = ''): string => image.replace(/sha256:(.).*/, '$1')
  const serviceOf = (key: string) => must(daemon.manager.store.view().byName('service', `app_${key}`), `${key} exists`)
  const imagesOf = (...keys: string[]): string[] => keys.map((key) => short(serviceOf(key).spec.task.container?.image))
  async function deployFirst(services: object): Promise<void> {
    write(services)
    await deploy()
    newest = '2'
  }

  describe('after their tags have moved', () => {
    const services = {
      tagged: { image: 'a:1' },
      always: { image: 'b:1', pull_policy: 'always' },
      latest: { image: 'c' },
    }
    const images = (): string[] => imagesOf('tagged', 'always', 'latest')
    beforeEach(() => deployFirst(services))

    it('stay, also for latest and without data, unless the file asks for the newest', async () => {
      write({ ...services, latest: { image: 'c', environment: { THEME: 'dark' } } })
      const { stdout } = await deploy()
      assert.match(stdout, /^always: new build of image b:1 /m)
      assert.doesNotMatch(stdout, /ATTENTION|newer/)
      assert.deepEqual(images(), ['a:1@1', 'b:1@2', 'c:latest@1'])
    })

    it('are mentioned in one line, whose advice takes them', async () => {
      const note = /^note: there are newer images for a:1, c:latest\. To take them, deploy with (.*)$/m
      const [, flags = ''] = must(note.exec(await plan()) ?? undefined, 'the plan has the note')
      assert.match((await deploy(flags)).stdout, /^tagged: new build of image a:1 /m)
      assert.deepEqual(images(), ['a:1@2', 'b:1@2', 'c:latest@2'])
      assert.doesNotMatch(await plan(), /newer/)
    })

    it('need no registry, whether it fails or never answers', async () => {
      for (const lookUp of [() => Promise.reject(new Error('down')), () => new Promise<never>(() => undefined)]) {
        daemon.backends.images.distribution = lookUp
        write({ ...services, always: { image: 'b:1' }, latest: { image: 'c', command: [lookUp.toString()] } })
        const { stdout, stderr } = await deploy()
        assert.doesNotMatch(stdout + stderr, /newer|registry/)
        assert.deepEqual(serviceOf('latest').spec.task.container?.args, [lookUp.toString()])
      }
    })

    it('lead the plan only where they start on data', async () => {
      write({ ...services, always: { image: 'b:1' }, tagged: { image: 'a:1', volumes: ['/data'] } })
      await deploy()
      const { stdout } = await deploy('--plan --pull always')
      assert.match(stdout, /^ATTENTION: a newer a:1 starts on the data of tagged\. .*\n(?!ATTENTION)/)
    })

    it('all stay with --pull missing or never', async () => {
      for (const mode of ['missing', 'never']) await deploy(`--pull ${mode}`)
      assert.deepEqual(images(), ['a:1@1', 'b:1@1', 'c:latest@1'])
      assert.match((await deploy('--pull=often')).stderr, /invalid --pull option "often"/)
    })

    it('fail a deployment that may not pull a new image, or cannot pull one', async () => {
      daemon.backends.images.distribution = () => Promise.reject(new Error('down'))
      assert.match((await deploy('--pull=always')).stderr, /cannot pull b:1 for app_always/)
      daemon.backends.images.inspect = () => Promise.reject(notFound('No such image'))
      write({ ...services, same: { image: 'a:1' }, other: { image: 'e:1' } })
      assert.match((await deploy('--pull=never')).stderr, /image e:1 of app_other is not on the server/)
    })

    it('are those of the stack for a service that is new or renamed', async () => {
      write({ renamed: services.tagged, latest: services.latest, worker: { image: 'c:latest' }, own: { image: 'e' } })
      await deploy('--yes')
      assert.deepEqual(imagesOf('renamed', 'worker', 'own'), ['a:1@1', 'c:latest@1', 'e:latest@2'])
    })

    it('come back with a service or a stack that was removed', async () => {
      await skep('service rm app_latest')
      await deploy()
      assert.deepEqual(imagesOf('latest'), ['c:latest@1'])
      assert.equal((await skep('stack rm app')).code, 0)
      await deploy()
      assert.deepEqual(images(), ['a:1@1', 'b:1@2', 'c:latest@1'])
    })

    it('are exactly those that were pulled, once', async () => {
      assert.equal((await compose('pull tagged')).code, 0)
      assert.deepEqual(imagesOf('tagged'), ['a:1@1'])
      newest = '3'
      assert.match((await deploy('--pull=missing')).stdout, /^tagged: new build of image a:1 /m)
      assert.deepEqual(images(), ['a:1@2', 'b:1@1', 'c:latest@1'])
      assert.equal(serviceOf('tagged').spec.labels['skep.pulled-image'], undefined)
      await skep('service rollback --detach app_tagged')
      await deploy()
      assert.deepEqual(imagesOf('tagged'), ['a:1@1'])
    })

    it('are those that were pulled for an edited tag', async () => {
      write({ ...services, tagged: { image: 'a:2' } })
      assert.equal((await compose('pull tagged')).stderr.trim(), 'Image a:2 Pulled')
      newest = '3'
      await deploy()
      assert.deepEqual(imagesOf('tagged'), ['a:2@2'])
      daemon.backends.images.distribution = () => Promise.reject(notFound('manifest unknown'))
      assert.match((await compose('pull tagged')).stderr, /cannot pull a:2/)
    })

    it('are not a pulled one that the registry has withdrawn, once it was asked again', async () => {
      await compose('pull tagged')
      newest = '1'
      await deploy('--pull=always')
      await deploy()
      assert.deepEqual(imagesOf('tagged'), ['a:1@1'])
    })
  })

  it('move together for all services of a tag, and a pull runs no job again', async () => {
    await deployFirst({ web: { image: 'a' }, migrate: { image: 'a', deploy: { mode: 'replicated-job' } } })
    const versionOf = ({ specVersion, jobStatus, previousSpec } = serviceOf('migrate')) => [
      specVersion,
      jobStatus,
      previousSpec,
    ]
    const before = versionOf()
    assert.match((await compose('pull web')).stderr, /takes a newer image for migrate, web\./)
    assert.deepEqual(versionOf(), before)
    await deploy()
    assert.deepEqual(imagesOf('web', 'migrate'), ['a:latest@2', 'a:latest@2'])
  })

  it('move after the period of their pull_policy', async () => {
    await deployFirst({ daily: { image: 'a', pull_policy: 'daily' }, weekly: { image: 'b', pull_policy: 'weekly' } })
    const afterHours = (hours: number) => ({
      clock: new JumpingClock(daemon.manager.clock.nowMs() + hours * 3_600_000),
    })
    await deploy('', afterHours(23))
    assert.deepEqual(imagesOf('daily', 'weekly'), ['a:latest@1', 'b:latest@1'])
    await deploy('', afterHours(25))
    assert.deepEqual(imagesOf('daily', 'weekly'), ['a:latest@2', 'b:latest@1'])
  })

  it('hold for hooks and mounted images too', async () => {
    const volumes = [{ type: 'image', source: 'assets', target: '/assets' }]
    await deployFirst({ web: { image: 'a', pre_start: [{ image: 'tool:1', command: ['migrate'] }], volumes } })
    const parts = ({ before, task } = serviceOf('web').spec): string[] =>
      [before?.preStart[0]?.image, task.container?.mounts[0]?.source].map((image) => short(image))
    await deploy()
    assert.deepEqual(parts(), ['tool:1@1', 'assets:latest@1'])
    assert.match(await plan(), /newer images for a:latest, assets:latest, tool:1\./)
    await compose('pull')
    await deploy()
    assert.deepEqual(parts(), ['tool:1@2', 'assets:latest@2'])
  })

  describe('for "compose run"', () => {
    async function run(flags = '', options: LineOptions = {}): Promise<string[]> {
      const { stderr } = await compose(`run ${flags} app migrate`, options)
      assert.match(stderr, /the one-off was admitted/)
      return ran
    }
    beforeEach(() => deployFirst({ app: { image: 'a:1' }, worker: { image: 'a:1' } }))

    it('are the deployed ones, until a newer one is pulled', async () => {
      assert.deepEqual(await run(), ['a:1@1'])
      await compose('pull')
      newest = '3'
      assert.deepEqual(await run(), ['a:1@2'])
      assert.deepEqual(imagesOf('app'), ['a:1@1'])
    })

    it('are those of a new tag in the file, which the deployment then takes although it has moved', async () => {
      write({ app: { image: 'a:2' }, worker: { image: 'a:2' } })
      assert.equal((await run())[0], 'a:2@2')
      newest = '3'
      await deploy()
      assert.deepEqual(imagesOf('app', 'worker'), ['a:2@2', 'a:2@2'])
    })

    it('are the newest with --pull always, also for the next deployment', async () => {
      assert.equal((await run('--pull always'))[0], 'a:1@2')
      newest = '3'
      await deploy()
      assert.deepEqual(imagesOf('app', 'worker'), ['a:1@2', 'a:1@2'])
    })

    it('are not guessed if the file lacks a variable that names them', async () => {
      write({ app: { image: 'a:1', environment: { KEY: '${KEY:?}' } } })
      assert.deepEqual(await run(), ['a:1@1'])
      write({ app: { image: 'a:${TAG:?}' } })
      const { code, stderr } = await compose('run app migrate')
      assert.equal(code, 1)
      assert.match(stderr, /not known which image .*TAG/s)
      ran = []
      const admit = async (words: string[]) => ({ ...(await skep(words)), code: 0 })
      await followAdvice(admit, stderr, 'next-image.ts: service run', { fill: { COMMAND: 'id' } })
      assert.deepEqual(ran, ['a:1@1'])
      assert.equal((await run('', { environment: { DOCKER_CONFIG: '/nowhere', TAG: '2' } }))[0], 'a:2@2')
    })

    it('are the pulled ones in a directory without the project', async () => {
      await skep('compose -p app pull')
      await skep('compose -p app run app migrate')
      assert.equal(ran[0], 'a:1@2')
    })
  })
})
