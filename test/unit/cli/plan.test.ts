import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine, type LineOptions } from './support/run-line.js'

const file = (web: string, more = ''): string => `
services:
  web:
    image: x:${web}
    volumes: [data:/data]
    configs: [site]
    deploy: {replicas: 6, labels: {skep.volume-policy: fresh}, update_config: {order: start-first}}
  db: {image: "x:1", deploy: {labels: {tier: back}}}
${more}
configs: {site: {content: one}}
volumes: {data: {}}
`
const stack = (flags = ''): string => `stack deploy --resolve-image never ${flags} -c - shop`

describe('a plan', () => {
  let daemon: ManagerDaemon
  beforeEach(async () => {
    daemon = await startManagerDaemon(3)
  })
  afterEach(() => daemon[Symbol.asyncDispose]())

  const run = (line: string, stdin = '', options: LineOptions = {}): ReturnType<typeof runLine> =>
    runLine(line, { host: daemon.host, stdin, ...options })
  /** The lines of a plan without its id, and the exit code. Fails if making it changed anything. */
  const plan = async (line: string, stdin = ''): Promise<{ code: number; lines: string[]; id: string }> => {
    const { index } = daemon.manager.store.view()
    const { code, stdout, stderr } = await run(line, stdin)
    assert.equal(daemon.manager.store.view().index, index, 'a plan writes nothing')
    assert.equal(stderr, '')
    const lines = stdout.trimEnd().split('\n')
    const id = /^Plan (\w+): /.exec(lines.at(-1) ?? '')?.[1] ?? ''
    return { code, lines: id === '' ? lines : lines.slice(0, -1), id }
  }
  const deployed = async (text: string): Promise<void> => {
    const { code, stderr } = await run(stack(), text)
    assert.equal(code, 0, stderr)
    await daemon.manager.pass(3_000, 500)
  }

  it('names the ports, mounts, variables and settings that change, and no value of a variable', async () => {
    const withKeys = (keys: string): string => `{services: {web: {image: "x:1", ${keys}}}, volumes: {old: {}, new: {}}}`
    await run('network create --driver overlay --ingress ingress')
    await deployed(withKeys('ports: ["81:80"], volumes: ["old:/d"], environment: {A: hunter1, B: same}'))
    const next = `ports: ["82:80/udp"], volumes: ["new:/d\\e"], environment: {A: hunter2, B: same, C: c, D: d, E: e},
      x-rebalance: "off", pre_start: [{command: migrate}]`
    const { lines } = await plan(stack('--plan'), withKeys(next))
    assert.deepEqual(/^web: (.*) \(restarts/m.exec(lines.join('\n'))?.[1]?.split(', ').sort(), [
      'adds port 82:80/udp',
      'adds volume new at /d?',
      'drops port 81:80',
      'drops volume old at /d',
      'env A and C and D and 1 more',
      'label skep.rebalance',
      'pre_start',
    ])
  })

  it('writes N for the slot in the name of a volume', async () => {
    await deployed(
      '{services: {web: {image: "x:1", volumes: ["own:/d"]}}, volumes: {own: {name: "own.{{.Task.Slot}}"}}}',
    )
    const { lines } = await plan(stack('--plan'), '{services: {web: {image: "x:1"}}}')
    assert.match(lines.join('\n'), /^web: drops volume own\.N at \/d /m)
  })

  it("keeps a name that begins like the stack's", async () => {
    const { lines } = await plan(stack('--plan'), '{services: {shop_db: {image: "x:1"}, workshop_web: {image: "x:1"}}}')
    assert.deepEqual(lines.slice(1), ['shop_db: new (starts 1 task)', 'workshop_web: new (starts 1 task)'])
  })

  it('says what a deployment does, by the scheduler, and writes nothing', async () => {
    assert.deepEqual((await plan(stack('--plan'), file('1'))).lines, [
      'config site: new',
      'network default: new',
      'db: new (starts 1 task)',
      'web: new (starts 6 tasks)',
    ])
    await deployed(file('1'))
    const same = await plan(stack('--plan'), file('1'))
    assert.deepEqual([same.code, same.lines], [0, ['Nothing to do.']])

    const next = file('2', '  api: {image: "x:1", deploy: {resources: {reservations: {memory: 9G}}}}')
      .replace('tier: back', 'tier: front')
      .replace('content: one', 'content: two')
    const { code, lines } = await plan(stack('--plan'), next)
    assert.equal(code, 2)
    assert.deepEqual(lines, [
      'config site: new content',
      'api: new (starts 1 task). New tasks cannot start yet: no suitable node (insufficient memory on 3 nodes)',
      'db: label tier only (no restart)',
      'web: image x:1 → x:2, content of config site (restarts 6 tasks, one at a time, start-first; named volumes are kept)',
    ])
    const pruned = await plan(stack('--plan --prune'), 'services: {db: {image: "x:1", deploy: {labels: {tier: back}}}}')
    assert.deepEqual(pruned.lines, ['web: removed (stops 6 tasks; named volumes are kept)', 'config site: removed'])
  })

  it('says that the old task stops first if the new one has no room beside it', async () => {
    const limited = (version: number, replicas: number): string =>
      `services: {web: {image: "x:${version}", deploy: {replicas: ${replicas}, placement: {max_replicas_per_node: 1}, update_config: {order: start-first}}}}`
    await deployed(limited(1, 2))
    assert.match((await plan(stack('--plan'), limited(2, 2))).lines.join('\n'), /, start-first\)$/)
    await deployed(limited(1, 3))
    const { lines } = await plan(stack('--plan'), limited(2, 3))
    assert.equal(lines[0], 'web: image x:1 → x:2 (restarts 3 tasks, one at a time)')
    assert.match(lines[1] ?? '', /stop-first instead of start-first\. No node has room for a second task/)
  })

  it('is the same for one service', async () => {
    await deployed(file('1'))
    assert.deepEqual(await plan('service update --plan --replicas 8 shop_web').then(({ lines }) => lines), [
      'shop_web: replicas 6 → 8 (starts 2 tasks)',
    ])
    assert.equal((await plan('service update --plan --replicas 6 shop_web')).code, 0)
  })

  it('says what tasks wait for, and that they find no address', async () => {
    const text = (web: string): string => `
services:
  db: {image: "x:${web}", deploy: {replicas: 2}, networks: [small]}
  web: {image: "x:${web}", networks: [small], depends_on: {db: {condition: service_healthy}}, pre_start: [{command: migrate}]}
networks: {small: {ipam: {config: [{subnet: 10.9.0.0/29}]}}}
`
    assert.deepEqual((await plan(stack('--plan'), text('1'))).lines, [
      'network small: new',
      'db: new (starts 2 tasks)',
      'web: new (starts 1 task, waits until db is healthy and its pre_start has completed)',
    ])
    await deployed(text('1').replace(/, pre_start.*]/, ''))
    await daemon.manager.pass(5_000, 500)
    // All five addresses of the subnet are in use: two for the services, three for tasks.
    assert.deepEqual((await plan('service update --plan --replicas 3 shop_db')).lines, [
      'shop_db: replicas 2 → 3 (starts 1 task). New tasks cannot start yet: no address is free in subnet 10.9.0.0/29 (6 in use)',
    ])
    assert.deepEqual((await plan('service update --plan --image x:2 shop_db')).lines, [
      'shop_db: image x:1 → x:2 (restarts 2 tasks, one at a time)',
    ])
    const next = await plan(stack('--plan'), text('2').replace(/, pre_start.*]/, ''))
    assert.equal(next.lines[1], 'web: image x:1 → x:2 (restarts 1 task, waits until db is healthy)')
  })

  it('knows that new credentials for the image replace no running task', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'skep-plan-'))
    try {
      const environment = { DOCKER_CONFIG: folder }
      const login = (password: string): void => {
        const auth = Buffer.from(`ann:${password}`).toString('base64')
        writeFileSync(join(folder, 'config.json'), JSON.stringify({ auths: { 'reg.test': { auth } } }))
      }
      const text = 'services: {web: {image: "reg.test/x:1"}}'
      const made = async (flags: string): Promise<string> => {
        const { stdout, stderr } = await run(stack(`--with-registry-auth ${flags}`), text, { environment })
        assert.equal(stderr, '')
        await daemon.manager.pass(3_000, 500)
        return stdout.split('\n')[0] ?? ''
      }
      login('one')
      await made('')
      assert.equal(await made('--plan'), 'Nothing to do.')
      const [before] = daemon.manager.store.view().list('task')
      login('two')
      assert.equal(await made('--plan'), 'web: registry credentials only (no restart)')
      await made('')
      const tasks = daemon.manager.store.view().list('task')
      assert.deepEqual([tasks.length, tasks[0]?.id], [1, before?.id])
      assert.equal(await made('--plan'), 'Nothing to do.')
    } finally {
      rmSync(folder, { recursive: true })
    }
  })

  it('names all mistakes at once, and nothing is changed', async () => {
    const wrong = `services: {a: {image: "x:1", ports: ["80:80"]}, b: {image: "x:1", ports: ["81:81"]}}`
    const { index } = daemon.manager.store.view()
    const { code, stderr } = await run(stack(), wrong)
    assert.equal(code, 1)
    assert.match(stderr, /^service shop_a: service needs ingress network/m)
    assert.match(stderr, /^service shop_b: service needs ingress network/m)
    assert.match(stderr, /Nothing was changed/)
    assert.equal(daemon.manager.store.view().index, index)
    assert.equal((await run(stack('--plan'), wrong)).code, 1)
  })

  it('names the line and the key of a constraint that the managers would refuse', async () => {
    const wrong = `services: {b: {image: "x:1", deploy: {placement: {constraints: ["nonsense"]}}}}`
    const { code, stderr } = await run(stack(), wrong)
    assert.equal(code, 1)
    assert.match(stderr, /^standard input:1: services\.b\.deploy\.placement: invalid constraint: "nonsense"/)
  })

  it('is deployed only if the cluster has not moved on', async () => {
    await deployed(file('1'))
    const { id } = await plan(stack('--plan'), file('2'))
    assert.equal((await plan(stack('--plan'), file('2'))).id, id)
    await run('service scale --detach shop_web=5')
    await daemon.manager.pass(2_000, 500)
    const refused = await run(stack(`--if-plan ${id}`), file('2'))
    assert.equal(refused.code, 1)
    assert.match(refused.stderr, /this is no longer plan .* Nothing was changed/)
    const now = await plan(stack('--plan'), file('2'))
    assert.equal((await run(stack(`--if-plan ${now.id}`), file('2'))).code, 0)
  })

  it('is shown on a terminal, which asks only about concerns', async () => {
    await deployed(file('1'))
    const folder = mkdtempSync(join(tmpdir(), 'skep-plan-'))
    try {
      const path = join(folder, 'compose.yml')
      const answered = async (answer: string, flags = ''): Promise<[number, boolean, boolean]> => {
        const line = stack(flags).replace('-c -', `-c ${path}`)
        const { code, stdout } = await run(line, answer, { terminal: true })
        return [code, stdout.includes('Deploy this? [y/N]'), stdout.includes('Updating service')]
      }
      writeFileSync(path, file('2', '  site: {image: "x:1", x-http: "a.test=80 allow=10.0.0.0/8"}'))
      assert.deepEqual(await answered(''), [0, false, true])
      await daemon.manager.pass(3_000, 500)
      writeFileSync(path, file('2', '  site: {image: "x:1", x-http: a.test=80}'))
      assert.deepEqual(await answered('n\n'), [1, true, false])
      assert.deepEqual(await answered('y\n', '--yes'), [1, false, false])
      assert.deepEqual(await answered('y\n'), [0, true, true])
    } finally {
      rmSync(folder, { recursive: true })
    }
  })
})
