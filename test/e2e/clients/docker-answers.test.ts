import { strict as assert } from 'node:assert'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { DockerEngine } from '../../bench/docker-engine.js'
import { Lab } from '../../lab/lab.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { printLogs, recipes, startSwarm } from '../../lab/swarm.js'
import { call, daemonFlags, swarmAnswers } from './swarm-answers.js'

/** The answers of Docker 20.10.24. `RECORD_DOCKER=1` asks the dockerd on the PATH again. */
const recording = new URL('../../data/docker/swarm-answers.json', import.meta.url)

/** Values that differ from run to run, or from host to host. They have to be present, and of the same type. */
const varying =
  /\.(\w*ID|\w+At|Version\.Index|Timestamp|LastExecution|Networks\.\d+\.Target|Addr|Addresses\.\d+|Subnet|Gateway|TLSInfo\.\w+|EngineVersion|Hostname|Architecture|Description\.Resources\.(NanoCPUs|MemoryBytes)|DriverState\.Options\..*)$/

/** The differences that are meant, as patterns for the lines of `differences`. */
const intended: Record<string, RegExp> = {
  "empty objects that Docker's client always sends, so that templates read them":
    /\.(DNSConfig|Placement|Limits|Reservations): nothing -> \{\}$|\.Resources: nothing -> \{"Limits":\{\},"Reservations":\{\}\}$/,
  'zeros that Docker leaves out': /\.(JobIteration\.Index|RestartPolicy\.Window): nothing -> 0$/,
  'a field that Docker has since release 25': /\.Privileges\.NoNewPrivileges: nothing -> false$/,
  "the name in Docker's definition, beside the one in its answers": /\.AssignedGenericResources: nothing -> /,
  'defaults that are spelled out':
    /\.Spec\.Runtime: nothing -> "container"$|^withDefaults\.Spec\.EndpointSpec: nothing -> /,
  "the registry's reason follows Docker's words": /\.Err: "(No such image: \S+)" -> "\1: /,
  'Docker lists a port once for each family of addresses': /\.PortStatus\.Ports\.1: \{.* -> nothing$/,
  'the drivers of a node': /^nodes\.0\.Description\.Engine\.Plugins\./,
  "additions, which Docker's clients ignore": /\.Skep: nothing -> /,
  'networks are encrypted unless they opt out':
    /\.Network\.(Spec\.DriverConfiguration\.Options: nothing -> \{"encrypted":"by-default"\}|DriverState\.Options\.encrypted: nothing -> "by-default")$/,
  'the ingress network has IPv6 too, and names its driver':
    /^full\.tasks\.0\.NetworksAttachments\.0\.(Addresses\.1|Network\.(IPAMOptions\.Configs\.1|Spec\.(IPv6Enabled|DriverConfiguration\.Name|IPAMOptions))):/,
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null

/** A line `path: Docker's value -> ours` for each field that differs. */
function differences(docker: unknown, ours: unknown, path: string[] = []): string[] {
  if (isObject(docker) && isObject(ours)) {
    const keys = new Set([...Object.keys(docker), ...Object.keys(ours)])
    return [...keys].flatMap((key) => differences(docker[key], ours[key], [...path, key]))
  }
  const name = path.join('.')
  const isAlike = typeof docker === typeof ours && Boolean(docker) === Boolean(ours)
  if (docker === ours || (isAlike && varying.test(name))) return []
  return [`${name}: ${JSON.stringify(docker) ?? 'nothing'} -> ${JSON.stringify(ours) ?? 'nothing'}`]
}

async function recordDocker(): Promise<void> {
  await using lab = await Lab.create({ hosts: 1 })
  const host = lab.host(1)
  const docker = new DockerEngine(host, daemonFlags)
  await docker.start()
  try {
    const archive = join(lab.folder, 'images.tar')
    writeFileSync(archive, await busyboxArchive(recipes))
    await host.docker('load', '-q', '-i', archive)
    await host.docker('swarm', 'init', '--advertise-addr', host.ipv4)
    writeFileSync(recording, `${JSON.stringify(await swarmAnswers(host), undefined, 1)}\n`)
  } finally {
    await docker.stop()
  }
}

describe('answers about services, tasks and nodes', function () {
  this.timeout(120_000)
  let lab: Lab
  let answers: Record<string, unknown>

  before(async () => {
    if (process.env['RECORD_DOCKER']) await recordDocker()
    lab = await startSwarm({ hosts: 1, managers: 1, flags: daemonFlags })
    answers = await swarmAnswers(lab.host(1))
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(async () => {
    await lab?.close()
  })

  it("are Docker's, field by field", () => {
    const found = differences(JSON.parse(readFileSync(recording, 'utf8')), answers)
    assert.deepEqual(
      found.filter((line) => !Object.values(intended).some((pattern) => pattern.test(line))),
      [],
    )
  })

  it('change nothing when a client sends them back, with or without the default isolation', async () => {
    const host = lab.host(1)
    for (const [name, Isolation] of [
      ['least', 'default'],
      ['full', undefined],
      ['global', 'default'],
    ]) {
      const { Spec: read, Version: at } = await call<SwarmService>(host, 'GET', `/services/${name}`)
      const task = read?.TaskTemplate
      const spec = { ...read, TaskTemplate: { ...task, ContainerSpec: { ...task?.ContainerSpec, Isolation } } }
      const plan = await call<{ Changes: unknown[] }>(host, 'POST', '/skep/v1/plan', { Services: [spec] })
      assert.deepEqual(plan.Changes, [], name)
      const current = async (): Promise<string[]> => {
        const filters = encodeURIComponent(JSON.stringify({ service: [name], '_up-to-date': ['true'] }))
        return (await call<{ ID: string }[]>(host, 'GET', `/tasks?filters=${filters}`)).map(({ ID }) => ID)
      }
      const before = await current()
      await call(host, 'POST', `/services/${name}/update?version=${at?.Index}`, spec)
      assert.deepEqual(await current(), before, name)
    }
  })

  it('lead doctor to the services that do not run', async () => {
    const { code, stdout } = await lab.host(1).trySkep('doctor')
    assert.equal(code, 1)
    const lines = stdout.slice(stdout.indexOf('\nServices\n')).match(/(?<=(PROBLEM|WARNING) +tasks +)\S.*/g)
    assert.equal(lines?.length, 3, stdout)
    assert.match(
      lines.join('\n'),
      /^failed is down\. .*exited with code 1\.\nfull is down\. A task has no suitable node.*\nrejected is down\. .*No such image: localhost:1\/none:1/,
    )
  })

  it('end the command that waits for a job, with the output of its health check', async () => {
    const { code, stderr } = await lab
      .host(1)
      .trySkep(
        ...['service', 'create', '--no-resolve-image', '--name', 'migrate', '--mode', 'replicated-job'],
        ...['--restart-condition', 'none', '--stop-grace-period', '100ms', '--health-cmd', 'echo old schema; false'],
        ...['--health-interval', '200ms', '--health-retries', '1', 'busybox', 'sleep', '1000'],
      )
    assert.equal(code, 1)
    assert.match(
      stderr,
      /Job migrate does not complete\. migrate\S* on h1 failed its health check\..*\n.*\n  old schema\n/,
    )
  })
})
