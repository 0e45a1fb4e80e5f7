import { strict as assert } from 'node:assert'
import { noPaths } from '#cli/stack/paths/decide.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { ensurePredefinedNetworks } from '#manager/allocator/initial-networks.js'
import type { Service } from '#model/service.js'
import { isWanted } from '#model/task.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine } from './support/run-line.js'

describe('a Compose file in a stack with the defaults', () => {
  let daemon: ManagerDaemon
  let api: EngineApi
  beforeEach(async () => {
    daemon = await startManagerDaemon(1)
    api = new EngineApi(new Client({ host: daemon.host }))
    daemon.manager.agent.behave = ({ spec }) => (spec.container?.image === 'once' ? 'complete' : 'run')
    await api.networks.create({ Name: 'ingress', Driver: 'overlay', Ingress: true })
    await daemon.manager.store.update((tx) => ensurePredefinedNetworks(tx, daemon.manager.ids))
  })
  afterEach(() => daemon[Symbol.asyncDispose]())

  const skep = (line: string | string[], stdin = ''): ReturnType<typeof runLine> =>
    runLine(line, { host: daemon.host, stdin, environment: { DOCKER_CONFIG: '/nowhere' } })
  async function run(line: string, stdin = ''): Promise<string> {
    const { code, stdout, stderr } = await skep(line, stdin)
    assert.equal(code, 0, stderr)
    await daemon.manager.pass(30_000, 2_000)
    return stdout + stderr
  }
  const deploy = (services: string, rest = ''): Promise<string> =>
    run('stack deploy --resolve-image never -c - homepage', `services: {${services}}\n${rest}`)
  const turnOn = (): Promise<unknown> =>
    api.plans.apply({ Stack: 'homepage', Defaults: true, Networks: [{ Name: 'homepage_default', Driver: 'overlay' }] })
  const view = () => daemon.manager.store.view()
  const service = (name: string): Service => view().byName('service', `homepage_${name}`) ?? assert.fail(`no ${name}`)
  const tasksOf = (name: string) => view().tasksByService(service(name).id)
  const mountsOf = (name: string) => service(name).spec.task.container?.mounts ?? []
  const outcomeOf = (name: string): string | undefined => service(name).rollouts?.recent.at(-1)?.outcome

  const staysFailed = 'deploy: {update_config: {failure_action: pause}}'

  it('runs a program without "restart" once, and again only when it changes', async () => {
    await turnOn()
    const file = (seed: string): string => `seed: {image: once, ${seed}}, web: {image: app, depends_on: [seed]}`
    await deploy(file(''))
    await deploy(file(''))
    assert.deepEqual([tasksOf('seed').length, tasksOf('web').length, outcomeOf('seed')], [1, 1, 'completed'])
    await deploy(file('command: more'))
    await run('stack rollback homepage')
    assert.equal(tasksOf('seed').length, 2)
  })

  it('follows "restart" when it is added or taken out', async () => {
    await turnOn()
    await deploy(`seed: {image: once, restart: always, ${staysFailed}}`)
    assert.ok(tasksOf('seed').length > 1)
    await deploy('seed: {image: once}')
    assert.ok(!tasksOf('seed').some(isWanted))
  })

  it('fails for a server that ends, and starts it again with the next deployment', async () => {
    await turnOn()
    const web = `web: {image: once, ports: ["80:80"], ${staysFailed}}`
    await deploy(web)
    assert.deepEqual([outcomeOf('web'), tasksOf('web').length], ['failed', 1])
    daemon.manager.agent.behave = () => 'run'
    await deploy(web)
    assert.equal(outcomeOf('web'), 'completed')
  })

  it('brings back a worker whose next version has ended at once', async () => {
    await turnOn()
    await deploy('worker: {image: app}')
    await deploy('worker: {image: once}')
    await run('stack rollback homepage')
    assert.equal(daemon.manager.running(service('worker').id).length, 1)
  })

  it('gives a service that was deployed with the meaning of Swarm the spec of a new one, and says so', async () => {
    const keys = `{image: app, environment: {A: "{{json .}}"}, tmpfs: ["/run:exec,size=1m", /tmp],
      volumes: ["/var/run/docker.sock:/s"]}`
    await deploy(`old: ${keys}`)
    await turnOn()
    const file = `old: ${keys}, fresh: ${keys}`
    const { stdout } = await skep('stack deploy --plan --resolve-image never -c - homepage', `services: {${file}}`)
    assert.match(stdout, /^old: .*options of tmpfs \/run and \/tmp.*restart policy.* \(restarts 1 task/m)
    assert.match(await deploy(file), /homepage_old gets skep's socket in place of/)
    const [old, fresh] = ['old', 'fresh'].map((name) => ({ ...service(name).spec.task, networks: [] }))
    assert.deepEqual(old, fresh)
    await deploy(file)
    assert.equal(tasksOf('old').length, 2)
  })

  it('passes on the options of a tmpfs, also those that are added later', async () => {
    await turnOn()
    await deploy('web: {image: app, tmpfs: [/run]}')
    await deploy('web: {image: app, tmpfs: ["/run:exec,uid=33,mode=0700,size=10%"]}')
    assert.deepEqual(mountsOf('web')[0]?.tmpfs?.options, ['exec', 'uid=33', 'mode=0700', 'size=10%'])
  })

  it("gets skep's socket for Docker's, unless x-paths says otherwise", async () => {
    await turnOn()
    const file = 'proxy: {image: app, volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]}'
    assert.match(await deploy(file), /homepage_proxy gets skep's socket in place of \/var\/run\/docker\.sock/)
    assert.equal(mountsOf('proxy')[0]?.source, '/var/run/skep.sock')
    assert.doesNotMatch(await deploy(file), /socket/)
    daemon.backends.copies.listOfStack = async () => noPaths.data
    await deploy(file, 'x-paths: {/var/run/docker.sock: host}')
    assert.equal(mountsOf('proxy')[0]?.source, '/var/run/docker.sock')
  })

  it('gives a service the socket for use_api_socket, and says so once', async () => {
    await turnOn()
    const wanting = (name: string, more = ''): string => `${name}: {image: app, use_api_socket: true, ${more}}`
    const services = [
      wanting('old'),
      wanting('fresh'),
      wanting('both', 'volumes: ["/run/docker.sock:/run/docker.sock"]'),
    ]
    await deploy('old: {image: app}')
    const said = await deploy(services.join(', '))
    assert.match(said, /homepage_fresh gets skep's socket for use_api_socket/)
    assert.match(said, /homepage_old gets skep's socket for use_api_socket/)
    assert.doesNotMatch(said, /Ignoring/)
    assert.doesNotMatch(await deploy(services.join(', ')), /gets skep's socket/)
    assert.deepEqual(
      ['old', 'fresh', 'both'].map((name) => mountsOf(name).map(({ source, target }) => `${source}:${target}`)),
      [
        ['/var/run/skep.sock:/var/run/docker.sock'],
        ['/var/run/skep.sock:/var/run/docker.sock'],
        ['/var/run/skep.sock:/run/docker.sock'],
      ],
    )
    assert.deepEqual([tasksOf('old').length, tasksOf('fresh').length], [2, 1])
  })

  it('is not refused for what Compose takes', async () => {
    await turnOn()
    const keys = [
      'platform: "", dns: "", networks: {default: {ipv4_address: ""}}',
      'network_mode: host, ports: ["80:80"]',
      'deploy: {restart_policy: {condition: unless-stopped}}',
      'healthcheck: {test: "true", disable: true}',
      'ports: ["81:80"], deploy: {endpoint_mode: dnsrr}',
      'deploy: {mode: global, replicas: 1}',
      'secrets: [empty], hostname: "{{.Task.Slot}}", volumes: ["/srv/{{a}}:/{{b}}"]',
      'pre_start: [{image: once, environment: {A: "{{ a }}"}}]',
    ]
    const services = keys.map((text, at) => `s${at}: {image: app, ${text}}`)
    const said = await deploy(services.join(', '), 'secrets: {empty: {content: ""}}')
    assert.match(
      said,
      /options: deploy\.endpoint_mode: dnsrr, ports with the network host, replicas of a global service/,
    )
  })
})
