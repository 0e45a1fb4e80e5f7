import { strict as assert } from 'node:assert'
import type { ChildProcess } from 'node:child_process'
import { createPublicKey } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { BuildKitClient } from '../../support/builds/buildkit-client.js'
import { eventually } from '../../support/eventually.js'
import { registryProgram } from '../../support/registries/registry-process.js'
import { signatureFile } from '../../support/images/signed-image.js'
import { nodes, printLogs, startSwarm } from '../../lab/swarm.js'

const port = 5000
/** `ann` with the password `secret`. */
const htpasswd = 'ann:$2y$04$JYnCbDj8HawnR4mvW7f5AOtu2prTlyvh9opnGysSLSd3a4MCRrl.G\n'

describe('a registry that wants credentials, by skep’s command line', function () {
  this.timeout(90_000)
  let lab: Lab
  let host: LabHost
  let registry: ChildProcess
  let policies: string
  const image = (name: string): string => `127.0.0.1:${port}/${name}`

  before(async () => {
    policies = mkdtempSync(join(tmpdir(), 'skep-policy-'))
    const policy = join(policies, 'policy.json')
    const publicKey = createPublicKey(readFileSync(signatureFile('owner.key'))).export({ type: 'spki', format: 'pem' })
    const rule = { type: 'sigstoreSigned', keyData: Buffer.from(publicKey).toString('base64') }
    const docker = { [image('signed')]: [rule] }
    writeFileSync(policy, JSON.stringify({ default: [{ type: 'insecureAcceptAnything' }], transports: { docker } }))
    lab = await startSwarm({ hosts: 1, managers: 1, flags: ['--signature-policy', policy] })
    host = lab.host(1)
    assert.equal((await nodes(host)).length, 1)
    const folder = join(host.folder, 'registry')
    mkdirSync(folder)
    writeFileSync(join(folder, 'htpasswd'), htpasswd)
    const config = {
      version: '0.1',
      log: { level: 'error', accesslog: { disabled: true } },
      auth: { htpasswd: { realm: 'test', path: join(folder, 'htpasswd') } },
      storage: { filesystem: { rootdirectory: join(folder, 'data') } },
      http: { addr: `127.0.0.1:${port}`, secret: 'of a test' },
    }
    writeFileSync(join(folder, 'config.yml'), JSON.stringify(config))
    registry = host.spawn(registryProgram ?? 'docker-registry', ['serve', join(folder, 'config.yml')], {
      stdio: 'ignore',
      cwd: folder,
    })
    await eventually('the registry answers', () =>
      host.http(`http://127.0.0.1:${port}/v2/`).then(
        ({ status }) => status === 401,
        () => false,
      ),
    )
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(async () => {
    registry?.kill('SIGKILL')
    await lab?.close()
    rmSync(policies, { recursive: true })
  })

  it('is logged in to, pushed to, pulled from, and logged out of', async () => {
    await host.skep('tag', 'busybox', image('private:1'))
    assert.match((await host.trySkep('push', image('private:1'))).stderr, /no basic auth credentials/)
    const logIn = (password: string) =>
      host.run('sh', [
        '-c',
        `echo ${password} | node "$0" -H "$1" login -u ann --password-stdin 127.0.0.1:${port}`,
        join(programs(), 'skep'),
        `unix://${host.socketPath}`,
      ])
    assert.match((await logIn('wrong')).stderr, /401 Unauthorized/)
    assert.match((await logIn('secret')).stdout, /Login Succeeded/)
    assert.match(await host.skep('push', image('private:1')), /1: digest: sha256:[0-9a-f]{64} size: \d+/)
    assert.equal(await host.skep('push', '-q', image('private:1')), image('private:1'))
    assert.match(await host.skep('search', '--format', '{{.Name}}', image('priv')), /private/)
    await host.skep('rmi', image('private:1'))
    assert.match(await host.skep('pull', image('private:1')), /Status: Downloaded newer image/)
    assert.equal(
      await host.skep('run', '--rm', '--network', 'none', '--pull', 'always', '-q', image('private:1'), 'echo', 'ran'),
      'ran',
    )
  })

  it('accepts pushes of builds with the credentials of their user', async () => {
    const dockerfile = 'FROM busybox\nRUN echo built > /built\n'
    const digestOf = async (tag: string): Promise<string | undefined> => {
      const headers = [
        '-H',
        'Accept: application/vnd.docker.distribution.manifest.v2+json, application/vnd.oci.image.manifest.v1+json',
      ]
      const { stdout } = await host.run('curl', [
        '-sI',
        '-u',
        'ann:secret',
        ...headers,
        `http://127.0.0.1:${port}/v2/built/manifests/${tag}`,
      ])
      return /docker-content-digest: (\S+)/i.exec(stdout)?.[1]
    }
    const files = { folders: { dockerfile: { Dockerfile: dockerfile }, context: {} } }
    const push = { type: 'moby', attrs: { name: `${image('built:1')},${image('built:2')}`, push: 'true' } }
    const attributes = { 'force-network-mode': 'none' }
    {
      await using stranger = await BuildKitClient.connect(host.socketPath, files)
      assert.match((await stranger.build(attributes, push)).error?.message ?? '', /no basic auth credentials/)
    }
    await using buildx = await BuildKitClient.connect(host.socketPath, {
      ...files,
      credentials: { [`127.0.0.1:${port}`]: 'ann:secret' },
    })
    const { error, answer } = await buildx.build(attributes, push)
    assert.equal(error, undefined)
    const digest = answer['containerimage.digest']
    assert.deepEqual([await digestOf('1'), await digestOf('2')], [digest, digest])
    assert.equal(
      (JSON.parse(Buffer.from(answer['containerimage.descriptor'] ?? '', 'base64').toString()) as { digest?: string })
        .digest,
      digest,
    )
    assert.equal(
      answer['containerimage.config.digest'],
      await host.skep('image', 'inspect', '--format', '{{.Id}}', image('built:1')),
    )

    const folder = join(host.folder, 'to-push')
    mkdirSync(folder)
    writeFileSync(join(folder, 'Dockerfile'), dockerfile)
    const metadata = join(host.folder, 'metadata.json')
    await host.skep('build', '--network', 'none', '--push', '--metadata-file', metadata, '-t', image('built:3'), folder)
    assert.deepEqual(JSON.parse(readFileSync(metadata, 'utf8')), {
      'containerimage.config.digest': answer['containerimage.config.digest'],
      'containerimage.digest': digest,
      'image.name': image('built:3'),
    })
    assert.equal(await digestOf('3'), digest)
    for (const tag of [1, 2, 3]) await host.skep('rmi', image(`built:${tag}`))

    // The steps of an image in a registry are used from there, because the local build cache was removed.
    const cached = async (imports: readonly object[]) => {
      await host.skep('image', 'prune', '-f')
      const {
        error: failed,
        steps,
        log,
      } = await buildx.build({ ...attributes, 'cache-imports': JSON.stringify(imports) })
      assert.equal(failed, undefined)
      return { log, cached: [...steps].find(([name]) => name.includes('RUN'))?.[1].cached }
    }
    const registryCache = (ref: string) => ({ Type: 'registry', Attrs: { ref: image(ref) } })
    assert.equal((await cached([registryCache('built:1')])).cached, true)
    const missed = await cached([registryCache('built:none')])
    assert.equal(missed.cached, false)
    assert.match(missed.log, /importing cache from \S+built:none failed/)
  })

  it('keeps caches of builds, with the steps of all stages', async () => {
    const blobs = new Map<string, Buffer>()
    await using buildx = await BuildKitClient.connect(host.socketPath, {
      folders: {
        dockerfile: {
          Dockerfile: [
            'FROM busybox AS first',
            'RUN cat /proc/sys/kernel/random/uuid > /made',
            'FROM busybox',
            'COPY --from=first /made /copied',
            'RUN cat /proc/sys/kernel/random/uuid >> /copied',
          ].join('\n'),
        },
        context: {},
      },
      credentials: { [`127.0.0.1:${port}`]: 'ann:secret' },
      blobs,
    })
    const build = async (imports: readonly object[], caches: { type: string; attrs: Record<string, string> }[]) => {
      await host.skep('image', 'prune', '-f')
      await host.skep('builder', 'prune', '-af')
      const attributes = { 'force-network-mode': 'none', 'cache-imports': JSON.stringify(imports) }
      const { error, answer, steps } = await buildx.build(attributes, { type: 'moby', attrs: {} }, {}, caches)
      assert.equal(error, undefined)
      const id = answer['containerimage.digest'] ?? ''
      return {
        manifest: answer['cache.manifest'] ?? '',
        made: await host.skep('run', '--rm', '--network', 'none', id, 'cat', '/copied'),
        cached: [...steps].filter(([name]) => /RUN|COPY/.test(name)).map(([, step]) => step.cached),
      }
    }
    const registryCache = { ref: image('cache:1') }
    const first = await build(
      [],
      [
        { type: 'registry', attrs: { ...registryCache, mode: 'max' } },
        { type: 'local', attrs: { dest: '/cache', mode: 'max' } },
      ],
    )
    assert.deepEqual(first.cached, [false, false, false])
    const { digest } = JSON.parse(first.manifest) as { digest: string }
    const local = { Type: 'local', Attrs: { src: '/cache', digest } }
    for (const cache of [{ Type: 'registry', Attrs: registryCache }, local]) {
      const again = await build([cache], [{ type: 'inline', attrs: {} }])
      assert.deepEqual([again.cached, again.made], [[true, true, true], first.made])
    }
    // A damaged cache is as good as none.
    for (const [key, data] of blobs) if (data.length < 1_000_000) blobs.set(key, Buffer.alloc(data.length))
    assert.deepEqual((await build([local], [])).cached, [false, false, false])
  })

  it('provides services with signed images only, by the digest that was signed', async () => {
    const name = image('signed/app:1')
    await host.skep('tag', 'busybox', name)
    await host.skep('push', '-q', name)
    await host.skep('rmi', name)
    const create = (service: string) =>
      host.skep(
        ...['service', 'create', '-d', '--with-registry-auth', '--restart-condition', 'none', '--name', service],
        ...[name, 'sleep', '1000'],
      )
    await create('unsigned')
    await eventually('the task is refused', async () =>
      /app:1@sha256:\S+ was refused: the signature policy asks for a signature, and it has none/.test(
        await host.skep('service', 'ps', '--no-trunc', 'unsigned'),
      ),
    )
    await host.skep('service', 'rm', 'unsigned')
    const [digest = ''] =
      /sha256:\S+/.exec(await host.skep('image', 'sign', '--key', signatureFile('owner.key'), name)) ?? []
    await create('signed')
    await eventually(
      'the service runs',
      async () => (await host.skep('service', 'ls', '--format', '{{.Name}} {{.Replicas}}')) === 'signed 1/1',
    )
    assert.match(await host.skep('service', 'inspect', 'signed'), new RegExp(`signed/app:1@${digest}`))
    await host.skep('service', 'rm', 'signed')
  })

  it('provides the image of a service with its stored credentials, which are never shown', async () => {
    const credentials = readFileSync(join(host.folder, 'docker-config/config.json'), 'utf8')
    assert.match(credentials, /"auth": "/)
    // The image must come from the registry, so it must be one that no node has under any name.
    await host.skep('create', '--name', 'original', 'busybox', 'true')
    await host.skep('commit', '--change', 'LABEL private=1', 'original', image('private:1'))
    await host.skep('rm', 'original')
    await host.skep('push', '-q', image('private:1'))
    await host.skep('rmi', image('private:1'), 'busybox')
    const rest = ['--restart-condition', 'none', image('private:1'), 'sleep', '1000']
    await host.skep('service', 'create', '-d', '--name', 'without', ...rest)
    await eventually('the task without credentials is refused', async () =>
      /no basic auth credentials/.test(await host.skep('service', 'ps', '--no-trunc', 'without')),
    )
    await host.skep('service', 'rm', 'without')
    await host.skep('service', 'create', '-d', '--with-registry-auth', '--name', 'with', ...rest)
    const runs = () =>
      eventually(
        'the service runs',
        async () => (await host.skep('service', 'ls', '--format', '{{.Name}} {{.Replicas}}')) === 'with 1/1',
      )
    await runs()
    const shown = JSON.stringify([
      await host.skep('service', 'inspect', 'with'),
      (await host.api('GET', '/tasks')).body,
    ])
    assert.match(shown, /private:1@sha256:/)
    assert.doesNotMatch(shown, /registryAuth|RegistryAuth|PullOptions/i)
    assert.equal(
      (await host.run('grep', ['-rlE', 'YW5uOnNlY3JldA|InBhc3N3b3JkIjoic2VjcmV0', host.dataRoot])).stdout,
      '',
      'credentials lie on disk in the clear',
    )
    // A service keeps its credentials if an update does not name any.
    await host.skep('service', 'update', '-d', '--env-add', 'A=1', 'with')
    await host.skep('logout', `127.0.0.1:${port}`)
    await eventually('the new task runs', async () => {
      const lines = (await host.skep('service', 'ps', '--format', '{{.CurrentState}}', 'with')).split('\n')
      return lines.length === 2 && (lines[0] ?? '').startsWith('Running')
    })
    await host.skep('service', 'rm', 'with')
  })

  const programs = (): string => process.env['SKEP_DIST'] ?? join(import.meta.dirname, '../../../dist')
})
