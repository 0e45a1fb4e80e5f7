import { strict as assert } from 'node:assert'
import { parse } from 'yaml'
import { keyOrder } from '#compose/shapes.js'
import { clusterOnlyKeys } from '#compose/cluster-keys.js'
import { projectText } from '#compose/write.js'
import { ProjectFolder } from './support.js'

describe('a Compose project', () => {
  let folder: ProjectFolder
  beforeEach(() => {
    folder = new ProjectFolder()
  })
  afterEach(() => folder.remove())

  it('is read from its directory, or from one below, with the .env of both', async () => {
    folder.write({
      'compose.yaml': 'services: {web: {image: "$IMAGE:${TAG}", environment: [OWN, "N=$COMPOSE_PROJECT_NAME"]}}',
      'compose.override.yml': 'services: {web: {tty: true}}',
      '.env': 'TAG=7\nOWN=file\nIMAGE=other',
      'sub/.env': 'IMAGE=web',
    })
    const { name, services } = await folder.load({ cwd: `${folder.path}/sub`, environment: { OWN: 'shell' } })
    assert.equal(name, 'shop')
    assert.deepEqual(services['web'], {
      image: 'web:7',
      environment: { OWN: 'shell', N: 'shop' },
      tty: true,
      networks: { default: null },
    })
  })

  it('has the name that is given, or that of the environment, the file or the directory', async () => {
    folder.write({ 'compose.yml': 'services: {}', 'named.yml': 'name: My ${X:-Shop}\nservices: {}' })
    assert.equal((await folder.load({ name: 'a', environment: { COMPOSE_PROJECT_NAME: 'b' } })).name, 'a')
    assert.equal((await folder.load({ environment: { COMPOSE_PROJECT_NAME: 'b' } })).name, 'b')
    assert.equal((await folder.load({ files: ['named.yml'] })).name, 'myshop')
    await assert.rejects(folder.load({ name: 'Shop' }), /invalid project name "Shop"/)
  })

  it('is read once, also from standard input, with its name', async () => {
    let reads = 0
    const stdin = (): Promise<string> => {
      reads++
      return Promise.resolve('name: piped\nservices: {web: {image: x}}')
    }
    const { name, services } = await folder.write({ empty: '' }).load({ files: ['-'], stdin })
    assert.deepEqual([name, services['web']?.image, reads], ['piped', 'x', 1])
  })

  it('keeps variables in ports if they are not replaced', async () => {
    folder.write({ 'compose.yml': 'services: {web: {image: x, ports: ["${A:-1}:80", "${B:-2}:81"]}}' })
    const project = await folder.load({ interpolate: false })
    const text = await projectText(project, { format: 'json', interpolated: false })
    assert.deepEqual((JSON.parse(text) as { services: { web: { ports: unknown } } }).services.web.ports, [
      '${A:-1}:80',
      '${B:-2}:81',
    ])
  })

  it('leaves out an optional dependency whose profile is not active', async () => {
    folder.write({
      'compose.yml':
        'services: {web: {image: x, depends_on: {db: {required: false}}}, db: {image: y, profiles: [data]}}',
    })
    assert.deepEqual(Object.keys((await folder.load({ services: ['web'] })).services), ['web'])
    assert.deepEqual(Object.keys((await folder.load({ services: ['web'], profiles: ['data'] })).services), [
      'web',
      'db',
    ])
  })

  it('has jobs, which only `run` starts, with the jobs and services that they need', async () => {
    folder.write({
      'compose.yml': `
services: {db: {image: x}, web: {image: x}}
jobs:
  seed: {image: s, env_file: job.env, triggers: {manual: true}, depends_on: [db]}
  test: {image: t, triggers: {schedule: ["0 * * * *"]}, depends_on: {seed: {condition: service_completed_successfully}}}
  never: {image: n, triggers: {manual: false}}
  after: {image: a, triggers: {manual: true}, depends_on: [never]}`,
      'job.env': 'A=1',
    })
    const { services, jobs } = await folder.load()
    assert.deepEqual(
      [Object.keys(services), Object.keys(jobs)],
      [
        ['db', 'web'],
        ['seed', 'test', 'never', 'after'],
      ],
    )
    assert.deepEqual(jobs['test']?.triggers?.schedule, [{ cron: '0 * * * *' }])
    const run = await folder.load({ services: ['test'], runsJobs: true })
    assert.deepEqual(Object.keys(run.services), ['db', 'test', 'seed'])
    assert.deepEqual(run.services['seed']?.environment, { A: '1' })
    await assert.rejects(
      folder.load({ services: ['seed'] }),
      /job "seed" can only be triggered with "docker compose run"/,
    )
    await assert.rejects(
      folder.load({ services: ['never'], runsJobs: true }),
      /manual: false, it cannot be run manually/,
    )
    await assert.rejects(folder.load({ services: ['after'], runsJobs: true }), /"never" .* even as a dependency/)
    folder.write({ 'compose.yml': 'services: {a: {image: x, depends_on: [j]}}\njobs: {j: {image: x, triggers: {}}}' })
    await assert.rejects(folder.load(), /service "a" cannot depend on job "j"[^]*jobs\.j\.triggers: manual or schedule/)
  })

  it('gives the hooks of `pre_start` the settings of their service, but its volumes', async () => {
    folder.write({
      'compose.yml': `
services:
  web:
    image: x
    user: u
    cap_add: [A]
    environment: {A: "1", B: "1"}
    ports: ["80"]
    volumes: [data:/data]
    pre_start: [{command: c, environment: {B: "2"}, cap_add: [C], volumes: [more:/more]}]
volumes: {data: , more: }`,
    })
    const { services, volumes } = await folder.load()
    assert.deepEqual(services['web']?.pre_start, [
      {
        image: 'x',
        user: 'u',
        command: ['c'],
        cap_add: ['A', 'C'],
        environment: { A: '1', B: '2' },
        networks: { default: null },
        volumes: [{ type: 'volume', source: 'more', target: '/more', volume: {} }],
      },
    ])
    assert.deepEqual(Object.keys(volumes), ['data', 'more'])
  })

  it('names the keys that only mean something on a cluster', async () => {
    folder.write({
      'compose.yml': `
services:
  web:
    image: x
    deploy: {replicas: 2, mode: replicated, placement: {constraints: [a==b]}}
    ports: [{target: 80, mode: host}, "81"]
    x-http: web.test=80
    secrets: [{source: file, mode: 0400}, {source: variable, mode: 0400}]
secrets: {file: {file: ./f, labels: [l]}, variable: {environment: V}}`,
    })
    assert.deepEqual(
      clusterOnlyKeys(await folder.load()).map((sentence) => sentence.replace(/: [^:]*(: host[^:]*)?$/, '')),
      [
        'secrets.file.labels',
        'service "web": deploy.mode',
        'service "web": deploy.placement',
        'service "web": ports[80/tcp].mode',
        'service "web": secrets.file.mode',
        'service "web": x-http',
      ],
    )
  })

  it('is printed with keys in the order of docker compose', () => {
    const keys = ['A_B', 'AB', 'A', 'A2', 'A10', 'A100', 'A11', 'A1B', 'A1_', 'B', 'a', 'MAX_SSRC_GROUPS', 'MAX_SSRCS']
    assert.deepEqual([...keys].reverse().sort(keyOrder), [
      ...['A', 'A_B', 'A1B', 'A1_', 'A2', 'A10', 'A11', 'A100', 'AB', 'B', 'MAX_SSRC_GROUPS', 'MAX_SSRCS', 'a'],
    ])
  })

  it('is built in its own directory if a build has no context', async () => {
    folder.write({ 'compose.yml': 'services: {web: {build: {dockerfile_inline: FROM x}}}' })
    const { services } = await folder.load({ cwd: '/', files: [`${folder.path}/compose.yml`] })
    assert.equal(services['web']?.build?.context, folder.path)
  })

  it('says which file is missing', async () => {
    folder.write({ empty: '' })
    await assert.rejects(folder.load(), /no configuration file provided: not found/)
    await assert.rejects(folder.load({ files: ['x.yml'] }), /open .*\/x\.yml: no such file or directory/)
  })

  it('has every short form in its long one, as docker compose prints it', async () => {
    folder.write({
      'compose.yml': `
services:
  web:
    build: ./web
    command: echo "a b" $$HOME
    depends_on: [db]
    devices: [/dev/fuse]
    env_file: web.env
    environment: {B: 2, NOWHERE: }
    extra_hosts: ["b:10.0.0.2", "a=10.0.0.1"]
    healthcheck: {test: true, interval: 90s}
    links: [cache]
    mem_limit: 64m
    ports: ["127.0.0.1:8080-8081:80-81/udp", 3000]
    secrets: [token]
    ulimits: {nproc: 5, nofile: {soft: 1, hard: 2}}
    volumes: ["./html:/html/:ro", "~/x:/x", "data:/data", /anonymous]
  db: {image: db, networks: {back: {aliases: [d]}}, volumes: ["old:/old"]}
  cache: {image: cache, network_mode: host}
networks: {back: {internal: true}}
volumes: {data: , old: {external: {name: kept}}}
secrets: {token: {file: token.txt}}
`,
      'web.env': 'A=1\nB=1',
    })
    const text = await projectText(await folder.load(), { format: 'yaml', interpolated: true })
    assert.deepEqual(parse(text), {
      name: 'shop',
      services: {
        cache: { image: 'cache', network_mode: 'host' },
        db: {
          image: 'db',
          networks: { back: { aliases: ['d'] } },
          volumes: [{ type: 'volume', source: 'old', target: '/old', volume: {} }],
        },
        web: {
          build: { context: `${folder.path}/web`, dockerfile: 'Dockerfile' },
          command: ['echo', 'a b', '$$HOME'],
          depends_on: {
            cache: { condition: 'service_started', restart: true, required: true },
            db: { condition: 'service_started', required: true },
          },
          devices: [{ source: '/dev/fuse', target: '/dev/fuse', permissions: 'rwm' }],
          environment: { A: '1', B: '2', NOWHERE: null },
          extra_hosts: ['a=10.0.0.1', 'b=10.0.0.2'],
          healthcheck: { test: ['CMD-SHELL', 'true'], interval: '1m30s' },
          links: ['cache'],
          mem_limit: '67108864',
          networks: { default: null },
          ports: [
            { mode: 'ingress', host_ip: '127.0.0.1', target: 80, published: '8080', protocol: 'udp' },
            { mode: 'ingress', host_ip: '127.0.0.1', target: 81, published: '8081', protocol: 'udp' },
            { mode: 'ingress', target: 3000, protocol: 'tcp' },
          ],
          secrets: [{ source: 'token', target: '/run/secrets/token' }],
          ulimits: { nofile: { soft: 1, hard: 2 }, nproc: 5 },
          volumes: [
            { type: 'bind', source: `${folder.path}/html`, target: '/html', read_only: true, bind: {} },
            { type: 'bind', source: '/home/ada/x', target: '/x', bind: {} },
            { type: 'volume', source: 'data', target: '/data', volume: {} },
            { type: 'volume', target: '/anonymous', volume: {} },
          ],
        },
      },
      networks: { back: { name: 'shop_back', internal: true }, default: { name: 'shop_default' } },
      volumes: { data: { name: 'shop_data' }, old: { name: 'kept', external: true } },
      secrets: { token: { name: 'shop_token', file: `${folder.path}/token.txt` } },
    })
  })

  it('merges its files key by key, whichever form they use', async () => {
    folder.write({
      'a.yml': `
services:
  web:
    image: a
    command: one two
    build: .
    depends_on: {db: {condition: service_healthy}}
    environment: {A: 1, B: 1}
    ports: ["80:80", "81:81"]
    volumes: ["./a:/x", "./b:/y"]
    dns: 1.1.1.1
    logging: {driver: local, options: {max-size: 1m}}
    healthcheck: {test: [CMD, a]}
  db: {image: db}
  cache: {image: cache}
`,
      'b.yml': `
services:
  web:
    command: [three]
    build: {args: [X=1]}
    depends_on: [cache]
    environment: [B=2, C=3]
    ports: !override ["82:82"]
    volumes: ["./c:/y"]
    dns: [8.8.8.8]
    logging: {driver: journald}
    healthcheck: !reset null
`,
    })
    const { web } = (await folder.load({ files: ['a.yml', 'b.yml'] })).services
    assert.deepEqual(web?.command, ['three'])
    assert.deepEqual(web.build, { context: folder.path, dockerfile: 'Dockerfile', args: { X: '1' } })
    assert.deepEqual(Object.keys(web.depends_on ?? {}), ['db', 'cache'])
    assert.equal(web.depends_on?.['db']?.condition, 'service_healthy')
    assert.deepEqual(web.environment, { A: '1', B: '2', C: '3' })
    assert.deepEqual(
      web.ports?.map(({ published }) => published),
      ['82'],
    )
    assert.deepEqual(
      web.volumes?.map(({ source }) => source),
      [`${folder.path}/a`, `${folder.path}/c`],
    )
    assert.deepEqual(web.dns, ['1.1.1.1', '8.8.8.8'])
    assert.deepEqual(web.logging, { driver: 'journald' })
    assert.equal(web.healthcheck, undefined)
  })

  it('takes over services and files from others, with the paths and variables of their directories', async () => {
    folder.write({
      'compose.yml': `
include: [db/compose.yml]
services:
  web:
    extends: {file: common/base.yml, service: web}
    environment: {LEVEL: info}
  api: {extends: web, tty: true}
  db: {environment: {MORE: 1}}
`,
      'common/base.yml':
        'services: {web: {extends: root, volumes: ["./conf:/conf"]}, root: {image: base, environment: {MODE: x, LEVEL: debug}}}',
      'db/compose.yml': 'services: {db: {image: "db:$TAG", volumes: ["./data:/data"]}}',
      'db/.env': 'TAG=16',
    })
    const { services } = await folder.load()
    assert.deepEqual(services['api'], { ...services['web'], tty: true })
    assert.deepEqual(services['web']?.environment, { MODE: 'x', LEVEL: 'info' })
    assert.equal(services['web'].volumes?.[0]?.source, `${folder.path}/common/conf`)
    assert.deepEqual(services['db'], {
      image: 'db:16',
      environment: { MORE: '1' },
      networks: { default: null },
      volumes: [{ type: 'bind', source: `${folder.path}/db/data`, target: '/data', bind: { create_host_path: true } }],
    })
  })

  it('refuses files that include or extend themselves', async () => {
    folder.write({
      'a.yml': 'include: [b.yml]',
      'b.yml': 'include: [a.yml]',
      'c.yml': 'services: {a: {extends: b}, b: {extends: a}}',
    })
    await assert.rejects(folder.load({ files: ['a.yml'] }), /include cycle detected:/)
    await assert.rejects(
      folder.load({ files: ['c.yml'] }),
      /c\.yml:1: services\.a\.extends: the services extend each other: a in/,
    )
  })

  it('has only the services of the active profiles, and those that are asked for', async () => {
    folder.write({
      'compose.yml': `
services:
  web: {image: web}
  debug: {image: debug, profiles: [tools], depends_on: [db]}
  db: {image: db, profiles: [tools]}
`,
    })
    const names = async (options = {}): Promise<string[]> => Object.keys((await folder.load(options)).services)
    assert.deepEqual(await names(), ['web'])
    assert.deepEqual(await names({ profiles: ['tools'] }), ['web', 'debug', 'db'])
    assert.deepEqual(await names({ environment: { COMPOSE_PROFILES: 'x, tools' } }), ['web', 'debug', 'db'])
    assert.deepEqual(await names({ services: ['debug'] }), ['debug', 'db'])
    await assert.rejects(names({ services: ['wep'] }), /no such service: wep/)
  })

  it('reports all mistakes at once, each with its line and the right key', async () => {
    folder.write({
      'compose.yml': `services:
  web:
    image: x
    enviroment: {A: 1}
    ports: [{published: 80}]
    deploy:
      replicas: many
      resources: {limit: {}}
    healthcheck: {interval: soon}
`,
    })
    await assert.rejects(folder.load(), ({ message }: Error) => {
      assert.deepEqual(message.replaceAll('standard input', '-').split('\n'), [
        'compose.yml:4: services.web has the unknown key enviroment. Did you mean environment?',
        'compose.yml:5: services.web.ports.0 needs target',
        'compose.yml:7: services.web.deploy.replicas must be an integer',
        'compose.yml:8: services.web.deploy.resources has the unknown key limit. Did you mean limits?',
        'compose.yml:9: services.web.healthcheck.interval must be a duration such as 10s or 1m30s',
      ])
      return true
    })
  })

  it('refuses references to nothing and keys that contradict each other', async () => {
    const problems = async (services: string): Promise<string> => {
      folder.write({ 'compose.yml': `services: {web: {image: x, ${services}}, db: {image: y, depends_on: [web]}}` })
      return folder.load().then(
        () => '',
        ({ message }: Error) => message,
      )
    }
    assert.match(await problems('volumes: ["data:/x"]'), /"web" refers to undefined volume data/)
    assert.match(await problems('networks: [constructor]'), /"web" refers to undefined network constructor/)
    assert.match(await problems('depends_on: [nobody]'), /"web" depends on undefined service "nobody"/)
    assert.match(await problems('depends_on: [db]'), /dependency cycle detected: web -> db -> web/)
    assert.match(await problems('scale: 2, deploy: {replicas: 3}'), /can't set distinct values on 'scale'/)
    assert.match(await problems('tmpfs: [/x], volumes: [/x]'), /target \/x already mounted/)
  })

  it('may be saved in the encodings that editors use', async () => {
    const text = 'services: {web: {image: café}}\r\n'
    const encodings = [
      Buffer.from(`\ufeff${text}`),
      Buffer.from(`\ufeff${text}`, 'utf16le'),
      Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
      Buffer.from(text, 'utf16le'),
    ]
    for (const bytes of encodings)
      assert.equal((await folder.write({ 'compose.yml': bytes }).load()).services['web']?.image, 'café')
    folder.write({ 'compose.yml': Buffer.from(`\n${text}`, 'latin1') })
    await assert.rejects(folder.load(), /compose\.yml:2: the text is not UTF-8/)
  })

  it('has numbers as YAML 1.1 wrote them, and refuses keys that are repeated', async () => {
    folder.write({ 'compose.yml': 'x-all: [0440, 288, -017, 0, 089, 12345678901234567890, "0440", 22:22, 0x1F]' })
    assert.deepEqual((await folder.load()).extensions['x-all'], [
      0o440,
      288,
      -0o17,
      0,
      89,
      '12345678901234567890',
      '0440',
      '22:22',
      31,
    ])
    folder.write({ 'compose.yml': 'services:\n  a: {image: x}\n  a: {image: y}' })
    await assert.rejects(folder.load(), /compose\.yml:3: services\.a: the key is already on line 2/)
  })

  it('may use anchors in any number, up to a limit for the result', async () => {
    const services = Array.from({ length: 500 }, (_, i) => `  s${i}: {<<: *base, hostname: h${i}}`)
    folder.write({
      'compose.yml': `x-base: &base {image: x, environment: &env {A: 1}}\nservices:\n${services.join('\n')}`,
    })
    assert.equal(Object.keys((await folder.load()).services).length, 500)
    const bomb = Array.from({ length: 30 }, (_, i) => `x-${i + 1}: &a${i + 1} [*a${i}, *a${i}]`)
    folder.write({ 'compose.yml': `x-0: &a0 [x]\n${bomb.join('\n')}` })
    await assert.rejects(folder.load(), /more than 250000 values, its aliases included/)
    folder.write({ 'compose.yml': 'x-a: &a [*a]' })
    await assert.rejects(folder.load(), /compose\.yml:1: .*a contains itself|no anchor/)
  })
})
