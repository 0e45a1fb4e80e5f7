import { strict as assert } from 'node:assert'
import { join } from 'node:path'
import { RegistryProcess } from '#test/support/registries/registry-process.js'
import { FakeDaemon } from '#test/unit/cli/support/fake-daemon.js'
import { runLine } from '#test/unit/cli/support/run-line.js'
import { ProjectFolder } from '#test/unit/compose/support.js'

describe('skep compose publish', () => {
  let registry: RegistryProcess
  let folder: ProjectFolder
  before(async () => {
    registry = await RegistryProcess.start()
    folder = new ProjectFolder()
  })
  after(async () => {
    folder.remove()
    await registry[Symbol.asyncDispose]()
  })

  const run = (line: string, stdin = '', host?: string): ReturnType<typeof runLine> =>
    runLine(`compose ${line}`, {
      stdin,
      ...(host !== undefined && { host }),
      environment: { DOCKER_CONFIG: '/nowhere', XDG_CACHE_HOME: join(folder.path, 'cache') },
    })

  it('publishes a project with the files it extends, which can be used from the registry', async () => {
    folder.write({
      'compose.yml':
        'services:\n  web:\n    # why\n    extends: {file: sub/base.yml, service: base}\n    env_file: [web.env]\n    command: "${C:-c}"\n',
      'sub/base.yml': 'services: {base: {image: nginx, environment: {DB_PASSWORD: hunter22}}}',
      'web.env': 'COLOR=red',
    })
    const file = join(folder.path, 'compose.yml')
    const refused = await run(`-f ${file} publish ${registry.host}/shop:1`, 'n\n')
    assert.deepEqual([refused.code, refused.stderr], [130, 'canceled\n'])
    assert.match(refused.stdout, /"base": literal value for "DB_PASSWORD"\n {2}"web": env_file declared/)
    for (const version of ['1.0', '1.1']) {
      const reference = `${registry.host}/shop:${version}`
      const { code, stderr } = await run(`-f ${file} publish --with-env --oci-version ${version} ${reference}`)
      assert.deepEqual([code, stderr], [0, ` ${reference} publishing \n ${reference} published \n`])
      const { stdout } = await run(`-p shop -f oci://${reference} config --format json`)
      const { services } = JSON.parse(stdout) as { services: { web: { image: string; environment: unknown } } }
      assert.deepEqual(services.web.environment, { COLOR: 'red', DB_PASSWORD: 'hunter22' })
    }
    // `up` first asks its daemon whether the project runs as a stack.
    await using daemon = await FakeDaemon.start({ 'GET /containers/json': [], 'GET /skep/v1/stacks': [] })
    const declined = await run(`-p shop -f oci://${registry.host}/shop:1.1 up -d`, 'n\n', daemon.host)
    assert.deepEqual([declined.code, declined.stderr], [1, 'operation cancelled by user\n'])
    assert.match(declined.stdout, /^C +c +compose file +no +c$/m)
    const missing = await run(`-p shop -f oci://${registry.host}/shop:none config`)
    assert.equal(missing.code, 1)
    assert.match(missing.stderr, /shop: the registry answered 404/)
  })

  it('names secrets, and refuses what others could not use', async () => {
    const publish = async (text: string): Promise<string> => {
      folder.write({ 'compose.yml': text })
      const { stdout, stderr } = await run(`-f ${join(folder.path, 'compose.yml')} publish --dry-run x/y`, 'n\n')
      return stdout + stderr
    }
    const token = `ghp_${'a1'.repeat(18)}`
    assert.match(
      await publish(`services: {web: {image: x, labels: {t: ${token}}}}`),
      new RegExp(`Github authentication\\n"services.web.labels.t": ${token}`),
    )
    assert.match(await publish('services: {web: {image: x, volumes: [./a:/b]}}'), /^web \/.*\/a:\/b$/m)
    assert.match(await publish('services: {web: {build: .}}'), /only contains a build section .*\n- "web"/)
    folder.write({ 'other.yml': 'services: {}' })
    assert.match(await publish('include: [other.yml]\nservices: {web: {image: x}}'), /with local includes/)
  })
})
