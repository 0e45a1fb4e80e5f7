import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import type { NetworkSpec } from '#model/network.js'
import { networkSpec } from '#test/support/cluster/objects.js'
import { admin, changes, ci, labelsOf, refusalOf, specOf, startTeam, volume, type Parts } from './team.js'

const container = (fields: object): Parts => ({ container: fields })
const extension = (Skep: object): Parts => container({ Skep })
const mount = (fields: object): Parts => container({ Mounts: [{ Target: '/m', ...fields }] })
const network = (fields: object): Parts => ({ task: { Networks: [{ Target: 'app_eu_net', ...fields }] } })
const port = (fields: object): Parts => ({ service: { EndpointSpec: { Ports: [{ TargetPort: 80, ...fields }] } } })
const route = (text: string): Parts => ({ labels: { 'skep.http': text } })
const volumeLabels = (labels: object): Parts => volume('app_data', { Labels: { ...labelsOf('app'), ...labels } })
const hooks = [{ Command: ['id'], Privileged: true }]
const File = { Name: 'file', UID: '0', GID: '0', Mode: 0o444 }
const imageId = `sha256:${'a'.repeat(64)}`

/** Each with the flags that grant it, or with the reason if none does. */
const rows: [string, Parts, string | RegExp][] = [
  ['a privileged container', extension({ Privileged: true }), '--allow Privileged'],
  ['a privileged post_start', extension({ PostStart: hooks }), '--allow Privileged'],
  ['a privileged pre_stop', extension({ PreStop: hooks }), '--allow Privileged'],
  ['a privileged pre_start', { service: { Skep: { PreStart: hooks } } }, '--allow Privileged'],
  ['a capability', container({ CapabilityAdd: ['CHOWN', 'cap_sys_admin'] }), '--allow CapabilityAdd=SYS_ADMIN'],
  ['all capabilities', container({ CapabilityAdd: ['ALL'] }), '--allow CapabilityAdd=ALL'],
  ['no seccomp', container({ Privileges: { Seccomp: { Mode: 'unconfined' } } }), '--allow SecurityOpt=seccomp'],
  ['no AppArmor', container({ Privileges: { AppArmor: { Mode: 'disabled' } } }), '--allow SecurityOpt=apparmor'],
  ['no SELinux', container({ Privileges: { SELinuxContext: { Disable: true } } }), '--allow SecurityOpt=label'],
  ['a credential spec', container({ Privileges: { CredentialSpec: { File: 'x' } } }), /credential spec/],
  [
    'a security option',
    extension({ SecurityOpt: ['no-new-privileges', 'systempaths=unconfined'] }),
    '--allow SecurityOpt=systempaths',
  ],
  [
    'a sysctl',
    container({ Sysctls: { 'net.ipv4.tcp_syncookies': '1', 'kernel.msgmax': '1' } }),
    '--allow Sysctls=kernel.msgmax=1',
  ],
  ...['PidMode', 'IpcMode', 'UTSMode', 'UsernsMode', 'CgroupnsMode', 'Runtime', 'CgroupParent'].map(
    (field): [string, Parts, string] => [field, extension({ [field]: 'host' }), `--allow ${field}=host`],
  ),
  ["another container's processes", extension({ PidMode: 'container:db' }), '--allow PidMode=container:db'],
  ["the host's network", network({ Target: 'host' }), '--network host'],
  ["the host's network by id, in the old field", { service: { Networks: [{ Target: 'hosti' }] } }, '--network host'],
  ['an annotation', extension({ Annotations: { 'run.oci.x': '1' } }), '--allow Annotations=run.oci.x=1'],
  [
    'a device',
    extension({ Devices: [{ PathOnHost: '/dev/sda', PathInContainer: '/d', CgroupPermissions: 'r' }] }),
    '--allow Devices=/dev/sda',
  ],
  ['a device rule', extension({ DeviceCgroupRules: ['b *:* rwm'] }), '--allow DeviceCgroupRules'],
  [
    'a device request',
    extension({ DeviceRequests: [{ Count: -1, Capabilities: [['gpu']] }] }),
    '--allow DeviceRequests',
  ],
  [
    'a generic resource',
    {
      task: {
        Resources: { Reservations: { GenericResources: [{ DiscreteResourceSpec: { Kind: 'gpu', Value: 1 } }] } },
      },
    },
    '--allow GenericResources',
  ],
  ['a negative OOM score', container({ OomScoreAdj: -1 }), '--allow OomScoreAdj'],
  ['no OOM killer', extension({ OomKillDisable: true }), '--allow OomKillDisable'],
  ['a real-time ulimit', container({ Ulimits: [{ Name: 'rtprio', Soft: 9, Hard: 9 }] }), '--allow Ulimits=rtprio'],
  ['a bind', mount({ Type: 'bind', Source: '/srv//a b/' }), "--path '/srv/a b'"],
  ['a read-only bind', mount({ Type: 'bind', Source: '/srv', ReadOnly: true }), '--path /srv:ro'],
  [
    'a shared bind',
    mount({ Type: 'bind', Source: '/srv', BindOptions: { Propagation: 'shared' } }),
    '--path /srv --allow BindPropagation=shared',
  ],
  ['a bind with ..', mount({ Type: 'bind', Source: '/srv/../etc' }), /no grant can allow/],
  ['a named pipe', mount({ Type: 'npipe', Source: '/pipe' }), /type npipe/],
  ['a tmpfs that binds', mount({ Type: 'tmpfs', TmpfsOptions: { Options: [['rbind']] } }), /tmpfs option/],
  ['a cluster volume', mount({ Type: 'cluster', Source: 'app_disk' }), '--volume app_disk'],
  ['a volume driver', volume('app_data', { DriverConfig: { Name: 'nfs' } }), '--allow VolumeDriver=nfs'],
  [
    'a volume that binds',
    volume('', { DriverConfig: { Options: { type: 'none', o: 'bind', device: '/' } } }),
    '--allow VolumeOptions',
  ],
  ['an external volume', mount({ Source: 'app_data' }), '--volume app_data'],
  ["another stack's volume", volume('app_eu_data-1', { Labels: {} }), '--volume app_eu_data-1'],
  ["another stack's volume by its slot", volume('app_eu_data-{{.Task.Slot}}'), "--volume 'app_eu_data-*'"],
  ['a volume from a label', volume('app_{{index .Service.Labels "v"}}'), /could name anything/],
  ['a volume that another stack may want', volume('blog_data'), '--volume blog_data'],
  ["a volume with another stack's label", volume('app_data', {}, 'app_eu'), /must be app/],
  ["another stack's network", network({}), '--network app_eu_net'],
  ['an alias there', network({ Aliases: ['db'] }), '--network app_eu_net --alias db'],
  ['a host name there', { ...network({}), container: { Hostname: 'db' } }, '--network app_eu_net --alias db'],
  ['an address there', network({ Skep: { Addresses: ['10.0.0.9'] } }), /--allow FixedAddress=10.0.0.9/],
  ['an option of an endpoint', network({ DriverOpts: { a: 'b' } }), '--network app_eu_net --allow NetworkOptions=a=b'],
  [
    "another stack's secret",
    container({ Secrets: [{ SecretID: 'keyid', SecretName: 'app_eu_key', File }] }),
    '--secret app_eu_key',
  ],
  [
    "another stack's config under a false name",
    container({ Configs: [{ ConfigID: 'confid', ConfigName: 'app_own', File }] }),
    '--config app_eu_conf',
  ],
  ["another stack's secret in a route", route('a.test=80 cert=app_eu_key'), /--secret app_eu_key/],
  ['a standby copy', volumeLabels({ 'skep.copies': '2' }), '--volume app_data'],
  [
    'a log address',
    { task: { LogDriver: { Name: 'gelf', Options: { 'gelf-address': 'udp://a.test:1' } } } },
    '--allow LogDriver=gelf --allow LogOptions=gelf-address',
  ],
  ['a port', port({ PublishedPort: 53, Protocol: 'udp' }), '--port 53/udp'],
  ['a chosen port of the host', port({ PublishMode: 'host' }), '--port auto'],
  ['a route', route('a.test/x=80 redirect-from=b.test'), '--route a.test/x --route b.test/x'],
  ['a redirect', route('a.test=80 redirect-to=b.test'), '--route a.test'],
  ['a certificate, which serves all paths', route('a.test/x=80 cert=app_cert'), /app --route a.test$/],
  ["another stack's passwords in a route", route('a.test=80 basic-auth=app_eu_key'), /--secret app_eu_key/],
  ["another stack's image", container({ Image: 'docker.io/library/app-eu-db:1' }), '--image app-eu-db'],
  ["another stack's image as a mount", mount({ Type: 'image', Source: 'app-eu-db' }), '--image app-eu-db'],
  [
    "another stack's image in pre_start",
    { service: { Skep: { PreStart: [{ Command: ['id'], Image: 'app-eu-db' }] } } },
    '--image app-eu-db',
  ],
  ['an image id', container({ Image: imageId }), /only admins may use ids/],
  [
    'a pinned image',
    extension({ FixedImage: { Builds: [{ Platform: 'linux/amd64', ID: imageId }] } }),
    '--image nginx',
  ],
  [
    "another stack's service as a dependency",
    { service: { Skep: { DependsOn: [{ Service: 'app_eu_db' }] } } },
    '--allow DependsOn=app_eu_db',
  ],
  ["a task's label", container({ Labels: { 'com.docker.swarm.task.id': 'x' } }), /only admins may set the label/],
]

