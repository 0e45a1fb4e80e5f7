import { strict as assert } from 'node:assert'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import { programsFolder, repositoryRoot } from '../../lab/lab-paths.js'
import type { LabHost } from '../../lab/lab-host.js'
import { dockerIsAtLeast } from '../../support/hosts/docker-client.js'
import { writeSshStandIn } from '../../support/hosts/ssh-stand-in.js'
import { startLab } from '../../lab/swarm.js'

/** Runs testcontainers in its own process, because it reads its settings from the environment when it is loaded. */
const node = `
import { GenericContainer, Network, Wait } from 'testcontainers'
const network = await new Network().start()
const web = await new GenericContainer('busybox').withCommand(['httpd', '-f', '-p', '80', '-h', '/srv'])
  .withExposedPorts(80).withNetwork(network).withNetworkAliases('www')
  .withCopyContentToContainer([{ content: 'page', target: '/srv/index.html' }])
  .withWaitStrategy(Wait.forHttp('/', 80)).start()
const said = await new GenericContainer('busybox').withCommand(['sh', '-c', 'echo ready; exec sleep 1000']).withNetwork(network)
  .withWaitStrategy(Wait.forLogMessage('ready')).start()
const healthy = await new GenericContainer('busybox').withCommand(['sleep', '1000'])
  .withHealthCheck({ test: ['CMD', 'true'], interval: 200, timeout: 5000, retries: 50 }).withWaitStrategy(Wait.forHealthCheck()).start()
const asked = await said.exec(['wget', '-q', '-O', '-', 'http://www/'])
const page = await (await fetch('http://' + web.getHost() + ':' + web.getMappedPort(80) + '/')).text()
await Promise.all([web, said, healthy].map((one) => one.stop({ timeout: 0 })))
await network.stop()
console.log(JSON.stringify([asked.exitCode, asked.output, page]))
`

/** Programs that use Docker's SDKs, in their packaged versions. */
describe('SDKs', function () {
  this.timeout(120_000)
  let lab: Lab
  let host: LabHost

  before(async () => {
    lab = await startLab(1)
    host = lab.host(1)
  })
  after(async () => {
    await lab?.close()
  })

  const env = (): NodeJS.ProcessEnv => ({
    DOCKER_HOST: `unix://${host.socketPath}`,
    HOME: host.folder,
    // Their locks stay otherwise.
    TMPDIR: host.folder,
    TESTCONTAINERS_RYUK_DISABLED: 'true',
  })

  it('testcontainers', async () => {
    // Packages are resolved beside the script.
    const script = ['--input-type=module', '-e', `process.chdir('${repositoryRoot}');${node}`]
    const child = await host.run(process.execPath, script, {
      env: { ...env(), PWD: repositoryRoot },
      timeoutMs: 90_000,
    })
    assert.equal(child.code, 0, `${child.stdout}${child.stderr}`)
    assert.deepEqual(JSON.parse(child.stdout), [0, 'page', 'page'])
    assert.equal(await host.docker('ps', '-aq', '--filter', 'label=org.testcontainers=true'), '')
  })

  it('docker and skep over SSH, with the command line of the far side', async () => {
    const PATH = writeSshStandIn(join(host.folder, 'ssh'), host.socketPath)
    const env = { DOCKER_HOST: 'ssh://ann@far:2222', HOME: host.folder, PATH }
    const skep = [process.execPath, join(programsFolder, 'skep')]
    for (const [program = '', ...words] of [['docker'], skep]) {
      const { code, stdout, stderr } = await host.run(
        program,
        [...words, 'run', '-i', '--rm', 'busybox', 'sh', '-c', 'cat; exit 3'],
        { env, input: 'sent' },
      )
      assert.deepEqual([code, stdout, stderr], [3, 'sent', ''])
      // Older clients take no path of a socket.
      if (program === 'docker' && !(await dockerIsAtLeast(24))) continue
      const nowhere = await host.run(program, [...words, '-H', 'ssh://far/nowhere/sock', 'ps'], { env })
      assert.equal(nowhere.code, 1)
      assert.match(
        nowhere.stderr,
        /error during connect.*Cannot connect to the skep daemon at unix:\/\/\/nowhere\/sock/,
      )
    }
  })

  it('docker, following jobs to their end', async () => {
    await host.docker('swarm', 'init', '--advertise-addr', host.ipv4)
    for (const options of [['replicated-job', '--replicas', '3', '--max-concurrent', '2'], ['global-job']]) {
      assert.match(await host.docker('service', 'create', '--mode', ...options, 'busybox', 'true'), /job complete/)
    }
    assert.equal(
      await host.docker('service', 'ls', '--filter', 'mode=replicated-job', '--format', '{{.Replicas}}'),
      '0/2 (3/3 completed)',
    )
    await host.docker('swarm', 'leave', '--force')
  })
})
