import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { digestOf } from '#sys/digest.js'
import { parseReference } from '#model/images/image-reference.js'
import { Scope } from '#base/scope.js'
import { buildkit } from '#buildkit/gen/buildkit.js'
import type { BuildMessage } from '#model/engine-api/build.js'
import type { CreateRequest } from '#model/engine-api/create.js'
import { startBuildDaemon } from '../support/builds/build-daemon.js'
import { BuildKitClient } from '../support/builds/buildkit-client.js'
import type { FakeDaemon } from '../support/api/fake-backends.js'
import type { RegistryHost } from '../support/registries/registry-host.js'
import { RegistryProcess } from '../support/registries/registry-process.js'
import { tarOf } from '#base/tar/writer.js'

const dockerfile = 'FROM scratch\nARG WORD\nCOPY file /file\nLABEL word=$WORD\n'

type Json = Record<string, unknown> & {
  manifests?: { digest: string }[]
  layers?: { digest: string }[]
  subject?: { digest: { sha256: string } }[]
}

/** Acts as a container of a scanner, which lists the content of the image's only file. */
const scannerEngine = {
  request: {} as CreateRequest,
  usersOf: () => [],
  find: () => ({ record: { hostConfig: {} } }),
  context: { builds: { join: () => ({ findShortage: () => undefined, [Symbol.dispose]: () => undefined }) } },
  create(_name: undefined, request: CreateRequest) {
    this.request = request
    return Promise.resolve({ Id: 'scanner' })
  },
  attach: () => Promise.resolve({ output: Readable.from([]), close: () => undefined }),
  start() {
    const { Env = [], HostConfig } = this.request
    const folderOf = (name: string): string => {
      const target = Env?.find((one) => one.startsWith(`${name}=`))?.slice(name.length + 1) ?? ''
      return HostConfig?.Mounts?.find(({ Target }) => Target === target.replace(/\/$/, ''))?.Source ?? ''
    }
    const found = readFileSync(join(folderOf('BUILDKIT_SCAN_SOURCE'), 'file'), 'utf8')
    const statement = { predicateType: 'https://spdx.dev/Document', predicate: { found } }
    writeFileSync(join(folderOf('BUILDKIT_SCAN_DESTINATION'), 'sbom.spdx.json'), JSON.stringify(statement))
    return Promise.resolve()
  },
  wait: () => Promise.resolve({ exitCode: 0 }),
  remove: () => Promise.resolve(),
}

