import { strict as assert } from 'node:assert'
import { listDifferences } from '#cli/compose/moved-container.js'
import type { Container } from '#cli/migrate/containers/containers.js'
import { findOwnFiles, findRevived, selectFiles } from '#cli/migrate/containers/files.js'
import { orderOf } from '#cli/migrate/containers/health.js'
import { removeNetworks } from '#cli/migrate/containers/networks.js'
import { containerRequest } from '#cli/migrate/containers/request.js'
import type { Host, Swarms } from '#cli/migrate/hosts.js'
import type { Entry, Journal } from '#cli/migrate/journal.js'
import { listGroups } from '#cli/migrate/selection.js'
import type { Survey } from '#cli/migrate/survey.js'
import type { EngineApi } from '#client/engine.js'
import { migrationFindings } from '#daemon/doctor/migration-findings.js'
import type { ContainerInspectResponse, FilesystemChange, MountPoint } from '#model/engine-api/container.js'
import type { CreateRequest } from '#model/engine-api/create.js'
import { unitOfContainer, withoutOldHash } from '#model/hosts/moved-containers.js'

const host = { id: 'n1', name: 'h1', socket: '/var/run/docker.sock' } as Host
const anonymous = 'a'.repeat(64)
const stopped = { State: { Running: false } }

function container(name: string, details: ContainerInspectResponse = {}, on = host): Container {
  const unit = unitOfContainer(name, details.Config?.Labels)
  return { host: on, id: `${name}-id`, name, unit, details: { Name: `/${name}`, State: { Running: true }, ...details } }
}

const inProject = (project: string, labels: Record<string, string> = {}): ContainerInspectResponse => ({
  Config: { Labels: { 'com.docker.compose.project': project, 'com.docker.compose.oneoff': 'False', ...labels } },
})
const onNetwork = (name: string): ContainerInspectResponse => ({ NetworkSettings: { Networks: { [name]: {} } } })
const withVolume = (Name: string): ContainerInspectResponse => ({ Mounts: [{ Type: 'volume', Name }] })
const withBind = (Source: string): ContainerInspectResponse => ({ Mounts: [{ Type: 'bind', Source, RW: true }] })

describe('the containers that move together', () => {
  function groupsOf(standalone: Container[], ofSwarm?: Partial<Survey>): string[] {
    const journal = { entries: [], find: () => undefined } as unknown as Journal
    const survey = { services: [], networks: [], standalone, ...ofSwarm } as Survey
    return listGroups({ isLocal: !ofSwarm } as Swarms, survey, journal).map(({ names }) => names.join(' '))
  }

  it('are those that share a network, a volume, a directory, a namespace or a link', () => {
    const pairs: [ContainerInspectResponse, ContainerInspectResponse][] = [
      [onNetwork('front'), onNetwork('front')],
      [withVolume('data'), withVolume('data')],
      [withBind('/srv/data'), withBind('/srv/data')],
      [{}, { HostConfig: { NetworkMode: 'container:a-id' } }],
      [stopped, { HostConfig: { PidMode: 'container:a' } }],
      [{}, { HostConfig: { Links: ['/a:/b/db'] } }],
      [
        { ...withBind('/run/docker.sock'), Config: { Image: 'traefik:3' } },
        { Config: { Labels: { 'traefik.enable': 'true' } } },
      ],
    ]
    for (const [a, b] of pairs)
      assert.deepEqual(
        groupsOf([container('a', a), container('b', b), container('c')]),
        ['a b', 'c'],
        JSON.stringify(b),
      )
  })

  it("are not those that only share the default bridge or the host's own files", () => {
    for (const same of [onNetwork('bridge'), withBind('/var/run/docker.sock'), withBind('/etc/localtime')])
      assert.deepEqual(groupsOf([container('a', same), container('b', same)]), ['a', 'b'])
  })

  it('include a stopped project on the same volume, and a stopped container only if it starts at boot', () => {
    const idle = { ...withVolume('data'), ...stopped }
    const all = [
      container('db', withVolume('data')),
      container('old-web-1', { ...idle, ...inProject('old') }),
      container('waiting', { ...idle, HostConfig: { RestartPolicy: { Name: 'always' } } }),
      container('leftover', idle),
    ]
    assert.deepEqual(groupsOf(all), ['db old waiting', 'leftover'])
  })

  it("take a plain container for no part of a project, though it has the labels of the project's image", () => {
    assert.equal(unitOfContainer('/test-moved-to-skep', { 'com.docker.compose.project': 'blog' }), 'test')
  })

  it('go with a service if a chain of them reaches its network, and only on the same host', () => {
    const services = [{ ID: 's', Spec: { Name: 'site', TaskTemplate: { Networks: [{ Target: 'id' }] } } }]
    const all = [
      container('proxy', { NetworkSettings: { Networks: { front: {}, back: {} } } }),
      container('blog-web-1', { ...inProject('blog'), ...onNetwork('back') }),
      container('far', onNetwork('back'), { ...host, id: 'n2', name: 'h2' }),
    ]
    assert.deepEqual(groupsOf(all, { services, networks: [{ Id: 'id', Name: 'front' }] }), ['blog proxy site'])
  })

  it('start after their dependencies in the same project', () => {
    const service = (project: string, name: string, after = ''): Container =>
      container(
        `${project}-${name}`,
        inProject(project, { 'com.docker.compose.service': name, 'com.docker.compose.depends_on': after }),
      )
    const order = orderOf([service('a', 'web', 'db:service_healthy:false'), service('a', 'db'), service('b', 'db')])
    assert.deepEqual(order.get('a-web-id'), ['a-db-id'])
  })
})

