import { strict as assert } from 'node:assert'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine } from './support/run-line.js'

describe('settings on the command line', () => {
  let daemon: ManagerDaemon
  beforeEach(async () => {
    daemon = await startManagerDaemon(1)
  })
  afterEach(() => daemon[Symbol.asyncDispose]())

  const create = 'service create -d --no-resolve-image --name web'
  const deploy = 'stack deploy --detach --resolve-image never -c - shop'
  const run = (line: string, stdin = '') => runLine(line, { host: daemon.host, stdin })
  const succeed = async (line: string, stdin = ''): Promise<string> => {
    const { code, stdout, stderr } = await run(line, stdin)
    assert.equal(code, 0, stderr)
    await daemon.manager.quiet()
    return stdout + stderr
  }
  const specOf = async (name: string) => (await daemon.control.getService(name)).spec
  const fileWith = (keys: string, top = ''): string => `{services: {web: {image: "x:1", ${keys}}}, ${top}}`

  it('sets and removes labels by their flags', async () => {
    await succeed(`${create} --prefer-local --update-canary 1 --rebalance off --stop-on-disconnect 30s x:1`)
    const { labels, task } = await specOf('web')
    assert.deepEqual({ ...labels }, { 'skep.lb.prefer': 'local', 'skep.canary': '1', 'skep.rebalance': 'off' })
    assert.equal(task.container?.labels['skep.stop-on-disconnect'], '30s')
    await succeed('service update -d --prefer-local=false --update-canary 0 --stop-on-disconnect 0 web')
    const after = await specOf('web')
    assert.deepEqual([{ ...after.labels }, { ...after.task.container?.labels }], [{ 'skep.rebalance': 'off' }, {}])
  })

  it('stores values as older nodes read them, also from a client that sends them as typed', async () => {
    const stored = { 'skep.http': 'web.test=80 hsts=8760h', 'skep.autoscale': 'min=0,idle=24h' }
    await succeed(`${create} --http "web.test=80 hsts=365d" --autoscale min=0,idle=1d x:1`)
    assert.deepEqual({ ...(await specOf('web')).labels }, stored)
    const api = new EngineApi(new Client({ host: daemon.host }))
    const Labels = { 'skep.schedule': '@every 1d' }
    const TaskTemplate = { ContainerSpec: { Image: 'x:1' } }
    await api.services.create({ Name: 'job', Labels, TaskTemplate, Mode: { ReplicatedJob: {} } })
    assert.equal((await daemon.control.getService('job')).runs?.schedule, '@every 24h')
  })

  it('reads the keys of a stack as it reads the flags', async () => {
    const file = fileWith('x-http: web.test=80 hsts=365d, x-canary: "1,weight=10\u00a0%"')
    await succeed(deploy, file)
    assert.equal((await specOf('shop_web')).labels['skep.canary'], '1,weight=10%')
    assert.equal((await run(`${deploy} --plan`, file)).code, 0)
    await succeed(deploy, fileWith('x-canary: 0, x-autoscale: none'))
    assert.deepEqual(
      Object.keys((await specOf('shop_web')).labels).filter((label) => label.startsWith('skep.')),
      [],
    )
  })

  it('declares a cluster by a word or a mapping', async () => {
    for (const [value, label] of [
      ['true', 'true'],
      ['etcd', 'etcd'],
      ['{name: etcd, max_away: 2}', 'etcd,max-away=2'],
      ['{max_away: 2}', 'true,max-away=2'],
      ['false', undefined],
    ]) {
      await succeed(deploy, fileWith(`x-cluster: ${value}`))
      assert.equal((await specOf('shop_web')).labels['skep.cluster'], label)
    }
    assert.match((await run(deploy, fileWith('x-cluster: {max-away: 2}'))).stderr, /Did you mean max_away\?/)
  })

  it('shows for whom a cluster waits, and overrides that', async () => {
    const { manager } = daemon
    manager.agent.behave = ({ slot }) => (slot === 1 ? 'hang' : 'run')
    await succeed(`${create} --cluster true --replicas 3 x:1`)
    const wait = 'Scaling down web waits for web.1, because only 1 member of web may be away.'
    assert.ok((await succeed('service scale -d web=2')).includes(wait))
    await manager.pass(1_000, 1_000)
    assert.ok((await succeed('service ps web')).includes(`${wait} To risk the quorum, run "skep service proceed web".`))
    await succeed('service proceed web')
    assert.deepEqual(
      manager.running((await daemon.control.getService('web')).id).map(({ slot }) => slot),
      [2],
    )
    assert.match((await run('service proceed web')).stderr, /service web does not wait for a member/)
  })

  it('sets the traffic check of the containers from a mapping, and warns when it is taken away', async () => {
    const checkOf = async (keys: string): Promise<string | undefined> => {
      await succeed(deploy, fileWith(`x-traffic-check: ${keys}`))
      return (await specOf('shop_web')).task.container?.labels['skep.traffic-check']
    }
    assert.equal(await checkOf('{primary: yes, http: 8008/primary}'), 'primary=true,http=8008/primary')
    assert.equal(await checkOf('{test: "a, b", retries: 3}'), 'retries=3,test=a, b')
    assert.equal(await checkOf('{test: [CMD, a]}'), 'test=["CMD","a"]')
    assert.equal(
      await checkOf('{test: "a, b", replica: {test: "c, d"}, primary: true}'),
      'primary=true,replica-test=c, d,test=a, b',
    )
    assert.match((await run(deploy, fileWith('x-traffic-check: {tcp: 1, replica: {}}'))).stderr, /replica needs one of/)
    assert.match(
      (await run(deploy, fileWith('x-traffic-check: {tcp: 1, retry: 2}'))).stderr,
      /has the unknown key retry/,
    )
    assert.match(await succeed('service update -d --traffic-check none shop_web'), /loses its traffic check/)
  })

  it('refuses each protection that is off by a wrong label, in every command', async () => {
    const meant = {
      'skep.backup.schedule=@daily': /skep.backup.schedule has no effect. It belongs on a volume/,
      'skep.copies=2': /skep.copies has no effect. It belongs on a volume/,
      'skep.vulnerability-limit=high': /skep.vulnerability-limit has no effect. It belongs on a container/,
      'skep.stop-on-disconect=30s': /skep.stop-on-disconect has no effect. Did you mean skep.stop-on-disconnect\?/,
    }
    const labels = Object.keys(meant)
    const file = fileWith(`deploy: {labels: ${JSON.stringify(labels)}}`)
    await succeed('service create -d --no-resolve-image --name api x:1')
    for (const line of [
      `${deploy} --plan`,
      deploy,
      `${create} --label ${labels.join(' --label ')} x:1`,
      `service update -d --label-add ${labels.join(' --label-add ')} api`,
    ]) {
      const { code, stdout, stderr } = await run(line, file)
      assert.equal(code, 1, line)
      for (const refusal of Object.values(meant)) assert.match(stdout + stderr, refusal, line)
    }
    assert.equal((await daemon.control.listServices()).length, 1)
    assert.match(await succeed('service update -d --label-add skep.ours=1 api'), /skep has no such setting/)
  })

  it('lets a service keep such a label that it has', async () => {
    await succeed(`${create} x:1`)
    await daemon.manager.store.update((tx) => {
      const service = tx.byName('service', 'web') ?? assert.fail('no service')
      tx.update('service', { ...service, spec: { ...service.spec, labels: { 'skep.copies': '2' } } })
    })
    for (const command of ['scale -d web=2', 'restart -d web', 'update -d --env-add A=1 web'])
      await succeed(`service ${command}`)
  })

  it('refuses a schedule in the labels of the containers, so that the job does not run', async () => {
    const file = fileWith('labels: {skep.schedule: "0 3 * * *"}, deploy: {mode: replicated-job}')
    const { code, stderr } = await run(deploy, file)
    assert.match(stderr, /skep.schedule of its containers has no effect.*skep.schedule in "deploy.labels"/)
    assert.deepEqual([code, await daemon.control.listServices()], [1, []])
  })

  it('refuses the keys of a stack that are misplaced, misspelt or overridden', async () => {
    const keys = `x-HTTP: a.test=80, x-schedule: "@daily", x-owner: me, x-canary: 1, volumes: ["old:/old"],
      deploy: {x-rebalance: "off", update_config: {x-canary: 2}, labels: {skep.canary: "3"}}`
    const volumes = 'x-http: anchor, volumes: {data: {x-copies: 2}, old: {external: true, labels: {skep.copies: "2"}}}'
    const { stderr } = await run(`${deploy} --plan`, fileWith(keys, volumes))
    assert.deepEqual(stderr.match(/(?<=^standard input:[12]: ).*has no effect.*/gm)?.sort(), [
      'services.web.deploy.labels: skep.canary has no effect, because x-canary has another value: keep one of them',
      'services.web.deploy.update_config.x-canary has no effect. Did you mean x-canary directly in the service, beside its image?',
      'services.web.deploy.x-rebalance has no effect. Did you mean x-rebalance directly in the service, beside its image?',
      'services.web.x-HTTP has no effect. Did you mean x-http?',
      'services.web.x-schedule has no effect. Did you mean the label skep.schedule in "deploy.labels"?',
      `volumes.data.x-copies has no effect. Did you mean the label skep.copies in the volume's "labels"?`,
    ])
  })

  it('names an ambiguous zone for the labels of swarm-cronjob', async () => {
    assert.match(await succeed('swarm update --cronjob-zone BST'), /--cronjob-zone has the ambiguous time zone BST/)
  })

  it('warns in `stack config` of a value that a deployment would refuse', async () => {
    const said = await succeed('stack config -c -', fileWith('x-autoscale: "min=2,max=1,cpu=70%", x-canary: 0'))
    assert.deepEqual(said.match(/^WARNING: [^:]*/gm), ['WARNING: services.web.x-autoscale'])
  })
})