describe('the results of builds', function () {
  this.timeout(30_000)
  const scope = new Scope()
  const never = new AbortController().signal
  let host: RegistryHost
  let registry: RegistryProcess
  let daemon: FakeDaemon

  before(async () => {
    registry = scope.use(await RegistryProcess.start())
    ;({ host, daemon } = await startBuildDaemon(scope, scannerEngine))
  })
  after(() => scope[Symbol.asyncDispose]())

  const get = async (path: string): Promise<Json> => {
    const accept = 'application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json'
    const answer = await fetch(`http://${registry.host}/v2/app/${path}`, { headers: { accept } })
    return (await answer.json()) as Json
  }
  /** The annotations of an image and the statements about it. */
  const attached = async (tag: string): Promise<{ annotations: unknown; statements: Json[] }> => {
    const [own, attestation] = (await get(`manifests/${tag}`)).manifests ?? []
    const { layers = [] } = await get(`manifests/${attestation?.digest}`)
    const statements = await Promise.all(layers.map(({ digest }) => get(`blobs/${digest}`)))
    for (const { subject } of statements) assert.equal(`sha256:${subject?.[0]?.digest.sha256}`, own?.digest)
    return { annotations: (await get(`manifests/${own?.digest}`))['annotations'], statements }
  }
  const types = ['https://spdx.dev/Document', 'https://slsa.dev/provenance/v1']

  it('have the attestations and annotations that buildx asks for', async () => {
    await using buildx = await BuildKitClient.connect(daemon.socketPath, {
      folders: { dockerfile: { Dockerfile: dockerfile }, context: { file: 'x' } },
      credentials: { [registry.host]: ':' },
    })
    const attributes = { 'build-arg:WORD': 'one', 'attest:provenance': 'mode=min,inline-only=true', 'attest:sbom': '' }
    const { error, answer } = await buildx.build(attributes, {
      type: 'moby',
      attrs: { name: `${registry.host}/app:1`, push: 'true', 'annotation.who': 'me' },
    })
    assert.equal(error, undefined)
    const { annotations, statements } = await attached('1')
    assert.deepEqual(annotations, { who: 'me' })
    assert.deepEqual(
      statements.map(({ predicateType }) => predicateType),
      types,
    )
    assert.doesNotMatch(JSON.stringify(statements), /build-arg/)
    // The default provenance stays away from images that are only kept here.
    const kept = await buildx.build({ 'build-arg:WORD': 'one', 'attest:provenance': 'mode=min,inline-only=true' })
    assert.equal(kept.answer['containerimage.digest'], answer['containerimage.config.digest'])
    const wrong = await buildx.build({ 'attest:provenance': 'mode=some' })
    assert.match(wrong.error?.message ?? '', /invalid mode "some"/)
  })

  it('have those that skep build asks for', async () => {
    const name = `${registry.host}/app:2`
    const query = new URLSearchParams({
      t: name,
      buildargs: '{"WORD":"two"}',
      attestations: '{"provenance":{"mode":"max"},"sbom":{}}',
      annotations: '{"manifest":{"who":"you"}}',
    })
    const archive = tarOf({ name: 'Dockerfile', content: dockerfile }, { name: 'file', content: 'x' })
    const { status, text } = await post(daemon.socketPath, `/build?${query.toString()}`, archive)
    assert.equal(status, 200, text)
    assert.match(text, /Successfully tagged/)
    await host.registries.push(parseReference(name), { credentials: {} }, () => undefined, never)
    const { annotations, statements } = await attached('2')
    assert.deepEqual(annotations, { who: 'you' })
    assert.match(JSON.stringify(statements), /"build-arg:WORD":"two"/)
  })

  it('have the list of a scanner image', async () => {
    const query = new URLSearchParams({ t: 'scanner' })
    const archive = tarOf({ name: 'Dockerfile', content: dockerfile }, { name: 'file', content: 'x' })
    assert.equal((await post(daemon.socketPath, `/build?${query.toString()}`, archive)).status, 200)
    const name = `${registry.host}/app:3`
    const scanned = new URLSearchParams({ t: name, attestations: '{"sbom":{"generator":"scanner"}}' })
    const { text } = await post(daemon.socketPath, `/build?${scanned.toString()}`, archive)
    assert.match(text, /Successfully tagged/)
    await host.registries.push(parseReference(name), { credentials: {} }, () => undefined, never)
    const { statements } = await attached('3')
    assert.deepEqual(
      statements.map(({ predicate }) => predicate),
      [{ found: 'x' }],
    )
    assert.deepEqual(readdirSync(join(host.root, 'builds')), [])
  })

  it('have one layer for all steps if they are squashed', async () => {
    const steps = 'FROM scratch\nCOPY file /a\nCOPY file /b\nCOPY file /a\n'
    const archive = tarOf({ name: 'Dockerfile', content: steps }, { name: 'file', content: 'x' })
    const { text } = await post(daemon.socketPath, '/build?squash=1&t=squashed', archive)
    assert.match(text, /Successfully tagged/)
    const { layers, config } = host.store.find('squashed')
    assert.equal(layers.length, 1)
    const [diffId = ''] = config.rootfs.diff_ids
    assert.deepEqual(readdirSync(host.store.snapshots.layer(diffId).folder), ['a', 'b'])
    assert.equal(layers[0]?.digest, diffId)
  })

  it('have a directory for the files of each platform, unless there should be none', async () => {
    await using buildx = await BuildKitClient.connect(daemon.socketPath, {
      folders: {
        dockerfile: { Dockerfile: 'FROM scratch\nARG TARGETARCH\nCOPY $TARGETARCH /bin\n' },
        context: { 'amd64/a': 'one', 'arm64/b': 'two', 'arm64/c/d': 'three' },
      },
      outputs: ['files', 'archive', 'files', 'archive'],
    })
    const attributes = { platform: 'linux/amd64,linux/arm64' }
    const merged = { 'platform-split': 'false' }
    const { error } = await buildx.build(attributes, [
      { type: 'local', attrs: {} },
      { type: 'tar', attrs: {} },
      { type: 'local', attrs: merged },
      { type: 'tar', attrs: merged },
    ])
    assert.equal(error, undefined)
    const list = (output: number): string[] =>
      execFileSync('tar', ['-t'], { input: buildx.archives.get(output), encoding: 'utf8' })
        .trim()
        .split('\n')
    const split = ['linux_amd64', 'linux_amd64/bin', 'linux_amd64/bin/a', 'linux_arm64', 'linux_arm64/bin']
    const files = [...split, 'linux_arm64/bin/b', 'linux_arm64/bin/c', 'linux_arm64/bin/c/d']
    assert.deepEqual([...(buildx.received.get(0)?.keys() ?? [])], files)
    assert.equal(buildx.received.get(0)?.get('linux_arm64/bin/c/d')?.content, 'three')
    const plain = (paths: readonly string[]): string[] => paths.map((path) => path.replace(/\/$/, ''))
    assert.deepEqual(plain(list(1)).sort(), files)
    const together = ['bin', 'bin/a', 'bin/b', 'bin/c', 'bin/c/d']
    assert.deepEqual([...(buildx.received.get(2)?.keys() ?? [])], together)
    assert.equal(buildx.received.get(2)?.get('bin/b')?.content, 'two')
    assert.deepEqual([...new Set(plain(list(3)))].sort(), together)

    // With statements about the files, as buildx asks for them. Its default stays with images.
    const attested = await buildx.build(
      { ...attributes, 'attest:provenance': 'mode=max', 'attest:sbom': 'inline-only=true' },
      [
        { type: 'local', attrs: {} },
        { type: 'tar', attrs: { ...merged, 'attestation-prefix': 'about-' } },
      ],
    )
    assert.equal(attested.error, undefined)
    assert.match(buildx.received.get(0)?.get('linux_amd64/provenance.json')?.content ?? '', /"name":"bin\/a"/)
    const shared = ['about-provenance.linux_amd64.json', 'about-provenance.linux_arm64.json']
    assert.deepEqual(
      list(1).filter((name) => name.endsWith('.json')),
      shared,
    )
    const statement = execFileSync('tar', ['-xO', shared[1] ?? ''], { input: buildx.archives.get(1), encoding: 'utf8' })
    const { predicateType, subject } = JSON.parse(statement) as Record<string, unknown>
    assert.equal(predicateType, 'https://slsa.dev/provenance/v1')
    assert.deepEqual(subject, [
      { name: 'bin/b', digest: { sha256: digestOf(Buffer.from('two')).slice(7) } },
      { name: 'bin/c/d', digest: { sha256: digestOf(Buffer.from('three')).slice(7) } },
    ])
  })

  it('have a history in the words of the builder that the client asked for', async () => {
    const text = [
      'FROM scratch AS base',
      'ONBUILD ENV TRIGGERED=yes',
      'COPY file /base',
      'FROM base',
      'ARG WORD=one',
      'ARG TARGETOS',
      'ENV A=1 B="2 3"',
      'LABEL word=$WORD',
      'COPY --chown=1:2 file /dir/',
      'COPY <<EOF /note',
      'note',
      'EOF',
      'WORKDIR /dir/',
      'WORKDIR sub/',
      'EXPOSE 80/UDP 443',
      'VOLUME /a /b',
      'USER 1:2',
      'SHELL ["/bin/bash", "-c"]',
      'HEALTHCHECK --interval=90s --retries=2 CMD true',
      'STOPSIGNAL SIGINT',
      'ENTRYPOINT ["/x", "y z"]',
      'CMD run',
      'ONBUILD USER root',
      '',
    ].join('\n')
    await using buildx = await BuildKitClient.connect(daemon.socketPath, {
      folders: { dockerfile: { Dockerfile: text }, context: { file: 'x' } },
    })
    const attributes = { 'build-arg:WORD': 'two', 'label:who': 'me' }
    const first = await buildx.build(attributes)
    assert.equal(first.error, undefined)
    const id = first.answer['containerimage.digest'] ?? ''
    const lines = async (image: string): Promise<string[]> =>
      (await host.images.history(image)).map(({ CreatedBy }) => CreatedBy ?? '')
    assert.deepEqual((await lines(id)).reverse(), [
      'COPY file /base # buildkit',
      'ENV TRIGGERED=yes',
      'ARG WORD=two',
      'ARG TARGETOS=linux',
      'ENV A=1 B=2 3',
      'LABEL word=two',
      'COPY --chown=1:2 file /dir/ # buildkit',
      'COPY <<EOF /note # buildkit',
      'WORKDIR /dir/',
      'WORKDIR /dir/sub',
      'EXPOSE [443/tcp 80/udp]',
      'VOLUME [/a /b]',
      'USER 1:2',
      'SHELL [/bin/bash -c]',
      'HEALTHCHECK {Test:[CMD-SHELL true] Interval:1m30s Timeout:0s StartPeriod:0s StartInterval:0s Retries:2}',
      'STOPSIGNAL SIGINT',
      'ENTRYPOINT ["/x" "y z"]',
      'CMD ["/bin/bash" "-c" "run"]',
    ])
    assert.ok((await host.images.history(id)).every(({ Comment }) => Comment === 'buildkit.dockerfile.v0'))
    const { config = {}, comment } = host.store.find(id).config
    assert.deepEqual([config.Labels, config.OnBuild, comment], [{ word: 'two', who: 'me' }, ['USER root'], undefined])
    // The digests of copied files are not in the history, and still decide whether a step is cached.
    assert.equal((await buildx.build(attributes)).answer['containerimage.digest'], id)
    await using other = await BuildKitClient.connect(daemon.socketPath, {
      folders: { dockerfile: { Dockerfile: text }, context: { file: 'y' } },
    })
    const changed = await other.build(attributes)
    const copied = [...changed.steps].filter(([name]) => name.includes('COPY file /base'))
    assert.deepEqual([copied.length, copied[0]?.[1].cached], [1, false])

    const archive = tarOf({ name: 'Dockerfile', content: 'FROM scratch\nCOPY file /\nUSER 1\n' }, { name: 'file' })
    assert.match((await post(daemon.socketPath, '/build?t=classic', archive)).text, /Successfully tagged/)
    const [user, copy] = await lines('classic')
    assert.equal(user, '/bin/sh -c #(nop)  USER 1')
    assert.match(copy ?? '', /^\/bin\/sh -c #\(nop\) COPY file:[0-9a-f]+ in \/ $/)
  })

  it('come from a file named dockerfile if there is no Dockerfile', async () => {
    const lower = { name: 'dockerfile', content: 'FROM scratch\nUSER lower\n' }
    const userOf = async (archive: Buffer): Promise<string | undefined> => {
      assert.match((await post(daemon.socketPath, '/build?t=cased', archive)).text, /Successfully tagged/)
      return host.store.forRun('cased').config.User
    }
    assert.equal(await userOf(tarOf(lower)), 'lower')
    assert.equal(await userOf(tarOf(lower, { name: 'Dockerfile', content: 'FROM scratch\nUSER usual\n' })), 'usual')
  })

  it('are reported for each stage to clients of the classic builder', async () => {
    const text = 'FROM scratch AS unused\nADD file /\nFROM scratch\nADD file /\nFROM scratch\nADD Dockerfile /\n'
    const archive = tarOf({ name: 'Dockerfile', content: text }, { name: 'file', content: 'stage' })
    const answer = await post(daemon.socketPath, '/build?t=stages', archive)
    const lines = answer.text.split('\r\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as BuildMessage]))
    const ids = lines.flatMap(({ aux }) => (aux === undefined ? [] : [(aux as { ID: string }).ID]))
    assert.equal(ids.length, 3)
    assert.equal(ids[0], ids[1])
    assert.equal(ids[2], (await host.images.inspect('stages')).Id)
    // The second stage repeats the first one.
    assert.equal(lines.filter(({ stream }) => stream?.includes('Using cache')).length, 1)
  })

  it('are the same again after builds with common steps have run side by side', async () => {
    const build = async (name: string): Promise<unknown> => {
      const text = `FROM scratch\nCOPY common /\nWORKDIR /app\nENV A=1\nCOPY own .\n`
      const files = { Dockerfile: text, common: 'side by side', own: name }
      const archive = tarOf(...Object.entries(files).map(([file, content]) => ({ name: file, content })))
      assert.match((await post(daemon.socketPath, `/build?t=${name}`, archive)).text, /Successfully tagged/)
      return (await host.images.inspect(name)).Id
    }
    const buildAll = (): Promise<unknown[]> => Promise.all(['front', 'back', 'worker'].map(build))
    assert.deepEqual(await buildAll(), await buildAll())
    assert.deepEqual(readdirSync(join(host.root, 'content/ingest')), [])
  })

  it('have linked files in place of what is in their way', async () => {
    await using buildx = await BuildKitClient.connect(daemon.socketPath, {
      folders: {
        dockerfile: {
          Dockerfile: [
            'FROM scratch AS base',
            'COPY below /',
            'COPY file /followed/',
            'FROM base',
            'COPY --link file /linked/',
            'ENTRYPOINT ["x"]',
          ].join('\n'),
        },
        context: { file: 'x', 'below/real/old': '', 'below/followed': '-> real', 'below/linked': '-> real' },
      },
      outputs: ['files', 'files'],
    })
    const { error, answer } = await buildx.build({}, [
      { type: 'moby', attrs: {} },
      { type: 'local', attrs: {} },
    ])
    assert.equal(error, undefined)
    // Only CMD sets it.
    assert.equal(host.store.find(answer['containerimage.digest'] ?? '').config.config?.ArgsEscaped, undefined)
    const files = ['followed', 'linked', 'linked/file', 'real', 'real/file', 'real/old']
    assert.deepEqual([...(buildx.received.get(1)?.keys() ?? [])], files)
  })

  it('have the values, texts and links that BuildKit gives them', async () => {
    const lines = [
      'FROM scratch AS base',
      'ARG KEPT=kept',
      'ENV CHOSEN=variable',
      'ARG CHOSEN=argument',
      'LABEL below=$CHOSEN',
      'COPY below /',
      'FROM base',
      'ARG KEPT',
      'LABEL above=$CHOSEN kept=$KEPT',
      'COPY file /link',
      'COPY <<EOF /text',
      String.raw`\\ \$KEPT $KEPT "q" \"q\" 'q' $$ \n`,
      'EOF',
      'CMD ["x"]',
    ]
    await using buildx = await BuildKitClient.connect(daemon.socketPath, {
      folders: {
        dockerfile: { Dockerfile: lines.join('\n') },
        context: { file: 'new', 'below/old': 'old', 'below/link': '-> old' },
      },
      outputs: ['files', 'files'],
    })
    const { error, answer } = await buildx.build({}, [
      { type: 'moby', attrs: {} },
      { type: 'local', attrs: {} },
    ])
    assert.equal(error, undefined)
    const { config = {} } = host.store.find(answer['containerimage.digest'] ?? '').config
    assert.deepEqual(config.Labels, { below: 'argument', above: 'variable', kept: 'kept' })
    assert.equal(config.ArgsEscaped, true)
    const files = buildx.received.get(1)
    assert.equal(files?.get('text')?.content, `\\ $KEPT kept "q" "q" 'q'  n\n`)
    assert.deepEqual([files?.get('old')?.content, files?.get('link')?.stat.linkname], ['new', 'old'])
  })

  it('can be looked into before a build, as clients do with contexts that are addresses', async () => {
    const server = createServer((_, answer) => answer.end('target "default" {}'))
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    const { port } = server.address() as AddressInfo
    const { control, gateway } = buildkit
    try {
      await using buildx = await BuildKitClient.connect(daemon.socketPath, { folders: {} })
      const ref = 'look'
      const request = control.SolveRequest.encode({ ref, session: buildx.sessionId, internal: true }).finish()
      const solved = buildx.call('/moby.buildkit.v1.Control/Solve', request)
      const bridge = (method: string, message: { finish(): Uint8Array }): Promise<Buffer> =>
        buildx.call(`/moby.buildkit.v1.frontend.LLBBridge/${method}`, message.finish(), {
          'buildkit-controlapi-buildid': ref,
        })
      const source = { identifier: `http://127.0.0.1:${port}/bake`, attrs: { 'http.filename': 'context' } }
      const def = [{ source }, { inputs: [{ digest: 'sha256:x' }] }].map((op) => control.Op.encode(op).finish())
      const results = { allowResultReturn: true, allowResultArrayRef: true }
      const { result } = gateway.SolveResponse.decode(
        await bridge('Solve', gateway.SolveRequest.encode({ definition: { def }, ...results })),
      )
      const file = { ref: result?.ref?.id ?? '', path: 'context' }
      const { stat } = gateway.StatFileResponse.decode(await bridge('StatFile', gateway.StatFileRequest.encode(file)))
      assert.deepEqual([stat?.path, stat?.size], ['context', 19])
      const part = { ref: file.ref, filePath: '/context', range: { length: 6 } }
      const { data } = gateway.ReadFileResponse.decode(await bridge('ReadFile', gateway.ReadFileRequest.encode(part)))
      assert.equal(Buffer.from(data).toString(), 'target')
      await assert.rejects(
        bridge('StatFile', gateway.StatFileRequest.encode({ ...file, path: 'Dockerfile.rego' })),
        /no such file/,
      )
      await bridge('Return', gateway.ReturnRequest.encode({ result: {} }))
      await solved
      const history = control.BuildHistoryRequest.encode({ ref, earlyExit: true }).finish()
      for await (const event of buildx.stream('/moby.buildkit.v1.Control/ListenBuildHistory', history))
        assert.fail(`clients' own requests have no record: ${event.toString()}`)
    } finally {
      await new Promise((resolve) => server.close(resolve))
    }
  })

  it('lack the settings of the base image that --unset and --reset name', async () => {
    const context = tarOf({
      name: 'Dockerfile',
      content: [
        'FROM scratch AS base',
        'ENV A=1 B=2 C=3',
        'LABEL a=1 b=2',
        'VOLUME /a /b/',
        'CMD ["x"]',
        'USER 5',
        'FROM base AS unset',
        'ENV --unset A C',
        'LABEL --unset a',
        'VOLUME --unset ["/b"]',
        'FROM --reset=env,volume --reset=user base AS reset',
      ].join('\n'),
    })
    const configOf = async (target: string): Promise<unknown> => {
      const { status, text } = await post(daemon.socketPath, `/build?t=${target}&target=${target}`, context)
      assert.equal(status, 200, text)
      const { Env, Labels, Volumes, Cmd, User = '' } = (await host.images.inspect(target)).Config ?? {}
      return [Env?.slice(1), Labels, Object.keys(Volumes ?? {}), Cmd, User]
    }
    assert.deepEqual(await configOf('unset'), [['B=2'], { b: '2' }, ['/a'], ['x'], '5'])
    assert.deepEqual(await configOf('reset'), [[], { a: '1', b: '2' }, [], ['x'], ''])
    const wrong = tarOf({ name: 'Dockerfile', content: 'FROM --reset=Cmd scratch' })
    assert.match((await post(daemon.socketPath, '/build', wrong)).text, /invalid FROM --reset value: .*Cmd/)
  })

  it('name downloads by their address, and else as the server does', async () => {
    const server = createServer((_, answer) => {
      answer.setHeader('Content-Disposition', 'attachment; filename="from-server"').end('x')
    })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    const { port } = server.address() as AddressInfo
    const address = `http://127.0.0.1:${port}`
    try {
      await using buildx = await BuildKitClient.connect(daemon.socketPath, {
        folders: {
          dockerfile: { Dockerfile: `FROM scratch\nADD ${address}/from-address?x=y ${address}/ /\n` },
          context: {},
        },
        outputs: ['files'],
      })
      const { error } = await buildx.build({}, { type: 'local', attrs: {} })
      assert.equal(error, undefined)
      assert.deepEqual([...(buildx.received.get(0)?.keys() ?? [])], ['from-address', 'from-server'])
    } finally {
      await new Promise((resolve) => server.close(resolve))
    }
  })

  it('have a record of their build, until it is removed', async () => {
    await using buildx = await BuildKitClient.connect(daemon.socketPath, {
      folders: { dockerfile: { Dockerfile: dockerfile }, context: { file: 'x' } },
    })
    const { control, session } = buildkit
    const builds = async (ref = ''): Promise<buildkit.control.IBuildHistoryRecord[]> => {
      const request = control.BuildHistoryRequest.encode({ ref, earlyExit: true }).finish()
      const found: buildkit.control.IBuildHistoryRecord[] = []
      for await (const data of buildx.stream('/moby.buildkit.v1.Control/ListenBuildHistory', request))
        found.push(control.BuildHistoryEvent.decode(data).record ?? {})
      return found
    }
    const { answer } = await buildx.build({ 'build-arg:WORD': 'kept' }, { type: 'moby', attrs: { name: 'recorded' } })
    assert.match((await buildx.build({ target: 'missing' })).error?.message ?? '', /missing/)
    const [failed, whole] = (await builds()).reverse()
    assert.match(failed?.error?.message ?? '', /missing/)
    assert.deepEqual([whole?.frontend, whole?.frontendAttrs], ['dockerfile.v0', { 'build-arg:WORD': 'kept' }])
    assert.equal(whole?.exporterResponse?.['containerimage.digest'], answer['containerimage.digest'])
    assert.ok((whole?.totalSteps ?? 0) > 2 && whole?.totalSteps === whole?.completedSteps)
    const ref = whole?.ref ?? ''
    assert.equal((await builds(ref)).length, 1)

    const steps: string[] = []
    for await (const data of buildx.stream(
      '/moby.buildkit.v1.Control/Status',
      control.StatusRequest.encode({ ref }).finish(),
    ))
      steps.push(...control.StatusResponse.decode(data).vertexes.map(({ name }) => name ?? ''))
    assert.ok(steps.some((name) => name.includes('COPY file /file')))

    const [statement] = whole?.result?.attestations ?? []
    const read = session.ReadContentRequest.encode({ digest: statement?.digest ?? '' }).finish()
    const content = await buildx.call('/containerd.services.content.v1.Content/Read', read)
    assert.match(Buffer.from(session.ReadContentResponse.decode(content).data).toString(), /"build-arg:WORD":"kept"/)

    const { Identity: identity } = await host.images.inspect('recorded')
    assert.deepEqual(
      identity?.Build?.map(({ Ref }) => Ref),
      [ref],
    )

    // skep build asks in another way, and classic clients know no records.
    const query = new URLSearchParams({
      version: '2',
      q: '1',
      t: 'recorded:2',
      dockerfile: 'a1/Dockerfile',
      contextprefix: 'a1',
      buildargs: '{"WORD":"two","OTHER":null}',
      attestations: '{"provenance":{"mode":"max"}}',
    })
    const archive = tarOf({ name: 'a1/Dockerfile', content: dockerfile }, { name: 'file', content: 'x' })
    const { text } = await post(daemon.socketPath, `/build?${query.toString()}`, archive)
    assert.doesNotMatch(text, /moby.buildkit.trace/)
    assert.equal((await post(daemon.socketPath, '/build?dockerfile=a1/Dockerfile', archive)).status, 200)
    const own = (await builds()).at(-1)
    assert.deepEqual(own?.frontendAttrs, {
      filename: 'Dockerfile',
      'build-arg:WORD': 'two',
      'attest:provenance': 'mode=max',
    })
    assert.equal(own.exporterResponse?.['image.name'], 'recorded:2')
    assert.ok((own.totalSteps ?? 0) > 2 && own.totalSteps === own.completedSteps)
    assert.deepEqual(
      (await host.images.inspect('recorded:2')).Identity?.Build?.map(({ Ref }) => Ref),
      [own.ref],
    )

    const remove = control.UpdateBuildHistoryRequest.encode({ ref, delete: true }).finish()
    await buildx.call('/moby.buildkit.v1.Control/UpdateBuildHistory', remove)
    assert.equal((await builds(ref)).length, 0)
    await assert.rejects(buildx.call('/moby.buildkit.v1.Control/UpdateBuildHistory', remove), /failed to get ref/)
  })

  it('go to a directory of the client without an archive', async () => {
    const blobs = new Map<string, Buffer>()
    await using buildx = await BuildKitClient.connect(daemon.socketPath, {
      folders: { dockerfile: { Dockerfile: dockerfile }, context: { file: 'x' } },
      blobs,
    })
    // Another build, whose layer is not compressed yet.
    for (const [compression, mark] of [
      ['gzip', 0x1f8b],
      ['zstd', 0x28b5],
    ] as const) {
      const exporter = { type: 'oci', attrs: { tar: 'false', compression } }
      const { error, answer } = await buildx.build({ 'no-cache': '', 'build-arg:WORD': compression }, exporter)
      // Old releases of Node.js need a program for it.
      if (compression === 'zstd' && /install the package zstd/.test(error?.message ?? '')) continue
      assert.equal(error, undefined)
      const manifest = JSON.parse(String(blobs.get(answer['containerimage.digest'] ?? ''))) as Json
      assert.ok(
        manifest.layers?.every(({ digest }) => blobs.get(digest)?.readUInt16BE(0) === mark),
        compression,
      )
    }
  })
})

function post(socketPath: string, path: string, body: Buffer): Promise<{ status: number; text: string }> {
  return new Promise((resolve, reject) => {
    const outgoing = request({ socketPath, method: 'POST', path }, (answer) => {
      const chunks: Buffer[] = []
      answer.on('data', (chunk: Buffer) => chunks.push(chunk))
      answer.on('end', () => resolve({ status: answer.statusCode ?? 0, text: Buffer.concat(chunks).toString() }))
    })
    outgoing.on('error', reject)
    outgoing.end(body)
  })
}
