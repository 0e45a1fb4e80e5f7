import { strict as assert } from 'node:assert'
import { generateKeyPairSync } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { ProblemsJson } from '#model/monitoring/problem-json.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { printLogs, startLab } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { startLabRegistry, type LabRegistry } from '../../support/registries/lab-registry.js'

const patiently = { timeoutMs: 150_000, everyMs: 1_000 }

describe('stacks that follow a private registry, or expire', function () {
  this.timeout(400_000)
  this.bail(true)
  let lab: Lab
  let host: LabHost
  let registry: LabRegistry
  let image: string

  function write(name: string, content: string | Buffer): string {
    const path = join(lab.folder, name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, content)
    return path
  }
  const env = (): NodeJS.ProcessEnv => ({ DOCKER_CONFIG: join(lab.folder, 'login') })
  const withLogin = (...args: string[]): Promise<string> =>
    host.runSkepOk(['-H', `unix://${host.socketPath}`, ...args], { env: env() })
  const sign = (): Promise<string> => withLogin('image', 'sign', '--key', join(lab.folder, 'team.key'), image)

  /** Returns the digest. The host keeps no copy, so it has to pull the image. */
  async function push(command: string[]): Promise<string> {
    const archive = await busyboxArchive([{ name: image, command, stopSignal: 'SIGKILL' }])
    await host.skep('load', '-i', write('image.tar', archive))
    const digest = /digest: (sha256:\w+)/.exec(await withLogin('push', image))?.[1] ?? assert.fail('no digest')
    await host.skep('rmi', image)
    return digest
  }
  /** The end of a hold has the registry asked at once, which spares the test a minute. */
  async function hurry(): Promise<void> {
    await host.skep('stack', 'hold', '--reason', 'a moment', 'shop')
    await host.skep('stack', 'resume', 'shop')
  }
  const revisions = async (): Promise<string> =>
    (await host.getJson<StackJson>('/skep/v1/stacks/shop')).Revisions.map(
      ({ Actor, Outcome }) => `${Actor.Name ?? 'admin'} ${Outcome}`,
    ).join()
  const waitForProblem = (pattern: RegExp): Promise<unknown> =>
    eventually(
      `a problem matches ${pattern}`,
      async () =>
        (await host.getJson<ProblemsJson>('/skep/v1/problems')).Problems.some(({ Message }) => pattern.test(Message)),
      patiently,
    )
  const imageOfWeb = (): Promise<string> =>
    host.skep('service', 'inspect', '-f', '{{.Spec.TaskTemplate.ContainerSpec.Image}}', 'shop_web')

  before(async () => {
    lab = await startLab(1)
    host = lab.host(1)
    registry = await startLabRegistry(lab.outside, join(lab.folder, 'registry'), { needsLogin: true })
    image = `${registry.address}/web:stable`
    write('login/config.json', JSON.stringify({ auths: { [registry.address]: { auth: btoa('ann:secret') } } }))
    const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    write('team.key', privateKey.export({ type: 'pkcs8', format: 'pem' }))
    const keyPath = write('team.pub', publicKey.export({ type: 'spki', format: 'pem' }))
    const docker = { [registry.address]: [{ type: 'sigstoreSigned', keyPath }] }
    const policy = JSON.stringify({ default: [{ type: 'insecureAcceptAnything' }], transports: { docker } })
    await host.stop()
    await host.startDaemon([
      '--insecure-registry',
      registry.address,
      '--signature-policy',
      write('policy.json', policy),
    ])
    await host.skep('swarm', 'init')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 40)
  })
  after(async () => {
    registry?.stop()
    await lab?.close()
  })

  it('deploys a new digest with the stored login once it is signed, and a bad one only once', async () => {
    await push(['sleep', '1000'])
    await sign()
    const shop = `services:
      web:
        image: ${image}
        x-follow: deploy @every 1m
        volumes: [shared:/shared]
        deploy: {update_config: {failure_action: rollback, monitor: 3s}, rollback_config: {monitor: 1s}}
volumes: {shared: {name: pr-1_shared, external: true}}`
    const preview = `services:
      web: {image: busybox, command: sleep 1000, stop_signal: SIGKILL, volumes: [data:/data, shared:/shared]}
volumes: {data: , shared: }`
    await host.skep('stack', 'grant', 'pr-*', '--lifetime', '1m,volumes')
    await host.skep('stack', 'grant', 'shop', '--volume', 'pr-1_shared')
    await host.skep(
      'stack',
      'deploy',
      '--detach=false',
      '--resolve-image=never',
      '-c',
      write('pr.yml', preview),
      'pr-1',
    )
    await withLogin('stack', 'deploy', '--detach=false', '--with-registry-auth', '-c', write('shop.yml', shop), 'shop')

    const good = await push(['sleep', '2000'])
    await hurry()
    await waitForProblem(/new image .* of shop_web is not deployed.*asks for a signature/)
    assert.equal(await revisions(), 'admin completed')
    await sign()
    await hurry()
    await eventually('it is deployed', async () => (await revisions()) === 'admin completed,image completed', patiently)
    assert.equal(await imageOfWeb(), `${image}@${good}`)

    await push(['false'])
    await sign()
    await waitForProblem(/new image .* of shop_web is not deployed\. It has failed before/)
    await eventually('it is rolled back', async () => (await revisions()).endsWith('rolled_back'), patiently)
    assert.equal(await revisions(), 'admin completed,image completed,image rolled_back')
    assert.equal(await imageOfWeb(), `${image}@${good}`)
    const log = readFileSync(join(lab.folder, 'registry-5000.log'), 'utf8')
    assert.match(log, /"HEAD \/v2\/web\/manifests\/stable [^"]+" 200/)
  })

  it('removes an expired preview with its volume, but not the one that another stack mounts', async () => {
    const volumes = (): Promise<string> => host.skep('volume', 'ls', '-q')
    await eventually('only the shared volume is left', async () => (await volumes()) === 'pr-1_shared', patiently)
    assert.equal(await host.skep('stack', 'ls', '--format', '{{.Name}}'), 'shop')
  })

  it('has a problem while the registry is gone', async () => {
    registry.stop()
    await hurry()
    await waitForProblem(/registry cannot be asked for new images of shop_web\..*connection refused/)
  })
})
