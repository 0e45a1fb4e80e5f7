import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { digestBuilds, digestPaths, digestStack } from '#cli/checkout/digests.js'
import { loadCheckout } from '#cli/checkout/load-checkout.js'
import { withImageNames } from '#cli/stack/built-images.js'
import { loadStackFile, type StackFile } from '#cli/stack/load.js'
import { Mistakes } from '#cli/stack/mistakes.js'
import { dataOf } from '#cli/stack/networks-and-data.js'
import { parseEnvFile } from '#compose/dotenv.js'

describe('the Compose file of a checkout', () => {
  const [first, second] = ['a'.repeat(40), 'b'.repeat(40)]
  let root: string
  beforeEach(() => (root = mkdtempSync(join(tmpdir(), 'skep-checkout-'))))
  afterEach(() => rmSync(root, { recursive: true }))

  function write(files: Record<string, string | object>): void {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(root, name)), { recursive: true })
      writeFileSync(join(root, name), typeof content === 'string' ? content : JSON.stringify(content))
    }
  }
  const writeWeb = (web: object, top: object = {}): void =>
    write({ 'compose.yml': { services: { web: { image: 'app', ...web } }, ...top } })
  const load = (variables: Record<string, string> = {}, commit = first): Promise<StackFile> =>
    loadCheckout({ stack: 'shop', commit, root, programs: '', directory: '', files: [], variables })
  const loadWorkTree = (): Promise<StackFile> =>
    loadStackFile([], {
      ...{ cwd: root, environment: {}, home: undefined, interpolate: true, resolvePaths: true, stack: 'shop' },
      stdin: () => assert.fail('it reads standard input'),
      onMissing: (name) => assert.fail(`${name} is not set`),
      readCommit: () => Promise.resolve(first),
    })
  async function digestOf(commit: string): Promise<string> {
    const file = withImageNames(await load({}, commit), 'shop')
    return digestStack(file, await digestBuilds(file, 'shop'), undefined)
  }

  it('warns once of each password that a dollar sign cuts short, and shows no part of it', async () => {
    writeWeb({ env_file: ['web.env', 'web.env'] }, { include: ['db/db.yml'] })
    write({ 'db/db.yml': { services: { db: { image: 'db' } } }, 'db/.env': 'C=my$hunter2\n' })
    write({ '.env': "A=my$hunter2\nQUOTED='my$hunter2'\nMEANT=$A${UNSET:-}\n", 'web.env': 'B="my$hunter2"\n' })
    const { warnings } = await loadWorkTree()
    assert.deepEqual(
      warnings.map((one) => one.split(' loses ')[0]),
      [`A in ${root}/.env`, `C in ${root}/db/.env`, `B in ${root}/web.env`],
    )
    assert.doesNotMatch(String(warnings), /hunter2/)
  })

  it('has the commit as a variable, unless the user has set that', async () => {
    writeWeb({ environment: ['SKEP_COMMIT'], build: { args: { VERSION: '${SKEP_COMMIT}' } } })
    const { web } = (await load()).services
    assert.deepEqual([web?.environment, web?.build?.args], [{ SKEP_COMMIT: first }, { VERSION: first }])
    assert.deepEqual((await loadWorkTree()).services['web'], web)
    assert.deepEqual((await load({ SKEP_COMMIT: 'mine' })).services['web']?.environment, { SKEP_COMMIT: 'mine' })
    write({ '.env': 'SKEP_COMMIT=file' })
    assert.deepEqual((await loadWorkTree()).services['web']?.environment, { SKEP_COMMIT: 'file' })
  })

  it('takes mounts of its own paths only in a stack with the defaults, and notices a change of exactly those', async () => {
    writeWeb({ volumes: ['./conf:/conf', './site.ini:/site.ini', './data:/data', './zero:/zero'] })
    write({ 'conf/a': 'one', 'conf/.dockerignore': '*', 'site.ini': 'one' })
    symlinkSync('/dev/zero', join(root, 'zero'))
    await assert.rejects(load(), /mounts \.\/conf of the repository/)
    const order = { stack: 'shop', commit: first, root, programs: '', directory: '', files: [], variables: {} }
    const digests = new Set<string>()
    for (const name of ['README.md', 'conf/a', 'site.ini', 'other/b']) {
      write({ [name]: 'two' })
      const file = await loadCheckout({ ...order, hasDefaults: true })
      digests.add(await digestStack(file, new Map(), undefined, await digestPaths(file, root)))
    }
    assert.equal(digests.size, 3)
  })

  it('gives the commit to exactly the Dockerfiles that declare it', async () => {
    const rows: [string, boolean][] = [
      ['ARG SKEP_COMMIT', true],
      ['  arg A=1 SKEP_COMMIT=unknown\r', true],
      ['ARG A \\\n# why\n  SKEP_COMMIT', true],
      ['# ARG SKEP_COMMIT', false],
      ['ARG SKEP_COMMITTER A=$SKEP_COMMIT', false],
      ['RUN echo \\\n ARG SKEP_COMMIT', false],
    ]
    writeWeb({ build: { dockerfile: 'app/Dockerfile' } })
    for (const [line, isDeclared] of rows) {
      write({ 'app/Dockerfile': `FROM busybox\n${line}\n` })
      assert.deepEqual((await load()).services['web']?.build?.args, isDeclared ? { SKEP_COMMIT: first } : undefined)
      assert.equal((await digestOf(first)) !== (await digestOf(second)), isDeclared, line)
    }
    writeWeb({ build: { dockerfile_inline: 'FROM busybox\nARG SKEP_COMMIT', args: { SKEP_COMMIT: 'mine' } } })
    assert.deepEqual((await load()).services['web']?.build?.args, { SKEP_COMMIT: 'mine' })
  })

  it('takes the stored variables for a missing .env, but not the logins for registries', async () => {
    const example = (name: string): string => readFileSync(join('examples/shop', name), 'utf8')
    const stored = new Map([['DOCKER_AUTH_CONFIG', '{"auths":{}}']])
    parseEnvFile(example('.env'), '.env', () => undefined, stored)
    write({ 'compose.yml': example('compose.yml') })
    const { services } = await load(Object.fromEntries(stored))
    write({ '.env': example('.env') })
    assert.deepEqual(services, (await loadWorkTree()).services)
    assert.equal(services['worker']?.environment?.['SECRET_KEY'], 'only-an-example')
  })

  it('adds no stored variable to a committed or an optional .env', async () => {
    writeWeb({ env_file: [{ path: '.env', required: false }] })
    assert.equal((await load({ KEY: 'stored' })).services['web']?.environment, undefined)
    writeWeb({ env_file: '.env' })
    write({ '.env': 'A=1' })
    assert.deepEqual((await load({ KEY: 'stored' })).services['web']?.environment, { A: '1' })
  })

  it('names the way out for an env file that nothing stands in for', async () => {
    writeWeb({ env_file: '.env' })
    await assert.rejects(load({ DOCKER_AUTH_CONFIG: '{}' }), /"skep stack follow shop --env-file \.env"/)
    writeWeb({ env_file: 'web/.env' })
    await assert.rejects(load({ KEY: 'stored' }), /web\/\.env not found\. Commit it, or write "env_file: \.env"/)
  })

  it('warns of variables that do not arrive, and of a mount that leads out of the repository', async () => {
    const warningsOf = async (web: object): Promise<string> => {
      writeWeb(web)
      return (await load({ KEY: 'stored' })).warnings.join()
    }
    assert.match(await warningsOf({ env_file: [{ path: '.env', required: false }] }), /for an optional \.env/)
    assert.match(await warningsOf({ volumes: ['../data:/data'] }), /mounts \.\.\/data, which leads out/)
    assert.equal(await warningsOf({ volumes: ['/data:/data'] }), '')
  })

  it('reads an env file with any line ending, and keeps a quoted CR in a file with LF', async () => {
    const read = async (text: string, format = ''): Promise<unknown> => {
      write({ 'web.env': text })
      writeWeb({ env_file: [{ path: 'web.env', format }] })
      return { ...(await load({})).services['web']?.environment }
    }
    for (const end of ['\n', '\r\n', '\r'])
      for (const format of ['', 'raw'])
        assert.deepEqual(await read(["# Ann's", 'A=1', '', 'B=2'].join(end), format), { A: '1', B: '2' })
    assert.deepEqual(await read('A="x\ry"\rB=2\rC=3\nD=4\n'), { A: 'x\ny', B: '2', C: '3', D: '4' })
    assert.deepEqual(await read('A="x\rB=y"\n'), { A: 'x\rB=y' })
  })

  it('makes a secret of a stored variable', async () => {
    writeWeb({ secrets: ['key'] }, { secrets: { key: { environment: 'KEY' } } })
    const file = await load({ KEY: 'stored' })
    assert.equal(dataOf(file, 'secrets', 'shop', new Mistakes(file.locations)).own[0]?.Data, btoa('stored'))
  })
})
