import { strict as assert } from 'node:assert'
import { messageOf } from '#base/errors.js'
import { deploymentAnswers, FakeDaemon } from '../cli/support/fake-daemon.js'
import { runLine } from '../cli/support/run-line.js'
import { ProjectFolder } from './support.js'

/** A file whose lines from the fourth on are keys of the service `web`. */
const withWeb = (keys: string, top = ''): string =>
  `services:\n  web:\n    image: web:1\n${keys.replace(/^(?=.)/gm, '    ')}\n${top}`
const good = withWeb('ports:\n  - "80:80"')

describe('a mistake in a Compose file', () => {
  let folder: ProjectFolder
  beforeEach(() => (folder = new ProjectFolder()))
  afterEach(() => folder.remove())

  const explain = (text: string, others = {}): Promise<string> =>
    folder
      .write({ 'compose.yml': text, ...others })
      .load()
      .then(() => 'accepted', messageOf)

  const cases: Record<string, [text: string, start: string]> = {
    'a Markdown fence': [`Here it is:\n\`\`\`yaml\n${good}\`\`\`\n`, '2: this line is a Markdown fence'],
    'a conflict of git': [`${good}<<<<<<< HEAD\n=======\n`, '6: this line marks a conflict'],
    'a web page': ['<!DOCTYPE html>\n<p>404: gone</p>', '1: this is a web page'],
    'a Dockerfile': ['FROM web\n', '1: this is not a Compose file'],
    'a no-break space after a key': [good.replace('image: ', 'image:\u00a0'), '3: image: the line has a no-break'],
    'no-break spaces as indentation': [good.replaceAll('  ', '\u00a0 '), '2: web: the line has a no-break'],
    'a no-break space before a variable': [withWeb('environment:\n  \u00a0A: b'), '5: A: the line has a no-break'],
    'a no-break space in a list': [good.replace('- ', '-\u00a0'), '5: services.web.ports must be a list. It has a no-'],
    'an invisible character': [good.replace('image', '\u200bimage'), '3: image: the line has an invisible'],
    'a typographic dash': [good.replace('- ', '– '), '5: services.web.ports must be a list. It begins with "–"'],
    'a tab': [good.replace('    ports', '\tports'), '4: ports: the line is indented with a tab'],
    'too deep a line': [good.replace('  ports', '   ports'), '4: ports: the line is indented further'],
    'too shallow a line': [good.replace('  ports', ' ports'), '4: ports: the line is indented differently'],
    'a key at the top': [
      withWeb('', 'restart: always'),
      '5: the file has the unknown key restart. It may belong under services',
    ],
    'a key twice': [withWeb('user: a\nuser: b'), '5: services.web.user: the key is already on line 4'],
    'a missing colon': [withWeb('restart always\nuser: a'), '4: services.web: the line is neither'],
    'a missing space': [withWeb('restart:always\nuser: a'), '4: services.web: a space is missing after "restart:"'],
    'a colon in a value': [withWeb('command: echo a: b'), '4: services.web.command: a value with a colon'],
    'an open quote': [
      withWeb('command: "echo\nuser: a\ninit: true'),
      '4: services.web.command: the quote " is not closed',
    ],
    'an open bracket': [withWeb('command: [a, b\nuser: a'), '4: services.web.command: the [ is not closed'],
    'a missing comma': [withWeb('command: ["a" "b"]'), '4: services.web.command: a comma is missing'],
    'a backslash': [withWeb('command: "C:\\data"'), '4: services.web.command: a backslash'],
    'a reserved character': [withWeb('command: @daily'), '4: services.web.command: a value that begins with @'],
    'keys among items': [withWeb('environment:\n  - A=1\n  B: 2'), '6: services.web.environment.B: items with'],
    'a pair in a list': [withWeb('environment:\n  - A: 1'), '5: services.web.environment.0 must be NAME=value'],
    'a misspelt section': [withWeb('enviroment:\n  A: 1'), '4: services.web has the unknown key enviroment. Did you'],
    'a broken variable': [withWeb('command: "${A"'), '4: services.web.command: it has a "${"'],
    'a broken variable in the name': [`name: "\${"\n${good}`, '1: name: it has a "${"'],
    'an undefined volume': [withWeb('volumes:\n  - data:/data'), '4: service "web" refers to undefined volume data'],
    'a missing env file': [withWeb('env_file: no.env'), '4: services.web.env_file: env file '],
    'a missing included file': [withWeb('', 'include: [no.yml]'), '5: include: the file no.yml does not exist'],
    'a missing base': [withWeb('extends: base'), '4: services.web.extends: there is no service "base"'],
  }
  for (const [name, [text, start]] of Object.entries(cases))
    it(`has its line and key: ${name}`, async () => {
      const wanted = `compose.yml:${start}`
      assert.equal((await explain(text)).slice(0, wanted.length), wanted)
    })

  it('shows no value, which may be a password', async () => {
    for (const value of ['"hunter2', 'hunter2: x', '${hunter2 x}', '"a" hunter2', '@hunter2', '[hunter2'])
      assert.match(await explain(withWeb(`environment:\n  PASSWORD: ${value}`)), /^compose\.yml:5: (?!.*hunter2)/s)
  })

  it('is none in lines that end with CR, or in a no-break space within a value', async () => {
    const text = withWeb('environment:\n  A: 10\u00a0kg\n  B: |\n    one\n    two').replaceAll('\n', '\r')
    const { services } = await folder.write({ 'compose.yml': text }).load()
    assert.deepEqual(services['web']?.environment, { A: '10\u00a0kg', B: 'one\ntwo\n' })
  })

  it('names the file that has it, among overrides and bases', async () => {
    const base = 'services:\n  web: {image: other}\n  base:\n    networks: [no]\n'
    assert.match(await explain(withWeb('extends: {file: a.yml, service: base}'), { 'a.yml': base }), /^a\.yml:4: /)
    const override = { 'compose.override.yml': 'services:\n  web:\n    volumes: [/cache]' }
    assert.match(
      await explain(withWeb('volumes: [no:/data]'), override),
      /^compose\.yml:4 or compose\.override\.yml:3: /,
    )
  })

  it('has its line and key in a deployment, before anything is sent', async () => {
    await using daemon = await FakeDaemon.start(deploymentAnswers)
    const configs = [1, 2, 3, 4].map((at) => `  c${at}:\n    content: ${'x'.repeat(900_000 + at)}\n`).join('')
    const refusals: [text: string, start: string][] = [
      [withWeb(`x-backup-check: ${'x'.repeat(2e6)}`), '4: services.web.x-backup-check: it is too large'],
      [withWeb(`environment:\n  A: ${'x'.repeat(2e5)}`), '4: services.web.environment: the variable A is larger'],
      [withWeb('', `configs:\n${configs}`), '12: configs.c4: this is the largest part of a stack that is too large'],
      [withWeb('deploy:\n  replicas: 2\n  placement: {constraints: [x]}'), '6: services.web.deploy.placement: invalid'],
      [withWeb('').replace('web:1', 'web:1:2'), '3: services.web.image: "web:1:2" is not a valid'],
      [withWeb('', 'networks:\n  default:\n    ipam: {config: [{subnet: x}]}'), '7: networks.default.ipam.config: "x"'],
      [withWeb('', 'x-backup: sometimes'), '5: x-backup: invalid schedule'],
      [withWeb('depends_on: [web]'), '4: dependency cycle detected'],
      [
        withWeb('mem_limit: 512'),
        '4: services.web.mem_limit: the memory limit is 512 bytes, and must be at least 4MiB',
      ],
      [
        withWeb('deploy:\n  replicas: 2\n  resources: {limits: {memory: 64m}, reservations: {memory: 1g}}'),
        '6: services.web.deploy.resources: the memory reservation is more than the limit',
      ],
      [withWeb('tmpfs: [/run]\nvolumes: [./a:app]'), '5: services.web.volumes: the path "app" in the container must'],
      [
        withWeb('deploy:\n  labels:\n    a: b\n    skep.http: a.test=eighty'),
        '7: services.web.deploy.labels.skep.http: invalid HTTP route',
      ],
      [withWeb('user: a\nx-canary: some'), '5: services.web.x-canary: '],
    ]
    for (const [stdin, start] of refusals) {
      const { code, stderr } = await runLine('stack deploy -d -c - shop', { host: daemon.host, stdin })
      const wanted = `1 standard input:${start}`
      assert.equal(`${code} ${stderr}`.slice(0, wanted.length), wanted)
    }
    assert.deepEqual(
      daemon.calls.filter(({ method }) => method !== 'GET'),
      [],
    )
  })

  /** Deploys to a stack that has a service with this name and these labels. Returns `sent` if the managers were asked, or else the errors. */
  async function deployOver(name: string, labels: object, stdin: string): Promise<string> {
    const Labels = { 'com.docker.stack.namespace': 'shop', ...labels }
    const present = { ID: 's1', Version: { Index: 1 }, Spec: { Name: name, Labels } }
    await using daemon = await FakeDaemon.start({ ...deploymentAnswers, 'GET /services': [present] })
    const line = 'stack deploy -d --resolve-image never -c - shop'
    const { stderr } = await runLine(line, { host: daemon.host, stdin })
    return daemon.calls.some(({ method }) => method === 'POST') ? 'sent' : stderr.trimEnd()
  }

  it('is left to the managers in a label that the service has already', async () => {
    const labels = { 'skep.http': 'a.test=eighty' }
    assert.equal(await deployOver('shop_web', labels, withWeb(`deploy: {labels: ${JSON.stringify(labels)}}`)), 'sent')
  })

  it('is a dependency on a service that neither the file nor the stack has', async () => {
    const deploy = (dependency: string): Promise<string> =>
      deployOver('shop_queue', {}, withWeb(`depends_on: ${dependency}`, '  cache: {image: x, profiles: [big]}'))
    assert.equal(
      await deploy('[cahce]'),
      'standard input:4: services.web.depends_on: there is no service "cahce". Did you mean cache?',
    )
    for (const dependency of ['[cache]', '[queue]', '{mail: {condition: service_started, required: false}}'])
      assert.equal(await deploy(dependency), 'sent')
  })
})
