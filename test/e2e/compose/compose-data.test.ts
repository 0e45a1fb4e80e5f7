import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'
import type { LabHost, Outcome } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import type { Lab } from '../../lab/lab.js'
import { startLab } from '../../lab/swarm.js'

const server = 'image: busybox, command: sleep 1000, stop_signal: SIGKILL'

describe('skep compose and the data of a project', function () {
  this.timeout(120_000)
  let lab: Lab
  let host: LabHost
  /** Each test has a project of its own, named after its directory. */
  let project: string
  let projects = 0

  before(async () => {
    lab = await startLab(1)
    host = lab.host(1)
  })
  after(() => lab?.close())
  beforeEach(() => {
    project = `p${++projects}`
    mkdirSync(join(host.folder, project))
  })

  const write = (text: string): void => writeFileSync(join(host.folder, project, 'compose.yml'), text)
  const tryCompose = (line: string, env: NodeJS.ProcessEnv = {}): Promise<Outcome> =>
    host.run(
      'env',
      ['-C', join(host.folder, project), process.execPath, join(programsFolder, 'skep'), 'compose', ...line.split(' ')],
      { env: { DOCKER_HOST: `unix://${host.socketPath}`, ...env } },
    )
  const compose = async (line: string, env: NodeJS.ProcessEnv = {}): Promise<string> => {
    const { code, stdout, stderr } = await tryCompose(line, env)
    assert.equal(code, 0, `${line}\n${stderr}`)
    return stdout
  }
  const exists = async (path: string): Promise<boolean> => (await host.api('GET', path)).status === 200
  const inspect = async (service: string): Promise<ContainerInspectResponse> =>
    JSON.parse((await host.api('GET', `/containers/${project}-${service}-1/json`)).body) as ContainerInspectResponse
  const statusOf = async (service: string): Promise<string | undefined> => (await inspect(service)).State?.Status
  const volumesOf = async (service: string): Promise<string[]> =>
    ((await inspect(service)).Mounts ?? []).map(({ Name: name, Destination: target }) => `${name}:${target}`).sort()

  it('keeps volumes and networks that are external now, whoever made them', async () => {
    const anonymous = await host.docker('volume', 'create')
    const file = (more: string): string => `
services: {db: {image: busybox, volumes: [data:/data, old:/old], networks: [edge]}}
volumes: {data: {name: kept${more}}, old: {external: true, name: ${anonymous}}}
networks: {edge: {name: kept${more}}}`
    write(file(''))
    await compose('create')
    write(file(', external: true'))
    await compose('down -v')
    const paths = ['/volumes/kept', `/volumes/${anonymous}`, '/networks/kept']
    assert.deepEqual(await Promise.all(paths.map(exists)), [true, true, true])
  })

  it('removes only the current one of the volumes that a key has named, with the file and without', async () => {
    write('services: {db: {image: busybox, volumes: [data:/data]}}\nvolumes: {data: {name: "db-$STAGE"}}')
    await compose('create', { STAGE: 'real' })
    for (const down of ['down -v', `-p ${project} down -v`]) {
      await compose('create', { STAGE: 'trial' })
      await compose(down, { STAGE: 'trial' })
      assert.deepEqual([await exists('/volumes/db-real'), await exists('/volumes/db-trial')], [true, false], down)
    }
  })

  it("keeps inactive services, an orphan's anonymous volume, and containers that only have an image's labels", async () => {
    const services = 'app: {image: busybox}, tool: {image: busybox, profiles: [extra]}'
    write(`services: {${services}, old: {image: busybox, volumes: [/data]}}`)
    await compose('--profile extra create')
    const [volume] = (await inspect('old')).Mounts ?? []
    const labels = ['-l', `com.docker.compose.project=${project}`, '-l', 'com.docker.compose.service=app']
    await host.docker('create', '--name', 'by-hand', ...labels, 'busybox')
    write(`services: {${services}}`)
    await compose('create', { COMPOSE_REMOVE_ORPHANS: 'true' })
    assert.equal(await statusOf('old'), 'created')
    await compose('down -v --remove-orphans')
    assert.deepEqual(await Promise.all(['app', 'old', 'tool'].map(statusOf)), [undefined, undefined, 'created'])
    assert.deepEqual([await exists(`/volumes/${volume?.Name}`), await exists('/containers/by-hand/json')], [true, true])
  })

  it('does not replace the volume or network of another project', async () => {
    write(`
services: {db: {image: busybox, volumes: [data:/data]}}
volumes: {data: {name: shared, labels: {owner: "$OWNER"}}}
networks: {default: {name: shared, labels: {owner: "$OWNER"}}}`)
    await compose('-p first create', { OWNER: 'first' })
    await compose('-p first rm -f', { OWNER: 'first' })
    await compose('create -y', { OWNER: 'second' })
    for (const path of ['/volumes/shared', '/networks/shared'])
      assert.match((await host.api('GET', path)).body, /"owner":"first"/)
  })

  it('removes with a named service only its own volumes and image', async () => {
    await host.docker('tag', 'busybox', 'of-db')
    await host.docker('tag', 'busybox', 'of-web')
    write(`
services:
  db: {image: of-db, volumes: [data:/data, shared:/shared]}
  web: {image: of-web, depends_on: [db], volumes: [cache:/cache, shared:/shared]}
volumes: {data: {}, shared: {}, cache: {}}`)
    const volumesLeft = (): Promise<boolean[]> =>
      Promise.all(['data', 'shared', 'cache'].map((key) => exists(`/volumes/${project}_${key}`)))
    await compose('create')
    await compose('rm -f db')
    await compose('down -v --rmi all web')
    assert.deepEqual(await volumesLeft(), [true, true, false])
    assert.deepEqual([await exists('/images/of-db/json'), await exists('/images/of-web/json')], [true, false])
    write('services: {web: {image: busybox, volumes: [cache:/cache]}}\nvolumes: {cache: {}}')
    await compose('create')
    await compose(`-p ${project} down -v web`)
    assert.deepEqual(await volumesLeft(), [true, true, false])
  })

  it('keeps a volume that the project did not create, and says so', async () => {
    await host.docker('volume', 'create', 'restored')
    write('services: {db: {image: busybox, volumes: [data:/data]}}\nvolumes: {data: {name: restored}}')
    assert.match((await tryCompose('down -v')).stderr, /Volume restored is kept/)
    assert.ok(await exists('/volumes/restored'))
  })

  it('finishes a replacement that failed half-way, with the name and the anonymous volume', async () => {
    const file = (more: string): string => `services: {db: {${server}, profiles: [extra], volumes: [/data]${more}}}`
    write(file(''))
    await compose('up -d db')
    const volumes = await volumesOf('db')
    write(file(', pre_stop: [{command: "false"}]'))
    assert.equal((await tryCompose('up -d db')).code, 1)
    // A service that is named is killed, also if its profile is not active.
    assert.match((await tryCompose('kill db')).stderr, /Killed/)
    await compose('up -d db')
    assert.deepEqual([await statusOf('db'), await volumesOf('db')], ['running', volumes])
  })

  it('runs post_start in run, and ends with the code of the command if a hook fails', async () => {
    write(`
services:
  app:
    image: busybox
    command: [sh, -c, 'until [ -e /ready ]; do sleep 0.1; done; exit 3']
    post_start: [{command: touch /ready}, {command: "false"}]`)
    const { code, stderr } = await tryCompose('run --rm -T app')
    assert.match(stderr, /post_start of service app did not finish/)
    assert.equal(code, 3)
  })

  it('takes no service that run --no-deps leaves out for an orphan', async () => {
    write(`services: {db: {${server}}, app: {image: busybox, depends_on: [db]}}`)
    await compose('up -d db')
    await compose('run --rm -T --no-deps --remove-orphans app true')
    assert.equal(await statusOf('db'), 'running')
  })

  it('gives a new container the mounts of the file, and of the old ones only anonymous volumes that it still has', async () => {
    const file = (db: string): string => `
services: {db: {image: busybox, ${db}}, app: {image: busybox, volumes_from: [db]}}
volumes: {real: {}, trial: {}}`
    write(file('volumes: [real:/data, real:/old, /dropped, /kept, /scratch]'))
    await compose('create')
    const kept = (await volumesOf('db')).filter((mount) => mount.endsWith(':/kept'))
    write(file('volumes: [trial:/data, /kept], tmpfs: [/scratch]'))
    await compose('create')
    const expected = [...kept, `${project}_trial:/data`]
    assert.deepEqual([await volumesOf('db'), await volumesOf('app')], [expected, expected])
  })

  it('reads run -v like the volumes of the file, and gives the container no name of the service', async () => {
    write('services: {db: {image: busybox, volumes: [data:/data]}}\nvolumes: {data: {}}')
    await compose('run -T --name once -v ./out:/data -v data:/from:ro db touch /data/copy')
    assert.ok(existsSync(join(host.folder, project, 'out/copy')))
    const { body } = await host.api('GET', '/containers/once/json')
    assert.ok(body.includes(`"Name":"${project}_data"`), body)
    assert.ok(!body.includes(`${project}-db-1`), body)
  })

  it('gives a service its secret after an up that failed on the variable', async () => {
    write(`services: {app: {${server}, secrets: [word]}}\nsecrets: {word: {environment: WORD}}`)
    assert.match((await tryCompose('up -d')).stderr, /environment variable "WORD" of secret word is not set/)
    assert.equal(await statusOf('app'), 'created')
    await compose('up -d', { WORD: 'sesame' })
    assert.equal(await compose('exec -T app cat /run/secrets/word'), 'sesame')
  })

  it('keeps the conditions of depends_on in start, with the file and without', async () => {
    write(`
services:
  migrate: {image: busybox, command: "false"}
  app: {${server}, depends_on: {migrate: {condition: service_completed_successfully}}}`)
    await compose('create')
    for (const start of ['start', `-p ${project} start app`]) {
      const { code, stderr } = await tryCompose(start)
      assert.match(stderr, /service "migrate" didn't complete successfully: exit 1/)
      assert.deepEqual([code, await statusOf('app')], [1, 'created'])
    }
  })

  it('moves a stopped container to a network that was renamed', async () => {
    write(`services: {db: {${server}}}\nnetworks: {default: {name: "net-$STAGE"}}`)
    await compose('create', { STAGE: 'old' })
    await compose('up -d', { STAGE: 'new' })
    assert.deepEqual(Object.keys((await inspect('db')).NetworkSettings?.Networks ?? {}), ['net-new'])
    assert.equal(await exists('/networks/net-old'), false)
  })
})
