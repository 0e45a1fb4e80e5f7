import { strict as assert } from 'node:assert'
import type { ChildProcess } from 'node:child_process'
import { createHash, generateKeyPairSync } from 'node:crypto'
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { messageOf } from '#base/errors.js'
import { buildkit } from '#buildkit/gen/buildkit.js'
import type { DoctorReport } from '#model/monitoring/doctor-report.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { BuildKitClient } from '../../support/builds/buildkit-client.js'
import { eventually } from '../../support/eventually.js'
import { registryProgram } from '../../support/registries/registry-process.js'
import { signatureFile } from '../../support/images/signed-image.js'
import { volumePluginConfig, writeVolumePlugin } from '../../support/data/volume-plugin.js'
import { printLogs, startSwarm, type TaskJson } from '../../lab/swarm.js'

const registryHost = '127.0.0.1:5000'
const otherPlatform = 'linux/riscv64'

/** An image and a plugin, and what the policies say to them. Both are on the host before there is any policy. */
interface Subject {
  /** Its directory in the registry. */
  name: string
  /** The image's signer and the tag under which it was signed. It is always used under the tag `prod`. */
  signature?: { key: 'team' | 'next' | 'stranger'; tag: string }
  isVulnerable?: true
  /** Undefined if it is accepted. */
  refusal?: RegExp
}

const unverified = /its signature was not verified on this host: pull it again/.source
const subjects: Subject[] = [
  { name: 'open' },
  { name: 'signed', signature: { key: 'team', tag: 'prod' } },
  { name: 'audited' },
  { name: 'unsigned', refusal: new RegExp(`asks for a signature, and it has none|${unverified}`) },
  {
    name: 'stranger',
    signature: { key: 'stranger', tag: 'prod' },
    refusal: new RegExp(`is not by a key of the signature policy|${unverified}`),
  },
  { name: 'moved', signature: { key: 'team', tag: 'dev' }, refusal: new RegExp(`is for \\S+:dev|${unverified}`) },
  { name: 'banned', refusal: /the signature policy rejects \S+:prod/ },
  { name: 'notation', refusal: new RegExp(`asks for a signature by Notation|${unverified}`) },
  { name: 'vulnerable', isVulnerable: true, refusal: /it has vulnerabilities \(1 high\)/ },
]

const imageOf = ({ name }: Subject, tag = 'prod'): string => `${registryHost}/${name}/app:${tag}`
const pluginOf = ({ name }: Subject, tag = 'prod'): string => `${registryHost}/${name}/plugin:${tag}`

const packageFiles = (isVulnerable = false): Record<string, string> => ({
  'etc/os-release': 'ID=debian\nVERSION_ID="12"\n',
  'var/lib/dpkg/status': `Package: ${isVulnerable ? 'leaky' : 'sound'}\nVersion: 1\n`,
})