describe('the request for a container that comes from Docker', () => {
  it('names anonymous and inherited volumes, and keeps the others as they were given', () => {
    const mount = (Name: string, Destination: string, RW = true): MountPoint => ({
      Type: 'volume',
      Name,
      Destination,
      RW,
    })
    const one = container('db', {
      HostConfig: {
        Binds: ['data:/data/:rw'],
        Mounts: [{ Type: 'volume', Target: '/cache', VolumeOptions: { NoCopy: true } }],
        VolumesFrom: ['store:ro'],
      },
      Mounts: [mount('data', '/data'), mount(anonymous, '/cache'), mount('files', '/files', false)],
    })
    const { Binds, Mounts, VolumesFrom } = containerRequest([one], one).HostConfig ?? {}
    assert.deepEqual([Binds, VolumesFrom], [['data:/data/:rw'], undefined])
    assert.deepEqual(Mounts, [
      { Type: 'volume', Source: anonymous, Target: '/cache', ReadOnly: false, VolumeOptions: { NoCopy: true } },
      { Type: 'volume', Source: 'files', Target: '/files', ReadOnly: true },
    ])
  })

  it("refers to other containers and to networks by their owners' names", () => {
    const joined = container('vpn', { Config: { Hostname: 'db' }, HostConfig: { NetworkMode: 'container:db-id' } })
    const linked = container('web', {
      HostConfig: { NetworkMode: 'f00', Links: ['/db-moved-to-skep:/web-moved-to-skep/sql'] },
      NetworkSettings: { Networks: { other: {}, front: { NetworkID: 'f00d' } } },
    })
    const all = [container('db'), joined, linked]
    const [first, second] = [containerRequest(all, joined), containerRequest(all, linked)]
    assert.deepEqual([first.HostConfig?.NetworkMode, first.Hostname], ['container:db', undefined])
    assert.deepEqual([second.HostConfig?.NetworkMode, second.HostConfig?.Links], ['front', ['db:sql']])
  })

  it('drops the hash of a network or volume only if skep would compute another', () => {
    const hashAfter = (version: string): string | undefined =>
      withoutOldHash({ 'com.docker.compose.config-hash': 'h', 'com.docker.compose.version': version })[
        'com.docker.compose.config-hash'
      ]
    assert.deepEqual(['2.39.1', '5.0.0'].map(hashAfter), [undefined, 'h'])
  })
})

describe("a container's own files", () => {
  const kinds = { C: 0, A: 1, D: 2 }
  const changesOf = (...lines: string[]): FilesystemChange[] =>
    lines.map((line) => ({ Kind: kinds[line[0] as 'C'], Path: line.slice(2) }))

  it('are copied without any mount, and a directory with many changes at once', () => {
    const lines = [
      ...['C /etc', 'C /etc/passwd', 'D /etc/motd', 'A /new', 'A /new/file'],
      ...['A /srv', 'A /srv/data', 'A /srv/key', 'C /tmp', 'D /tmp/old'],
      ...Array.from({ length: 30 }, (_, n) => `A /tmp/${n}`),
    ]
    const { copied, deleted } = selectFiles(changesOf(...lines), ['/srv/data'])
    assert.deepEqual(
      copied.map(({ path, isWhole }) => `${path} ${isWhole}`),
      ['/etc/passwd false', '/new true', '/srv/key true', '/tmp true'],
    )
    assert.deepEqual(deleted, ['/etc/motd', '/tmp/old'])
  })

  it('do not include a mount below a link', async () => {
    const containers = {
      changes: () => changesOf('C /usr', 'C /usr/lib', 'A /usr/lib/modules', 'A /key'),
      statPath: (_: string, path: string) => Promise.resolve({ linkTarget: path === '/lib' ? '/usr/lib' : '' }),
    }
    const one = container('vpn', { Mounts: [{ Type: 'bind', Destination: '/lib/modules' }] })
    const { copied } = await findOwnFiles({ containers } as unknown as EngineApi, one)
    assert.deepEqual(copied, [{ path: '/key', isWhole: true }])
  })

  it('are named if the return brings them back', () => {
    const inDocker = changesOf('A /queue', 'A /queue/1', 'A /queue/1/mail', 'A /queue/2', 'A /data', 'D /first')
    const inSkep = changesOf('A /queue', 'A /queue/2', 'D /first', 'D /setup')
    assert.deepEqual(findRevived(inDocker, inSkep, selectFiles(inDocker, ['/data'])), ['/queue/1', '/setup'])
  })
})