const ipam = (name: string, subnets: string[]): Partial<NetworkSpec> => ({
  ipam: {
    driver: { name, options: {} },
    configs: subnets.map((subnet) => ({ subnet, range: '', gateway: '', auxAddresses: {} })),
  },
})

const networkRows: [Partial<NetworkSpec>, RegExp][] = [
  [{ driver: { name: 'macvlan', options: {} } }, /NetworkDriver=macvlan$/],
  [{ driver: { name: 'overlay', options: { encrypted: '', vni: '1' } } }, /app --allow NetworkOptions=vni=1$/],
  [{ ingress: true }, /ingress network/],
  [{ configFrom: 'other' }, /another network/],
  [ipam('default', ['10.9.0.0/24']), /Subnet=10.9.0.0\/24$/],
  [{ labels: { ...labelsOf('app'), 'skep.bridged': 'true' } }, /app --allow NetworkDriver=bridge$/],
  [ipam('plugin', []), /NetworkDriver=plugin$/],
  [{ name: 'proxy' }, /--network proxy$/],
  [{ labels: { ...labelsOf('app'), 'com.docker.swarm.predefined': 'true' } }, /only admins may set the label/],
]

describe('a deployer is refused', () => {
  for (const [name, parts, expected] of rows)
    it(`${name}, on every way to a spec`, async () => {
      const { control, store, update, grant, revoke } = await startTeam()
      const [plain, spec] = [specOf(), specOf(parts)]
      const check = async (work: Promise<unknown>): Promise<void> => {
        const message = await refusalOf(work)
        if (typeof expected !== 'string') return assert.match(message, expected)
        assert.equal(message.split('\n').at(-1), `An admin can grant that with: skep stack grant app ${expected}`)
      }
      // A rollback brings back no port or route that the service has lost.
      const isExposed = 'skep.http' in spec.labels || Boolean(spec.endpoint?.ports.length)
      const deployment = changes({ stack: 'app', services: [spec] })
      await check(control.createService(spec, ci))
      await check(control.plan(deployment, ci))
      await check(control.apply(deployment, undefined, ci))
      const { id } = await control.createService(plain, ci)
      await check(update(spec, ci))
      await check(control.apply(changes({ services: [spec] }), undefined, ci))

      if (typeof expected === 'string') {
        await grant('app', expected)
        await update(spec, ci)
        await revoke('app', expected)
        await check(update({ ...spec, mode: { kind: 'replicated', replicas: 0 } }, ci))
        const oneOff = control.createOneOff(
          { ref: id, command: ['id'], tty: false, openStdin: false, sharesVolumes: false },
          ci,
        )
        // A one-off has neither of these.
        if (name === 'a backup' || name === 'a standby copy') await control.removeService((await oneOff).serviceId, ci)
        else await check(oneOff)
        await check(control.runService(id, ci))
        await check(control.promoteService(id, ci))
        // No snapshot can have the volumes of some rows.
        const back = changes({ services: [plain] })
        await control.apply(back, (await control.plan(back, ci)).id, ci)
        if (!isExposed) await check(control.apply(changes({ stack: 'app', rollbackTo: 2 }), undefined, ci))
      }
      // Not even an admin can write some of these specs today.
      await store.update((tx) =>
        tx.update('service', {
          ...must(tx.get('service', id), 'it exists'),
          ...(isExposed && { spec }),
          previousSpec: spec,
        }),
      )
      await check(update(plain, ci, true))
      await check(control.apply(changes({ services: [plain], rolledBackServices: [plain.name] }), undefined, ci))
    })

  it('networks that are more than a plain overlay', async () => {
    const { control } = await startTeam()
    for (const [fields, expected] of networkRows) {
      const spec = networkSpec('app_net', { labels: labelsOf('app'), ...fields })
      assert.match(await refusalOf(control.createNetwork(spec, ci)), expected)
      assert.match(await refusalOf(control.apply(changes({ stack: 'app', networks: [spec] }), undefined, ci)), expected)
    }
  })

  it('with all that a deployment lacks in one command, which is never cut in a value', async () => {
    const { control } = await startTeam()
    const services = Array.from({ length: 400 }, (_, at) =>
      specOf(mount({ Type: 'bind', Source: `/srv/${at}/end` }), 'app', `s${at}`),
    )
    const plan = (count: number, actor = ci) =>
      control.plan(changes({ stack: 'app', services: services.slice(0, count) }), actor)
    assert.deepEqual((await refusalOf(plan(2))).split('\n'), [
      'service app_s0 needs the grant --path /srv/0/end',
      'service app_s1 needs the grant --path /srv/1/end',
      'An admin can grant that with: skep stack grant app --path /srv/0/end --path /srv/1/end',
    ])
    const long = await refusalOf(plan(400))
    assert.match(long, /\nand \d+ more\nAn admin .*\/end$/)
    assert.ok(long.length < 4000)
    assert.deepEqual((await plan(2, admin)).errors, [])
  })
})
