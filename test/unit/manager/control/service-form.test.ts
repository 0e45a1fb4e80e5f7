import { strict as assert } from 'node:assert'
import type { ServiceSpec } from '#model/service.js'
import { serviceSpec, taskSpec, containerSpec } from '#test/support/cluster/objects.js'
import { controlFixture, refused } from './fixture.js'
import { port, update } from './service-specs.js'

describe('the form of a service’s spec', () => {
  it('takes a job with the restart condition "any", which clients send beside a limit of attempts', async () => {
    const { control } = controlFixture()
    const restart = { condition: 'any', maxAttempts: 3, windowNs: 0 } as const
    const spec = serviceSpec('job', { mode: { kind: 'globalJob' }, task: taskSpec({ restart }) })
    assert.deepEqual((await control.createService(spec)).spec.task.restart, restart)
  })

  const container = (over: Parameters<typeof containerSpec>[0]) => ({
    task: taskSpec({ container: containerSpec(over) }),
  })
  const mount = (type: string, source: string, target: string) => ({
    type,
    source,
    target,
    readOnly: false,
    consistency: '',
  })
  const limits = (nanoCpus: number, memoryBytes: number) => ({ nanoCpus, memoryBytes, pids: 0 })
  const reservations = (nanoCpus: number, memoryBytes: number) => ({ nanoCpus, memoryBytes, generic: [] })
  const mebi = 1024 * 1024
  const malformed: [message: string, spec: Partial<ServiceSpec>][] = [
    ['meta: name must be provided', { name: '' }],
    ['name must be valid as a DNS name component', { name: 'not_ok_' }],
    ['name must be valid as a DNS name component', { name: 'a b' }],
    ['name must be valid as a DNS name component', { name: 'a..b' }],
    ['name must be valid as a DNS name component', { name: 'a.-b' }],
    ['name must be valid as a DNS name component', { name: `${'a'.repeat(60)}!` }],
    ['name must be 63 characters or fewer', { name: 'a'.repeat(64) }],
    ['TaskSpec: missing runtime', { task: { networks: [], forceUpdate: 0, runtime: '' } }],
    ['ContainerSpec: image reference must be provided', container({ image: '' })],
    ['ContainerSpec: "Web:1" is not a valid repository/tag', container({ image: 'Web:1' })],
    ['invalid cpu value 0.0001: Must be at least 0.001', { task: taskSpec({ resources: { limits: limits(1e5, 0) } }) }],
    [
      'invalid cpu value -1: Must be at least 0.001',
      { task: taskSpec({ resources: { reservations: reservations(-1e9, 0) } }) },
    ],
    [
      'invalid memory value 4096: Must be at least 4MiB',
      { task: taskSpec({ resources: { limits: limits(0, 4096) } }) },
    ],
    [
      'cpu reservation 2 is more than the cpu limit 1',
      { task: taskSpec({ resources: { limits: limits(1e9, 0), reservations: reservations(2e9, 0) } }) },
    ],
    [
      'memory reservation 16777216 is more than the memory limit 8388608',
      { task: taskSpec({ resources: { limits: limits(0, 8 * mebi), reservations: reservations(0, 16 * mebi) } }) },
    ],
    [
      'invalid constraint: "node.role=manager"',
      {
        task: taskSpec({
          placement: { constraints: ['node.role=manager'], preferences: [], maxReplicas: 0, platforms: [] },
        }),
      },
    ],
    [
      'TaskSpec: restart-delay cannot be negative',
      { task: taskSpec({ restart: { condition: 'any', delayNs: -1, maxAttempts: 0, windowNs: 0 } }) },
    ],
    ['invalid number of replicas -1', { mode: { kind: 'replicated', replicas: -1 } }],
    ['TaskSpec: update-delay cannot be negative', { update: { ...update, delayNs: -1 } }],
    [
      'TaskSpec: update-maxfailureratio cannot be less than 0 or bigger than 1',
      { update: { ...update, maxFailureRatio: 1.5 } },
    ],
    [
      'replicas-max-per-node can only be used with replicated',
      {
        mode: { kind: 'global' },
        task: taskSpec({ placement: { constraints: [], preferences: [], maxReplicas: 1, platforms: [] } }),
      },
    ],
    ['not supported for jobs', { mode: { kind: 'globalJob' }, update }],
    ['unrecognized rollback failure action rollback', { rollback: { ...update, failureAction: 'rollback' } }],
    [
      'EndpointSpec: duplicate published ports provided: 80/tcp',
      { endpoint: { mode: 'vip', ports: [port(80), port(80)] } },
    ],
    [
      'label skep.ingress.proxy-protocol.81: the service publishes no TCP port 81 in ingress mode: publish it, or remove the label',
      {
        labels: { 'skep.ingress.proxy-protocol.81': 'v2' },
        endpoint: { mode: 'vip', ports: [port(80)] },
      },
    ],
    [
      'label skep.ingress.proxy-protocol.80: the version of the PROXY protocol is "v1": only v2 is there',
      {
        labels: { 'skep.ingress.proxy-protocol.80': 'v1' },
        endpoint: { mode: 'vip', ports: [port(80)] },
      },
    ],
    [
      'label skep.ingress.proxy-protocol.web: "web" is not a published port: use skep.ingress.proxy-protocol.<1-65535>',
      {
        labels: { 'skep.ingress.proxy-protocol.web': 'v2' },
      },
    ],
    [
      "EndpointSpec: port published with ingress mode can't be used with dnsrr mode",
      { endpoint: { mode: 'dnsrr', ports: [port(80)] } },
    ],
    ['invalid published port 70000', { endpoint: { mode: 'vip', ports: [port(70_000)] } }],
    [
      'ContainerSpec: duplicate mount point: /data/',
      container({ mounts: [mount('volume', 'v', '/data'), mount('tmpfs', '', '/data/')] }),
    ],
    ["invalid mount path: 'data' mount path must be absolute", container({ mounts: [mount('volume', 'v', 'data')] })],
    ['field Source must not be empty', container({ mounts: [mount('bind', '', '/data')] })],
    ['mount type unknown: "floppy"', container({ mounts: [mount('floppy', 'a', '/data')] })],
    [
      'ContainerSpec: Interval in HealthConfig cannot be less than 1ms',
      container({
        healthCheck: { test: [], intervalNs: 5, timeoutNs: 0, startPeriodNs: 0, startIntervalNs: 0, retries: 0 },
      }),
    ],
    ['there is no field .Task.Colour; use .Task.ID', container({ hostname: '{{.Task.Colour}}' })],
    ['unclosed action', container({ env: ['A={{.Task.Slot'] })],
  ]
  for (const [message, over] of malformed) {
    it(`refuses: ${message}`, async () => {
      const { control, cluster } = controlFixture()
      await refused('invalid', message, control.createService(serviceSpec('web', over)))
      assert.equal(cluster.log.length, 0)
    })
  }

  it('accepts templates, digests and registries', async () => {
    const { control } = controlFixture()
    const digest = `sha256:${'a'.repeat(64)}`
    for (const [at, image] of [
      'busybox',
      'busybox:1.36',
      `busybox:1@${digest}`,
      'localhost:5000/a/b_c:x',
      'reg.example.com/x@' + digest,
    ].entries()) {
      const env = [
        'A={{.Task.Slot}}',
        'B={{index .Service.Labels "com.example.x"}}',
        'C={{.Node.Hostname}}-{{.Task.Name}}',
        'D={{if eq .Task.Slot "1"}}first{{else}}{{range $k, $v := .Service.Labels}}{{$k}}{{end}}{{end}}{{"}}"}}',
      ]
      await control.createService(serviceSpec(`s${at}`, container({ image, env, hostname: '{{.Node.Hostname}}' })))
    }
  })
})