describe("a project's network that is gone already", () => {
  it('is not taken for another one whose id begins with its name', async () => {
    const removed: string[] = []
    const networks = {
      list: () => [
        { Id: 'db12', Name: 'other' },
        { Id: 'f00d', Name: 'front' },
      ],
      remove: (ref: string) => Promise.resolve(removed.push(ref)),
    }
    const entry = { Networks: ['db', 'front'].map((Name) => ({ Host: host.id, Network: { Name } })) } as Entry
    await removeNetworks({ ...host, docker: { networks } } as unknown as Host, 'docker', entry)
    assert.deepEqual(removed, ['f00d'])
  })
})

describe('a moved container beside its Compose file', () => {
  const image = { Env: ['PATH=/bin', 'MODE=plain'], Cmd: ['serve'], Volumes: { '/cache/': {} } }
  const moved: ContainerInspectResponse = {
    Config: {
      Hostname: '0123456789ab',
      Env: ['MODE=fast', 'PATH=/bin'],
      Cmd: ['serve'],
      Labels: { team: 'a', 'com.docker.compose.version': '1.29.2' },
    },
    HostConfig: {
      Binds: ['blog_data:/data:rw'],
      Mounts: [{ Type: 'volume', Source: anonymous, Target: '/cache' }],
      CapAdd: ['CAP_NET_ADMIN'],
      Memory: 1e9,
      MemorySwap: 2e9,
      PortBindings: { '80/tcp': [{ HostIp: '', HostPort: '8080' }] },
      RestartPolicy: { Name: 'no' },
      LogConfig: { Type: 'json-file', Config: { 'max-size': '1m' } },
    },
    NetworkSettings: { Networks: { blog_default: { Aliases: ['web', '0123456789ab'] } } },
  }
  const file = {
    Env: ['MODE=fast'],
    Labels: { team: 'a' },
    HostConfig: {
      Mounts: [{ Type: 'volume', Source: 'blog_data', Target: '/data' }],
      CapAdd: ['NET_ADMIN'],
      Memory: 1e9,
      PortBindings: { '80/tcp': [{ HostPort: '8080' }] },
      RestartPolicy: { Name: '' },
    },
    NetworkingConfig: { EndpointsConfig: { blog_default: { Aliases: ['blog-web-1', 'web'] } } },
  } satisfies CreateRequest

  it('is the same in another spelling, and with what the image and the engine have added', () => {
    assert.deepEqual(listDifferences(moved, file, image), [])
  })

  it('differs in what the file has added, changed or removed', () => {
    const edits: [string, CreateRequest][] = [
      ['Env', { Env: [] }],
      ['Cmd', { Cmd: ['other'] }],
      ['Labels', { Labels: {} }],
      ['Hostname', { Hostname: 'web' }],
      ['Healthcheck', { Healthcheck: { Test: ['CMD', 'true'] } }],
      ['Memory', { HostConfig: { Memory: 0 } }],
      ['CapAdd', { HostConfig: { CapAdd: [] } }],
      ['PortBindings', { HostConfig: { PortBindings: {} } }],
      ['RestartPolicy', { HostConfig: { RestartPolicy: { Name: 'always' } } }],
      ['LogConfig', { HostConfig: { LogConfig: { Type: 'local' } } }],
      ['SecurityOpt', { HostConfig: { SecurityOpt: ['no-new-privileges:true'] } }],
      ['TmpfsTargets', { HostConfig: { Tmpfs: { '/run': '' } } }],
      ['Mounts', { HostConfig: { Mounts: [] } }],
      ['Mounts', { HostConfig: { Mounts: [{ Source: 'blog_data', Target: '/data', ReadOnly: true }] } }],
      ['Networks', { NetworkingConfig: { EndpointsConfig: { blog_default: { Aliases: ['blog-web-1', 'www'] } } } }],
    ]
    for (const [key, edit] of edits) {
      const request = { ...file, ...edit, HostConfig: { ...file.HostConfig, ...edit.HostConfig } }
      assert.deepEqual(listDifferences(moved, request, image), [key])
    }
  })
})

describe('a project that Docker runs again after its move', () => {
  it('is a problem, with the command that stops it', () => {
    const state = { Names: ['blog'], Services: [], Phase: 'in-skep' as const, IsLocal: true }
    assert.deepEqual(
      migrationFindings([state], [], () => true),
      [],
    )
    assert.match(
      JSON.stringify(migrationFindings([state], ['blog'], () => true)),
      /runs blog again.*migrate compose blog/,
    )
  })
})
