import { strict as assert } from 'node:assert'
import { scaleService } from '#manager/specs/scale-service.js'
import { slotCountOf } from '#model/data/local-volumes.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine } from './support/run-line.js'

describe('automatic scaling on the command line', () => {
  let daemon: ManagerDaemon
  let beforeInspect: () => Promise<void>
  beforeEach(async () => {
    beforeInspect = () => Promise.resolve()
    daemon = await startManagerDaemon(2, (control) => ({
      ...control,
      getService: (ref) => beforeInspect().then(() => control.getService(ref)),
    }))
  })
  afterEach(() => daemon[Symbol.asyncDispose]())

  const run = (line: string, stdin = '') => runLine(line, { host: daemon.host, stdin })
  const succeed = async (line: string, stdin = ''): Promise<string> => {
    const { code, stdout, stderr } = await run(line, stdin)
    assert.equal(code, 0, stderr)
    await daemon.manager.pass(10_000, 1_000)
    return stdout + stderr
  }
  const replicasOf = async (name: string) => slotCountOf((await daemon.control.getService(name)).spec)
  const scale = async (name: string, replicas: number): Promise<void> => {
    const { id } = await daemon.control.getService(name)
    const decision = { timeMs: 0, kind: 'scale-up', reason: 'a test' }
    await daemon.manager.store.update((tx) => scaleService(tx, id, replicas, decision))
    await daemon.manager.quiet()
  }
  const create = 'service create --no-resolve-image --name web'
  const byCpu = '--limit-cpu 1 --autoscale min=2,max=10,cpu=70%'

  it('refuses settings that cannot work, and names the right form', async () => {
    for (const [flags, message] of [
      ['min=5,max=2,cpu=70%', /min=5 is above max=2: .*min=2,max=10/],
      ['max=2,cpu=70%', /cpu=70% needs a reservation or limit .*--reserve-cpu/],
      ['max=2,memory=70% --limit-cpu 1', /memory=70% needs a reservation or limit .*--reserve-memory/],
      ['max=2,cpu=0.7', /cpu needs a percentage .*cpu=70%/],
      ['max=2,requests=5', /counted at an HTTP route.*--http/],
      ['max=2,requests=0', /requests=100/],
      ['max=2', /needs a target/],
      ['cpu=70%', /a target needs max/],
      ['max=-1,cpu=70%', /max needs a number/],
      ['max=2,max=3', /max is given twice/],
      ['maximum=2', /unknown key "maximum": use min, max/],
      ["''", /write KEY=VALUE/],
      ['min=0', /min=0 needs .*idle=10m/],
      ['idle=10m', /idle needs min=0/],
      ['min=0,idle=10', /idle needs a duration/],
      ['min=0,idle=10m -p target=80,mode=host', /nothing would wake it/],
      ['max=2,cpu=70% --limit-cpu 1 --mode global', /global services and jobs/],
      ['max=2,cpu=70% --limit-cpu 1 --mode replicated-job', /global services and jobs/],
      ['max=2,cpu=70% --limit-cpu 1 --mount src=db,dst=/db', /2 replicas would write to the local volume db/],
    ] as const) {
      const { code, stderr } = await run(`${create} -d --autoscale ${flags} x:1`)
      assert.notEqual(code, 0, flags)
      assert.match(stderr, message)
    }
    await succeed(`${create} -d ${byCpu} --mount src=db{{.Task.Slot}},dst=/db x:1`)
    assert.match((await run('service update -d --limit-cpu 0 web')).stderr, /needs a reservation or limit/)
  })

  it('shows the range, and says that a number given by hand has no effect', async () => {
    await succeed(`${create} -d ${byCpu} x:1`)
    assert.equal(await succeed('service ls --format {{.Replicas}}'), '2/2 (auto 2-10)\n')
    assert.match(await succeed('service inspect --pretty web'), /Replicas:\t2\n Autoscale:\tmin=2,max=10,cpu=70%\n/)
    const { code, stderr } = await run('service scale web=5')
    assert.equal(code, 1)
    assert.match(stderr, /web: it scales automatically from 2 to 10\. .*--autoscale none/)
    assert.match(await succeed('service update -d --replicas 5 web'), /web has 2 replicas, not 5: it scales/)
    assert.doesNotMatch(await succeed('service update -d --autoscale min=3,max=4,cpu=70% web'), /replicas/)
    await succeed('service update -d --autoscale none web')
    assert.equal(await succeed('service ls --format {{.Replicas}}'), '3/3\n')
    await succeed('service scale -d web=5')
    assert.equal(await replicasOf('web'), 5)
  })

  it('wakes a sleeping service whose label is removed, unless it is to stay at zero', async () => {
    await succeed(`${create} -d --http web.test=80 --replicas 0 x:1`)
    for (const [flags, replicas] of [
      ['--replicas 0', 0],
      ['', 1],
    ] as const) {
      await succeed('service update -d --autoscale min=0,idle=10m web')
      await succeed(`service update -d --autoscale none ${flags} web`)
      assert.equal(await replicasOf('web'), replicas)
    }
  })

  it('keeps the replicas through deployments, as their plans say', async () => {
    const file = (image: string, max = 10): string =>
      `services: {web: {image: "${image}", x-autoscale: "min=2,max=${max},cpu=70%", deploy: {resources: {limits: {cpus: "1"}}}}}`
    const deploy = 'stack deploy --resolve-image never -c - shop'
    const plan = (text: string) => run(`${deploy} --plan`, text)
    assert.match((await plan(file('x:1'))).stdout, /starts 2 tasks/)
    await succeed(deploy, file('x:1'))
    await scale('shop_web', 6)
    assert.equal((await plan(file('x:1'))).code, 0)
    assert.match((await plan(file('x:2'))).stdout, /^web: image x:1 → x:2 \(restarts 6 tasks/)
    assert.doesNotMatch(await succeed(deploy, file('x:2')), /replicas, not 1/)
    assert.equal(await replicasOf('shop_web'), 6)
    assert.match((await plan(file('x:2', 4))).stdout, /replicas 6 → 4/)
    await succeed(deploy, file('x:2', 4))
    assert.equal(await replicasOf('shop_web'), 4)
  })

  it('ends the wait for a service that goes on scaling', async () => {
    let inspections = 0
    beforeInspect = async () => {
      await daemon.manager.quiet()
      if (++inspections < 5) return
      assert.ok(inspections < 100, 'the command still waits')
      daemon.manager.agent.behave = () => 'hang'
      await scale('web', 3 + (inspections % 2))
    }
    assert.match(await succeed(`${create} ${byCpu} x:1`), /converged/)
  })
})
