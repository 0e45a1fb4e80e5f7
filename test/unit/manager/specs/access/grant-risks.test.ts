import { strict as assert } from 'node:assert'
import { describeRisk } from '#manager/specs/access/grant-risks.js'
import { amountsToRoot } from '#model/access/root-grants.js'
import { stackLabel } from '#model/stacks/stack.js'
import { admin, changes, ci, fileOf, grantsIn, refusalOf, specOf, startTeam, volume } from './team.js'

const route = (text: string, stack: string, name?: string) => specOf({ labels: { 'skep.http': text } }, stack, name)

describe('a dangerous grant', () => {
  it('amounts to root if it reaches the host', () => {
    const root = `--path / --path /:ro --path /etc:ro --path /etc/cron.d --path /var --path /home/ada --path /home/ada/.ssh:ro
      --path /run/skep.sock:ro --path /srv/* --path /e*:ro --network host --allow Privileged --allow PidMode=host
      --allow CapabilityAdd --allow CapabilityAdd=SYS_* --allow Download --allow Download=localhost:80 --allow skep.backup.to
      --allow skep.backup.to=/* --allow skep.backup.to=/var/* --allow skep.backup.to=/etc/cron.d --allow skep.backup.to=s3:*
      --allow skep.backup.to=sftp:*`
    const harmless = `--path /srv/shop --path /etc/localtime:ro --path /srv/*:ro --path /home/ada/site --path /etcetera
      --network proxy --port 80 --allow CapabilityAdd=NET_ADMIN --allow Download=github.com --allow skep.backup.to=/mnt/b
      --allow skep.backup.to=/mnt/b/* --allow skep.backup.to=/var/backups --allow skep.backup.to=s3:https://s3.test/b/*`
    assert.deepEqual(
      grantsIn(root).filter((grant) => !amountsToRoot(grant)),
      [],
    )
    assert.deepEqual(grantsIn(harmless).filter(amountsToRoot), [])
  })

  it('names the stack that it takes something from', async () => {
    const { control, store, grant } = await startTeam()
    await control.createService(route('*.blog.test=80', 'blog'), admin)
    await control.createService(
      specOf(
        { container: { ...volume('ops_bin', {}, 'ops').container, Image: 'agent', Skep: { Privileged: true } } },
        'ops',
      ),
      admin,
    )
    await control.createService(
      specOf({ task: { Networks: [{ Target: 'app_eu_net', Aliases: ['api'] }] } }, 'app_eu', 'api'),
      admin,
    )
    await grant('app', '--path /srv/app --network app_eu_net')
    const rows: [string, RegExp][] = [
      ['--build app-eu-web', /^takes images from stack app_eu/],
      ['--build nginx', /^takes images from stacks app_eu, blog/],
      ['--build agent', /root.*a privileged service uses that image/],
      ['--volume ops_bin', /root.*a privileged service uses that volume/],
      ['--path /srv/app/sub:ro', /root.*symbolic link/],
      ['--route a.blog.test', /^takes a name from stack blog/],
      ['--route *.blog.test', /^takes a name from stack blog/],
      ['--alias api', /^takes a name from stack app_eu/],
      ['--secret *', /a secret of stack app_eu/],
      ['--allow skep.backup.secret', /a secret of stack app_eu/],
      ['--secret blog_password', /a secret of stack blog/],
      ['--volume app_eu_data-1', /a volume of stack app_eu/],
      ['--image app-eu-db', /an image of stack app_eu/],
      ...[
        '--build app-*',
        '--route app.test',
        '--route *.test',
        '--secret shared',
        '--path /srv/other',
        '--alias app',
      ].map((flag): [string, RegExp] => [flag, /^$/]),
    ]
    for (const [flag, expected] of rows)
      for (const one of grantsIn(flag))
        assert.match(describeRisk(store.view(), 'app', one, { namesStacks: true }) ?? '', expected, flag)
  })

  it('is marked if it covers all names, even before another stack has one', async () => {
    const { store } = await startTeam()
    await store.update((tx) => {
      for (const kind of ['service', 'secret'] as const) for (const { id } of tx.list(kind)) tx.remove(kind, id)
    })
    for (const one of grantsIn('--allow skep.backup.secret --allow skep.backup.secret=* --secret * --volume *'))
      assert.match(describeRisk(store.view(), 'app', one) ?? '', /^gives access to every (secret|volume)/, one.value)
    for (const one of grantsIn('--allow skep.backup.secret=restic --secret app_*'))
      assert.equal(describeRisk(store.view(), 'app', one), undefined)
  })

  it('is marked in a refusal, which also has the builds and names no other stack', async () => {
    const { control } = await startTeam()
    const spec = specOf({
      container: { Image: 'app-eu-web', Skep: { Privileged: true } },
      labels: { 'skep.http': 'a.test=80' },
    })
    const request = changes({ stack: 'app', services: [spec], builds: { images: ['app-eu-web'] } })
    assert.deepEqual((await refusalOf(control.plan(request, ci))).split('\n').slice(-3), [
      'WARNING: --build app-eu-web takes images from another stack, which can then be overwritten and no longer deployed.',
      'WARNING: --allow Privileged can make a deployer root on every node.',
      'An admin can grant that with: skep stack grant app --build app-eu-web --route a.test --allow Privileged',
    ])
  })

  it("is needed for a name that another stack's wildcard serves", async () => {
    const { control, grant, update } = await startTeam()
    await grant('app', '--route *.a.test')
    await control.createService(route('early.a.test=80', 'app'), ci)
    await control.createService(route('*.a.test=80', 'blog'), admin)
    await update(route('early.a.test=81', 'app'), ci)
    assert.match(
      await refusalOf(control.createService(route('late.a.test=80', 'app', 'late'), ci)),
      /WARNING: --route late.a.test takes a name/,
    )
    await grant('pr-*', '--route pr-*.a.test')
    await control.createService(route('pr-1.a.test=80', 'pr-1'), ci)
  })
})

describe("a deployer's new secret", () => {
  it('belongs to the stack that its name begins with', async () => {
    const { control } = await startTeam()
    const create = async (name: string) =>
      (await control.createSecret({ ...fileOf(name, ''), labels: {} }, ci)).spec.labels[stackLabel]
    assert.deepEqual([await create('app_db_password'), await create('pr-7_db_password')], ['app', 'pr-7'])
    assert.match(await refusalOf(create('db_password')), /as in STACK_db_password/)
    assert.match(
      await refusalOf(control.createSecret(fileOf('db_password', 'app'), ci)),
      /The name app_db_password needs no grant/,
    )
  })
})
