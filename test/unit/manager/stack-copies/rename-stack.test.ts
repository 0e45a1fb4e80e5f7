import { strict as assert } from 'node:assert'
import { renameStack } from '#manager/stack-copies/rules/copy/rename-stack.js'
import { validateAnnotations } from '#manager/specs/annotations-validate.js'
import { foreseeHostnames } from '#model/networks/task-hostnames.js'
import { networkSpec } from '../../../support/cluster/objects.js'
import { describeShop, stackService } from '../../../support/data/copied-stack.js'

function renameMounts(mounts: string[], sources: Parameters<typeof describeShop>[1]) {
  const Mounts = mounts.map((Source, at) => ({
    Type: Source.startsWith('/') ? 'bind' : 'volume',
    Source,
    Target: `/${at}`,
  }))
  const { objects, volumes } = renameStack(
    describeShop({ services: [stackService('db', { container: { Mounts } })] }, sources),
    'copy',
  )
  return {
    mounts: objects.services[0]?.task.container?.mounts.map(({ source, volume }) =>
      `${source} ${volume?.subpath ?? ''}`.trim(),
    ),
    volumes: Object.fromEntries([...volumes].map(([from, { name }]) => [from, name])),
  }
}

describe('the renaming of a stack for a copy', () => {
  it('gives the copy its own external objects, and follows every reference', () => {
    const web = stackService('web', {
      labels: { 'skep.http': 'shop.example.com=80 basic-auth=key', 'compose.container-name': 'front' },
      container: { Secrets: [{ SecretID: 'old', SecretName: 'key', File: { Name: 'key' } }] },
      task: { Networks: [{ Target: 'proxy', Aliases: ['web'] }] },
      service: { Skep: { DependsOn: [{ Service: 'shop_migrate' }] } },
    })
    const secrets = [{ name: 'key', labels: {}, data: new Uint8Array(1) }]
    const given = { services: [web, stackService('migrate')], secrets, networks: [networkSpec('proxy')] }
    const { objects } = renameStack(
      describeShop({ ...given, external: ['key', 'proxy'], completed: ['shop_migrate'] }),
      'copy',
    )
    const { task, before, labels } = objects.services[0] ?? assert.fail()
    assert.deepEqual([objects.external, objects.completed], [[], ['copy_migrate']])
    assert.equal(before?.dependsOn[0]?.service, 'copy_migrate')
    assert.equal(labels['skep.http'], 'shop.example.com=80 basic-auth=copy_key')
    assert.deepEqual(
      task.container?.secrets.map(({ id, name, file }) => [id, name, file?.name]),
      [['', 'copy_key', 'key']],
    )
    assert.equal(task.networks[0]?.target, 'copy_proxy')
    assert.deepEqual(task.networks[0].aliases.slice(0, 4), ['web', 'shop_web', 'front', 'web.proxy'])
  })

  it("withholds an admin's secret that only opens the repository of a volume", () => {
    const secrets = [{ name: 's3', labels: {}, data: new Uint8Array(1) }]
    const backup = describeShop({ services: [stackService('db')], secrets, external: ['s3'] })
    assert.deepEqual(renameStack(backup, 'copy').objects.secrets, [])
  })

  it("keeps the host names of a cluster's members", () => {
    const db = stackService('db', { container: { Hostname: '{{ .Service.Name }}-{{.Task.Slot}}' } })
    assert.deepEqual(renameStack(describeShop({ services: [db] }), 'copy').objects.services.flatMap(foreseeHostnames), [
      'shop_db-1',
    ])
  })

  it('keeps an external volume apart from one of the same short name', () => {
    const { mounts, volumes } = renameMounts(['data', 'shop_data'], [{ name: 'data' }, { name: 'shop_data' }])
    assert.deepEqual(mounts, [volumes['data'], 'copy_data'])
    assert.match(volumes['data'] ?? '', /^copy_data\w{8}$/)
  })

  it('restores each slot to the volume that its template names', () => {
    const templates = ['shop_db-1', '{{.Service.Name}}-{{.Task.Slot}}', '/srv/{{.Task.Slot}}/wal']
    assert.deepEqual(
      renameMounts(templates, [{ name: 'shop_db-1' }, { name: 'shop_db-2' }, { name: 'd', path: '/srv/1/wal' }]),
      {
        mounts: ['copy_db-1', 'copy_db-{{.Task.Slot}}', 'copy_srv-{{.Task.Slot}}-wal'],
        volumes: { 'shop_db-1': 'copy_db-1', 'shop_db-2': 'copy_db-2', d: 'copy_srv-1-wal' },
      },
    )
  })

  it('turns bound directories, their parts and bound files into volumes', () => {
    const sources = [
      { name: 'd', path: '/srv/app' },
      { name: 'f', path: '/srv/a.db', isFile: true },
    ]
    const { mounts } = renameMounts(['/srv/app/', '/srv/app/uploads', '/srv/a.db', '/etc/localtime'], sources)
    assert.deepEqual(mounts, ['copy_srv-app', 'copy_srv-app uploads', 'copy_srv-a.db file', '/etc/localtime'])
  })

  it('shortens long names to distinct ones, and refuses a name that leaves no room', () => {
    const backup = describeShop({ services: ['1', '2'].map((end) => stackService('x'.repeat(55) + end)) })
    const { services } = renameStack(backup, 'a-longer-name').objects
    services.forEach(validateAnnotations)
    assert.notEqual(services[0]?.name, services[1]?.name)
    assert.throws(() => renameStack(backup, 'c'.repeat(55)), /use at most 54 characters/)
  })
})
