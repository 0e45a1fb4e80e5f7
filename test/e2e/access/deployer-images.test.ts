import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { tarOf } from '#base/tar/writer.js'
import { splitWords } from '#base/words.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { BuildKitClient } from '../../support/builds/buildkit-client.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { eventually } from '../../support/eventually.js'
import { startLabRegistry, type LabRegistry } from '../../support/registries/lab-registry.js'
import { addLabUser, type LabUser } from '../../support/hosts/lab-users.js'
import { fromCondaForge, skipWithout } from '../../support/skip.js'
import { askAs, relayAs } from '../../support/api/user-requests.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'

const buildx = join(import.meta.dirname, '../../../.cache/buildx/bin/docker-buildx')

/** Serves on the loopback address of a lab's host. Paths below /moved redirect to its other name. */
const fileServer = `require('http').createServer(({ url }, response) => {
  if (url.startsWith('/moved')) response.writeHead(302, { location: 'http://localhost:8000' + url.slice(6) })
  response.end('served')
}).listen(8000, '127.0.0.1')`

describe('the images and builds of deployers', function () {
  this.timeout(300_000)
  let lab: Lab
  let host: LabHost
  let registry: LabRegistry
  /** Only this user has a login for the registry. */
  let shop: LabUser
  let blog: LabUser
  let privateImage: string
  let context: string

  const configOf = ({ name }: LabUser): string => join(lab.folder, `config-${name}`)
  const run = (user: LabUser, command: string): Promise<string> => {
    const [program = '', ...args] = splitWords(command)
    const env = { ...user.env(host), DOCKER_CONFIG: configOf(user), SKEP_CONFIG: configOf(user) }
    return program === 'skep' ? host.runSkepOk(args, { env }) : host.runOk(program, args, { env })
  }
  /** Returns the whole answer of `POST /build`, which gets no login. */
  const build = async (user: LabUser, dockerfile: string, query = ''): Promise<string> => {
    const body = Buffer.from(tarOf({ name: 'Dockerfile', content: dockerfile })).toString()
    return (await askAs(user, host, `POST /build?${query}`, { body })).text
  }

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1, flags: ['--insecure-registry', '0.0.0.0/0'] })
    host = lab.host(1)
    context = join(lab.folder, 'context')
    mkdirSync(context)
    registry = await startLabRegistry(host, join(lab.folder, 'registry'), { needsLogin: true })
    privateImage = `${registry.address}/private:1`
    shop = await addLabUser(host, 'shop', 'deployer', ['shop'])
    blog = await addLabUser(host, 'blog', 'deployer', ['blog'])
    for (const { name } of [shop, blog])
      await host.skep('stack', 'grant', name, '--build', `${registry.address}/${name}/*`)
    mkdirSync(configOf(shop))
    const config = {
      auths: { [registry.address]: { auth: btoa('ann:secret') } },
      cliPluginsExtraDirs: [dirname(buildx)],
    }
    writeFileSync(join(configOf(shop), 'config.json'), JSON.stringify(config))
    const archive = join(lab.folder, 'private.tar')
    writeFileSync(archive, await busyboxArchive([{ name: privateImage, command: ['true'] }]))
    await host.docker('load', '-i', archive)
    // Only a node that has pulled an image has the registry's manifest for other nodes.
    for (const verb of ['push', 'rmi', 'pull']) await host.docker('--config', configOf(shop), verb, privateImage)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 10)
  })
  after(() => {
    registry?.stop()
    return lab?.close()
  })

  it('builds and pushes with docker buildx, with the login and secrets of its session', async function () {
    if (!existsSync(buildx)) skipWithout(this, 'docker buildx', fromCondaForge)
    const lines = [`FROM ${privateImage}`, 'COPY word /', 'RUN --mount=type=secret,id=s cmp /word /run/secrets/s']
    writeFileSync(join(context, 'Dockerfile'), lines.join('\n'))
    writeFileSync(join(context, 'word'), 'sesame')
    const metadata = join(lab.folder, 'metadata.json')
    const flags = `--secret id=s,src=${context}/word --metadata-file ${metadata} ${context}`
    await run(shop, `docker buildx build --push -t ${registry.address}/shop/web ${flags}`)
    assert.match(readFileSync(metadata, 'utf8'), /containerimage.digest/)
    await assert.rejects(
      run(shop, `docker buildx build -t ${registry.address}/blog/web ${flags}`),
      /needs the grant --build/,
    )
  })

  it("builds on a host's private image only with a login", async () => {
    writeFileSync(join(context, 'Dockerfile'), `FROM ${privateImage}`)
    await run(shop, `skep build ${context}`)
    const refusal = /no basic auth credentials/
    assert.match(await build(blog, `FROM ${privateImage}`), refusal)
    assert.match(await build(blog, `FROM ${privateImage}`, 'call=lint'), refusal)
    assert.match(await build(blog, `FROM scratch\nCOPY --from=${privateImage} / /`), refusal)
    assert.match(await build(blog, `FROM scratch\nENV A=1\nRUN --mount=from=${privateImage},target=/m true`), refusal)
  })

  it('builds, tags, pushes and removes its own images, and no name of another stack', async () => {
    const [web, foreign] = [`${registry.address}/shop/app`, `${registry.address}/blog/kept`]
    const list = async (): Promise<string[]> =>
      (await host.docker('images', '--format', '{{.Repository}}:{{.Tag}}'))
        .split('\n')
        .filter((name) => /\/(app|kept):/.test(name))
        .sort()
    writeFileSync(join(context, 'Dockerfile'), 'FROM scratch\nCOPY Dockerfile /tagged')
    const id = await run(shop, `skep build -q -t ${web} ${context}`)
    await run(shop, `docker tag ${web} ${web}:1`)
    await run(shop, `docker tag ${id} ${web}:2`)
    await run(shop, `docker push ${web}:1`)
    await host.docker('tag', web, foreign)
    await assert.rejects(run(shop, `docker tag ${web} ${foreign}`), /may not tag an image as .*--build/)
    for (const command of [`tag ${foreign} ${web}:3`, `tag busybox ${web}:3`, `rmi ${foreign}`, `rmi ${privateImage}`])
      await assert.rejects(run(shop, `docker ${command}`), /No such image/)
    await assert.rejects(run(shop, `docker rmi ${id}`), /must be forced/)
    assert.match(await run(shop, `docker rmi ${web}:2`), /^Untagged: \S+:2$/)
    await run(shop, `docker rmi -f ${id}`)
    assert.deepEqual(await list(), [`${foreign}:latest`])
    await assert.rejects(run(shop, `skep rmi ${id}`), /No such image/)
    await host.skep('stack', 'grant', 'shop', '--image', foreign)
    await assert.rejects(run(shop, `docker rmi -f ${foreign}`), /may not remove/)
    assert.match(await run(blog, `skep rmi ${foreign}`), /Deleted: /)
  })

  it('replaces no loaded image by a pull', async () => {
    const loaded = `${registry.address}/loaded`
    await host.docker('tag', 'busybox', loaded)
    await host.skep('stack', 'grant', 'blog', '--image', loaded)
    assert.match(await build(blog, `FROM ${loaded}`), /Successfully built/)
    assert.match(await build(blog, `FROM ${loaded}`, 'pull=1'), /only admins may replace/)
  })

  it('downloads only from granted hosts, also after a redirect', async () => {
    const server = host.spawn(process.execPath, ['-e', fileServer], { stdio: 'ignore' })
    using _server = { [Symbol.dispose]: () => void server.kill() }
    const url = 'http://127.0.0.1:8000'
    await eventually('the server answers', () => host.http(url))
    const add = (address: string): Promise<string> => build(blog, `FROM scratch\nADD ${address} /a`)
    const refusal = /skep stack grant blog --allow Download=127.0.0.1:8000/
    for (const address of [`${url}/a`, `${url}/a.git`, 'git://127.0.0.1:8000/a']) {
      assert.match(await add(address), refusal)
      assert.match(await build(blog, '', `remote=${address}`), refusal)
    }
    assert.match(await build(blog, 'FROM scratch\nCOPY --from=c / /', `namedcontexts={"c":"${url}/a.git"}`), refusal)
    await host.skep('stack', 'grant', 'blog', '--allow', 'Download=127.0.0.1:8000')
    assert.match(await add(`${url}/a`), /Successfully built/)
    assert.match(await add(`${url}/moved/a`), /--allow Download=localhost:8000/)
    assert.match(await add(`${url}/moved/a.git`), /returned error: 302/)
    assert.match(await add('git://localhost:8000%2f@127.0.0.1:8000/a'), /an address of this form/)
  })

  it("gets no other user's context by its key", async () => {
    for (const user of [shop, blog]) {
      const answer = await build(user, `FROM scratch\nENV OF=${user.name}`, `contextkey=${'a'.repeat(64)}`)
      assert.match(answer, new RegExp(`OF=${user.name}`))
    }
  })

  it("gets no other user's session by its id", async () => {
    const connect = async (user: LabUser): Promise<BuildKitClient> => {
      const path = join(lab.folder, `${user.name}.sock`)
      const relay = await relayAs(user, host, path)
      const files = { Dockerfile: 'FROM scratch\nCOPY . /' }
      return BuildKitClient.connect(path, { folders: { dockerfile: files, context: files } }).finally(() =>
        relay.close(),
      )
    }
    await using owner = await connect(shop)
    await using other = await connect(blog)
    const named = (id: string) => ({ 'local-sessionid:context': id })
    const answers = [owner.sessionId, `shop:${owner.sessionId}`].flatMap((id) => [
      other.build(named(id)).then(({ error }) => String(error)),
      build(blog, '', `remote=client-session&session=${id}`),
    ])
    for (const answer of await Promise.all(answers)) assert.match(answer, /no active session/)
    assert.deepEqual(owner.asked, [])
    assert.ifError((await owner.build(named(owner.sessionId))).error)
  })

  it("runs a node's private image only with a login, and then also while the registry is down", async () => {
    const create = (user: LabUser, name: string, rest: string): Promise<string> =>
      run(
        user,
        `docker service create -d --name ${user.name}_${name} -l com.docker.stack.namespace=${user.name} --stop-signal KILL --constraint node.role==manager ${rest} sleep 1000`,
      )
    const waitForTask = (service: string, pattern: RegExp): Promise<unknown> =>
      eventually(`a task of ${service} matches ${pattern}`, async () =>
        pattern.test(
          await host.docker(
            'service',
            'ps',
            '--no-trunc',
            '--format',
            '{{.Name}} {{.Node}} {{.CurrentState}} {{.Error}}',
            service,
          ),
        ),
      )
    await create(shop, 'digest', `--with-registry-auth ${privateImage}`)
    await create(shop, 'tag', `--with-registry-auth --no-resolve-image ${privateImage}`)
    for (const name of ['shop_digest', 'shop_tag']) await waitForTask(name, /Running/)
    const byDigest = await host.docker(
      'service',
      'inspect',
      '-f',
      '{{.Spec.TaskTemplate.ContainerSpec.Image}}',
      'shop_digest',
    )
    const own = `${registry.address}/blog/web`
    await host.docker('tag', 'busybox', own)
    const uses = { tag: privateImage, digest: byDigest, mount: `--mount type=image,src=${privateImage},dst=/m ${own}` }
    for (const [name, rest] of Object.entries(uses)) {
      await create(blog, name, `--no-resolve-image --restart-condition none ${rest}`)
      await waitForTask(`blog_${name}`, /Rejected.*no basic auth credentials.*skep stack grant blog --image/)
    }

    registry.stop()
    await run(shop, 'docker service scale -d shop_tag=2')
    await waitForTask('shop_tag', /shop_tag.2 h1 Running/)
    await run(
      shop,
      'docker service update -d --constraint-rm node.role==manager --constraint-add node.role==worker shop_digest',
    )
    await waitForTask('shop_digest', /h2 Running/)
  })
})