describe('the policies for images, on every way to use one', function () {
  this.timeout(180_000)
  let lab: Lab
  let host: LabHost
  const registries: ChildProcess[] = []
  /** The flags with which `host` has its policies. */
  let policyFlags: string[] = []
  let buildx: BuildKitClient | undefined
  const digests = new Map<Subject, string>()
  const ids = new Map<Subject, string>()

  const write = (path: string, content: string | object): string => {
    const whole = join(host.folder, path)
    mkdirSync(dirname(whole), { recursive: true })
    writeFileSync(whole, typeof content === 'string' ? content : JSON.stringify(content))
    return whole
  }

  /** Throws the daemon's error, also one at the end of a stream of progress. */
  const call = async (method: string, path: string, body?: unknown): Promise<string> => {
    const answer = await host.api(method, `/v1.48${path}`, body, 120_000)
    if (answer.status >= 400 || answer.body.includes('"errorDetail"')) throw new Error(answer.body)
    return answer.body
  }
  const read = async <T>(path: string): Promise<T> => JSON.parse(await call('GET', path)) as T
  const pull = (name: string, platform = ''): Promise<string> =>
    call('POST', `/images/create?fromImage=${name}&platform=${platform}`)
  const create = (name: string, Image: string, HostConfig: object = {}, Cmd = ['true']): Promise<string> =>
    call('POST', `/containers/create?name=${name}`, {
      Image,
      Cmd,
      StopTimeout: 0,
      HostConfig: { NetworkMode: 'none', ...HostConfig },
    })
  const start = (name: string): Promise<string> => call('POST', `/containers/${name}/start`)
  const stateOf = async (name: string) => (await read<ContainerInspectResponse>(`/containers/${name}/json`)).State
  const mounting = (subject: Subject): object => ({
    Mounts: [{ Type: 'image', Source: imageOf(subject), Target: '/m' }],
  })
  const [open] = subjects as [Subject]

  const build = async (Dockerfile: string, attributes: object = {}, name = '', context = {}): Promise<void> => {
    await using client = await BuildKitClient.connect(host.socketPath, {
      folders: { dockerfile: { Dockerfile }, context },
    })
    const exporter = { type: 'moby', attrs: { ...(name !== '' && { name }) } }
    const { error } = await client.build({ 'force-network-mode': 'none', ...attributes }, exporter)
    if (error) throw error
  }

  /** Solves a compiled graph that runs a command in a source. */
  const solve = async (identifier: string): Promise<void> => {
    const def: Uint8Array[] = []
    const add = (op: buildkit.control.IOp) => {
      const data = buildkit.control.Op.encode(op).finish()
      def.push(data)
      return { digest: `sha256:${createHash('sha256').update(data).digest('hex')}`, index: 0 }
    }
    const meta = { args: ['/bin/true'], cwd: '/' }
    const exec = { meta, mounts: [{ input: 0, dest: '/', output: 0 }], network: 2 }
    add({ inputs: [add({ inputs: [add({ source: { identifier } })], exec })] })
    buildx ??= await BuildKitClient.connect(host.socketPath, { folders: {} })
    await buildx.solve({ def }, { type: 'moby', attrs: {} })
  }

  /** Runs a job of one task. Throws the task's error. */
  const runTask = async (Name: string, ContainerSpec: object, on = host): Promise<void> => {
    await call('POST', '/services/create', {
      Name,
      Mode: { ReplicatedJob: {} },
      TaskTemplate: {
        ContainerSpec: { Command: ['true'], ...ContainerSpec },
        RestartPolicy: { Condition: 'none' },
        Placement: { Constraints: [`node.hostname==${on.name}`] },
      },
    })
    const filters = encodeURIComponent(JSON.stringify({ service: [Name] }))
    const { Status } = await eventually(
      `the task of ${Name} ends`,
      async () =>
        (await read<TaskJson[]>(`/tasks?filters=${filters}`)).find((task) =>
          ['complete', 'rejected', 'failed'].includes(task.Status.State),
        ),
      { timeoutMs: 90_000 },
    )
    if (Status.State !== 'complete') throw new Error(Status.Err)
  }
  const pinned = (subject: Subject): string => `${imageOf(subject)}@${digests.get(subject)}`

  const fetchPlugin = async (path: string, subject: Subject): Promise<string> =>
    call('POST', `${path}remote=${pluginOf(subject)}`, await read(`/plugins/privileges?remote=${pluginOf(subject)}`))
  const enableOnce = async (name: string): Promise<void> => {
    await call('POST', `/plugins/${name}/enable?timeout=0`)
    await call('POST', `/plugins/${name}/disable`)
  }

  const publish = async (subject: Subject): Promise<void> => {
    const { name, signature, isVulnerable } = subject
    const tags = [...new Set([signature?.tag ?? 'prod', 'prod'])]
    const files = packageFiles(isVulnerable)
    const statement = '{"predicateType":"https://spdx.dev/Document","predicate":{}}'
    const dockerfile = [
      'FROM --platform=$BUILDPLATFORM busybox AS files',
      'FROM scratch',
      'COPY --from=files / /',
      ...Object.keys(files).map((path, n) => `COPY ${n} /${path}`),
      `LABEL subject=${name}`,
      'ENV PATH=/bin',
      // This makes it a generator of lists of packages.
      `CMD echo '${statement}' > $BUILDKIT_SCAN_DESTINATION/list.json`,
    ].join('\n')
    const platform = `linux/${process.arch === 'x64' ? 'amd64' : process.arch},${otherPlatform}`
    const names = tags.map((tag) => imageOf(subject, tag)).join(',')
    await build(dockerfile, { platform, 'no-cache': '' }, names, Object.fromEntries(Object.values(files).entries()))
    for (const tag of tags) {
      const pushed = await call('POST', `/images/${registryHost}/${name}/app/push?tag=${tag}`)
      digests.set(subject, /digest: (sha256:\w+)/.exec(pushed)?.[1] ?? assert.fail(pushed))
      await host.docker('plugin', 'create', pluginOf(subject, tag), join(host.folder, isVulnerable ? 'leaky' : 'sound'))
      await call('POST', `/plugins/${pluginOf(subject, tag)}/push`)
    }
    ids.set(subject, (await read<{ Id: string }>(`/images/${imageOf(subject)}/json`)).Id)
    if (!signature) return
    for (const signed of [imageOf(subject, signature.tag), pluginOf(subject, signature.tag)])
      await sign(signature.key, signed)
  }
  const sign = (key: string, name: string): Promise<string> =>
    host.skep('image', 'sign', '--key', join(host.folder, `${key}.key`), name)

  const restartWithPolicies = async (key: string): Promise<void> => {
    const bySigner = [{ type: 'sigstoreSigned', keyPath: join(host.folder, `${key}.pub`) }]
    const docker = Object.fromEntries([
      ...['signed', 'unsigned', 'stranger', 'moved'].map((name) => [`${registryHost}/${name}`, bySigner]),
      ...['app', 'plugin'].map((kind) => [`${registryHost}/banned/${kind}:prod`, [{ type: 'reject' }]]),
    ])
    const scopes = (names: string[]): string[] =>
      names.flatMap((name) => [`${registryHost}/${name}/app`, `${registryHost}/${name}/plugin`])
    const statement = (level: string, registryScopes: string[]): object => ({
      name: level,
      registryScopes,
      signatureVerification: { level },
      ...(level !== 'skip' && { trustStores: ['ca:acme'], trustedIdentities: ['*'] }),
    })
    const others = subjects.map(({ name }) => name).filter((name) => name !== 'notation' && name !== 'audited')
    const trustPolicies = [
      statement('strict', scopes(['notation'])),
      statement('audit', scopes(['audited'])),
      statement('skip', [...scopes(others), 'docker.io/library/busybox']),
    ]
    write('notation/trustpolicy.json', { version: '1.0', trustPolicies })
    copyFileSync(signatureFile('ca.pem'), write('notation/truststore/x509/ca/acme/ca.pem', ''))
    const affected = {
      package: { ecosystem: 'Debian:12', name: 'leaky' },
      ranges: [{ type: 'ECOSYSTEM', events: [{ introduced: '0' }] }],
      ecosystem_specific: { urgency: 'high' },
    }
    const advisory = { id: 'CVE-2026-1', modified: '2026-01-02T00:00:00Z', affected: [affected] }
    const policy = { default: [{ type: 'insecureAcceptAnything' }], transports: { docker } }
    await buildx?.[Symbol.asyncDispose]()
    buildx = undefined
    policyFlags = [
      ...['--signature-policy', write('policy.json', policy), '--notation-config', join(host.folder, 'notation')],
      ...['--vulnerability-database', write('advisories.json', advisory), '--vulnerability-limit', 'high'],
    ]
    await host.stop()
    await host.startDaemon(policyFlags)
    await eventually('the swarm answers', () => call('GET', '/nodes'), { timeoutMs: 60_000 })
  }

  before(async () => {
    lab = await startSwarm({ hosts: 3, managers: 1 })
    host = lab.host(1)
    const config = write('registry/config.yml', {
      version: '0.1',
      log: { level: 'error', accesslog: { disabled: true } },
      storage: { filesystem: { rootdirectory: join(host.folder, 'registry/data') } },
      http: { addr: registryHost, secret: 'of a test' },
    })
    // Each host has the same registry at its own loopback address.
    for (const one of lab.hosts)
      registries.push(one.spawn(registryProgram ?? 'docker-registry', ['serve', config], { stdio: 'ignore' }))
    for (const key of ['team', 'next', 'stranger']) {
      const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
      write(`${key}.pub`, publicKey.export({ type: 'spki', format: 'pem' }).toString())
      write(`${key}.key`, privateKey.export({ type: 'pkcs8', format: 'pem' }).toString())
    }
    for (const kind of ['sound', 'leaky']) {
      await writeVolumePlugin(join(host.folder, kind), volumePluginConfig())
      for (const [path, text] of Object.entries(packageFiles(kind === 'leaky'))) write(`${kind}/rootfs/${path}`, text)
    }
    await eventually('the registry answers', async () => (await host.http(`http://${registryHost}/v2/`)).status === 200)
    await publish(open)
    await Promise.all(subjects.slice(1).map(publish))
    for (const subject of subjects) {
      const { name } = subject
      await create(`earlier-${name}`, imageOf(subject))
      await create(`mounting-${name}`, imageOf(open), { ...mounting(subject), AutoRemove: true })
      await create(`running-${name}`, imageOf(subject), {}, ['sleep', '3600'])
      // The daemon starts such a container with itself.
      await create(`booting-${name}`, imageOf(subject), { RestartPolicy: { Name: 'always' } }, ['sleep', '3600'])
      await Promise.all([start(`running-${name}`), start(`booting-${name}`)])
      await call('POST', `/containers/booting-${name}/stop`)
    }
    await restartWithPolicies('team')
    // Host 2 has no policies and all images. Host 3 has the policies and no image.
    await lab.host(3).stop()
    await lab.host(3).startDaemon(policyFlags)
    await Promise.all(subjects.map((subject) => lab.host(2).docker('pull', '-q', pinned(subject))))
    // The proof for one tag must not count for another.
    for (const subject of subjects) if (subject.name === 'moved') await pull(imageOf(subject, 'dev'))
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 10)
  })
  after(async () => {
    await buildx?.[Symbol.asyncDispose]()
    for (const registry of registries) registry.kill('SIGKILL')
    await lab?.close()
  })

  /** Each rejects with the reason of a refusal. The first way fetches the proofs that the others need. */
  const ways: Record<string, (subject: Subject) => Promise<unknown>> = {
    'a task': (subject) => runTask(`task-${subject.name}`, { Image: pinned(subject) }),
    'a mount of a task': (subject) => runTask(`mount-${subject.name}`, { Image: pinned(open), ...mounting(subject) }),
    'a task whose node gets the image from another': (subject) =>
      runTask(`shared-${subject.name}`, { Image: pinned(subject) }, lab.host(3)),
    'run by name': (subject) => create(`named-${subject.name}`, imageOf(subject)),
    'run by tag and digest': (subject) => create(`pinned-${subject.name}`, pinned(subject)),
    'run for another platform': async (subject) => {
      if (!subject.refusal) await pull(imageOf(subject), otherPlatform)
      await call('POST', `/containers/create?platform=${otherPlatform}`, { Image: imageOf(subject) })
    },
    'a mount of a new container': (subject) => create(`mounted-${subject.name}`, imageOf(open), mounting(subject)),
    'the start of an earlier container': ({ name }) => start(`earlier-${name}`),
    'a mount of an earlier container, which a refusal does not remove': async ({ name, refusal }) => {
      try {
        await start(`mounting-${name}`)
      } finally {
        if (refusal) assert.equal((await stateOf(`mounting-${name}`))?.Status, 'created')
      }
    },
    'a restart, which does not stop what it cannot start': async ({ name }) => {
      try {
        await call('POST', `/containers/running-${name}/restart`)
      } finally {
        assert.equal((await stateOf(`running-${name}`))?.Running, true)
      }
    },
    'a restart policy, after the start of the daemon': async ({ name, refusal }) => {
      const { Running, Error: error } = await eventually(
        `booting-${name} runs or is refused`,
        async () => {
          const state = await stateOf(`booting-${name}`)
          // An image that is accepted now was refused until its proof came.
          return (state?.Status === 'running' || (refusal !== undefined && state?.Error !== '')) && state
        },
        { timeoutMs: 90_000 },
      )
      if (error || !Running) throw new Error(error)
    },
    FROM: (subject) => build(`FROM ${imageOf(subject)}\nWORKDIR /w\nRUN true`),
    'COPY --from': (subject) => build(`FROM scratch\nCOPY --from=${imageOf(subject)} /etc/os-release /`),
    'RUN --mount=from': (subject) => build(`FROM ${imageOf(open)}\nRUN --mount=from=${imageOf(subject)},dst=/m true`),
    'a named context': (subject) => build('FROM base', { 'context:base': `docker-image://${imageOf(subject)}` }),
    'the generator of a list of packages': (subject) =>
      build(`FROM ${imageOf(open)}\nLABEL a=b`, { 'attest:sbom': `generator=${imageOf(subject)}` }),
    'a source of a compiled graph': (subject) => solve(`docker-image://${imageOf(subject)}`),
    'plugin enable': (subject) => enableOnce(pluginOf(subject)),
    'plugin install': async (subject) => {
      await fetchPlugin(`/plugins/pull?name=installed-${subject.name}&`, subject)
      await enableOnce(`installed-${subject.name}`)
    },
    'plugin upgrade': async (subject) => {
      await fetchPlugin(`/plugins/${pluginOf(subject)}/upgrade?`, subject)
      // Like an image, a plugin is scanned before it runs, not when it is downloaded.
      if (subject.isVulnerable) await enableOnce(pluginOf(subject))
    },
  }
  /** An id has all names of its image, and the tag `dev` of the moved image is rightly signed. */
  const waysById: typeof ways = {
    'run by id': (subject) => create(`by-id-${subject.name}`, ids.get(subject) ?? ''),
    'FROM with an id': (subject) => build(`FROM ${ids.get(subject)}\nWORKDIR /i`),
    'an earlier result in a compiled graph': (subject) =>
      solve(`docker-image://docker.io/library/skep-build-result@${ids.get(subject)}`),
  }

  for (const [way, use] of Object.entries({ ...ways, ...waysById }))
    it(`hold for ${way}`, async () => {
      const tried = subjects.filter(({ name }) => !(way in waysById && name === 'moved'))
      const wrong = await Promise.all(
        tried.map(async (subject) => {
          const { name, refusal } = subject
          const reason = await use(subject).then(() => undefined, messageOf)
          if (reason === undefined) return refusal ? [`${name} was accepted`] : []
          return refusal?.test(reason) ? [] : [`${name}: ${reason}`]
        }),
      )
      assert.deepEqual(wrong.flat(), [])
    })

  it('let a service and an enabled plugin survive a change of the key', async () => {
    const signed = subjects.find(({ name }) => name === 'signed') ?? assert.fail()
    await Promise.all([sign('next', imageOf(signed)), sign('next', pluginOf(signed))])
    await call('POST', `/plugins/${pluginOf(signed)}/enable?timeout=0`)
    await restartWithPolicies('next')
    await call('POST', '/volumes/create', { Name: 'kept', Driver: pluginOf(signed) })
    await assert.rejects(start('earlier-signed'), /cannot start container earlier-signed: .* pull it again/)
    await runTask('after-change', { Image: pinned(signed) })
    await start('earlier-signed')
  })

  it('say why a plugin or a container is down, and start the plugin once it is signed', async () => {
    const plugin = `${registryHost}/signed/plugin:late`
    await host.docker('plugin', 'create', plugin, join(host.folder, 'sound'))
    await call('POST', `/plugins/${plugin}/push`)
    await sign('next', plugin)
    await call('POST', `/plugins/${plugin}/enable?timeout=0`)
    await restartWithPolicies('team')
    const createVolume = () => call('POST', '/volumes/create', { Name: 'late', Driver: plugin })
    await assert.rejects(createVolume(), /is not by a key of the signature policy\): sign it in its registry/)
    const problems = async (): Promise<string> => {
      const { Hosts } = JSON.parse((await host.api('GET', '/skep/v1/doctor')).body) as DoctorReport
      return Hosts.flatMap(({ Findings }) => Findings.map(({ Message }) => Message)).join('\n')
    }
    assert.match(await problems(), /plugin:late is down\. Its signature cannot be verified/)
    assert.match(await problems(), /booting-vulnerable is down\. Image \S+ was refused: it has vulnerabilities/)
    await sign('team', plugin)
    await eventually('the plugin runs', createVolume, { timeoutMs: 90_000 })
    assert.doesNotMatch(await problems(), /plugin:late/)
  })
})
