import { strict as assert } from 'node:assert'
import { createHash } from 'node:crypto'
import { buildkit } from '#buildkit/gen/buildkit.js'
import { readGraph } from '#buildkit/build-graph.js'
import { inputContext, resultDefinition } from '#buildkit/definition.js'
import { ResultFiles } from '#buildkit/result-files.js'
import { dockerfileFor, remoteFiles } from '#buildkit/source-graph.js'
import type { BuiltFile } from '#model/builds/built-file.js'

const { Op } = buildkit.control

describe('compiled graphs', () => {
  const graph = (...ops: buildkit.control.IOp[]): Uint8Array[] =>
    [...ops, { inputs: [{ digest: 'sha256:last' }] }].map((op) => Op.encode(op).finish())
  const source = (identifier: string, attrs: Record<string, string> = {}): buildkit.control.IOp => ({
    source: { identifier, attrs },
  })

  it('with one address are built as a Dockerfile', () => {
    const repository = source('git://example.test/x#main:a/b', {
      'git.fullurl': 'https://example.test/x',
      'git.keepgitdir': 'true',
      'git.authtokensecret': 'GIT_AUTH_TOKEN',
    })
    const file = source('https://example.test/$a', { 'http.filename': 'context', 'http.checksum': 'sha256:0' })
    const texts = [
      graph(source('docker-image://docker.io/library/busybox:latest')),
      graph(repository),
      graph(file),
      graph(file, { file: { actions: [{ copy: { src: 'context', dest: '/', unpack: true } }] } }),
    ].map((def) => dockerfileFor(remoteFiles(def) ?? { address: '' }))
    assert.deepEqual(texts, [
      'FROM docker.io/library/busybox:latest\n',
      'FROM scratch\nADD ["https://example.test/x.git?ref=main&subdir=a%2Fb&keep-git-dir=1","/"]\n',
      'FROM scratch\nADD --checksum=sha256:0 ["https://example.test/\\\\$a","/context"]\n',
      'FROM scratch\nADD --checksum=sha256:0 --unpack ["https://example.test/\\\\$a","/"]\n',
    ])
    assert.equal(remoteFiles([]), undefined)
    assert.throws(() => dockerfileFor({ address: 'docker-image://a\nRUN b' }), /invalid name of an image/)
  })

  it('with several steps or unknown demands are no address', () => {
    const image = source('docker-image://a')
    for (const op of [source('git://a/b', { 'git.sig.pubkey': 'x' }), source('local://context'), { merge: {} }])
      assert.equal(remoteFiles(graph(op)), undefined)
    assert.equal(remoteFiles(graph(image, { exec: {} })), undefined)
    assert.throws(() => remoteFiles([Buffer.from([0xff])]), /cannot be read/)
  })

  it('are contexts of other builds', () => {
    const image = `sha256:${'1'.repeat(64)}`
    assert.equal(inputContext(resultDefinition(image)), `docker-image://${image}`)
    assert.equal(inputContext({ def: graph(source('git://a.test/b')) }), 'git://a.test/b')
    assert.equal(inputContext({ def: graph({ merge: {} }) }), undefined)
  })

  const digestOf = (op: buildkit.control.IOp): string =>
    `sha256:${createHash('sha256').update(Op.encode(op).finish()).digest('hex')}`
  const solvable = (...ops: buildkit.control.IOp[]): Uint8Array[] =>
    [...ops, { inputs: [{ digest: digestOf(ops.at(-1) ?? {}), index: 0 }] }].map((op) => Op.encode(op).finish())

  it('are read with the names, inputs and actions of their steps', () => {
    const image = source('docker-image://a')
    const inputs = [{ digest: digestOf(image), index: 0 }]
    const mkfile = { path: '/f', mode: 0o640, data: Buffer.from('x'), owner: { user: { byId: 7 } }, timestamp: 5e6 }
    const file = { inputs, file: { actions: [{ input: 0, secondaryInput: -1, output: 0, mkfile }] } }
    const metadata = { [digestOf(file)]: { ignoreCache: true, description: { 'llb.customname': 'my step' } } }
    const { steps, result } = readGraph({ def: solvable(image, file), metadata })
    assert.deepEqual(result, { step: 1, output: 0 })
    assert.deepEqual(
      steps.map(({ name, ignoreCache, inputs: used }) => [name, ignoreCache, used]),
      [
        ['docker-image://a', false, []],
        ['my step', true, [{ step: 0, output: 0 }]],
      ],
    )
    const [action] = steps[1]?.operation.kind === 'file' ? steps[1].operation.actions : []
    assert.deepEqual(action, {
      input: 0,
      secondaryInput: -1,
      output: 0,
      change: {
        kind: 'mkfile',
        path: '/f',
        mode: 0o640,
        data: Buffer.from('x'),
        owner: { user: '7', input: -1 },
        timestampMs: 5,
      },
    })
    assert.deepEqual(readGraph({ def: [] }), { steps: [], result: undefined })
  })

  it('are refused without a result', () =>
    assert.throws(() => readGraph({ def: [Op.encode({ merge: {} }).finish()] }), /does not end with its result/))

  const wrong: [string, buildkit.control.IOp, RegExp][] = [
    ['a missing input', { merge: { inputs: [{ input: 0 }] } }, /lacks an input/],
    ['an unknown step', { inputs: [{ digest: 'sha256:none' }], merge: {} }, /sha256:none, which is not before it/],
    ['more rights', { exec: { meta: { args: ['a'] }, security: 1 } }, /usual rights .* is not allowed/],
    ['no words', { exec: {} }, /no words/],
    ['an action that follows itself', { file: { actions: [{ input: 0, rm: {} }] } }, /lacks an input/],
    ['nothing to do', {}, /unknown kind/],
  ]
  for (const [what, op, error] of wrong)
    it(`are refused with ${what}`, () => assert.throws(() => readGraph({ def: solvable(op) }), error))
})

describe('the files of a result', () => {
  const file = (path: string, kind: BuiltFile['kind'] = 'file', target = ''): BuiltFile => ({
    path,
    kind,
    target,
    mode: 0o644,
    uid: 0,
    gid: 0,
    size: 6,
    modifiedMs: 0,
    device: { major: 0, minor: 0 },
    xattrs: new Map(),
  })
  const list = [file('a', 'directory'), file('a/b'), file('loop', 'symlink', 'loop'), file('x', 'symlink', '/a/../a')]
  const open = (): Promise<ResultFiles> =>
    ResultFiles.list({
      async *entries() {
        yield* await Promise.resolve(list)
      },
      async *read(path) {
        yield* await Promise.resolve([Buffer.from('one'), Buffer.from(path)])
      },
      archive: () => assert.fail('not needed'),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    })

  it('are found through links, and read in parts', async () => {
    const files = await open()
    assert.equal(files.stat('x/b').path, 'a/b')
    assert.equal(String(await files.read('/x/b')), 'onea/b')
    assert.equal(String(await files.read('a/b', { offset: 2, length: 3 })), 'ea/')
    assert.deepEqual(
      ['/', 'x'].map((path) => files.folder(path).map((entry) => entry.path)),
      [['a', 'loop', 'x'], ['a/b']],
    )
  })

  it('are missed with the words that clients look for', async () => {
    const files = await open()
    assert.throws(() => files.stat('Dockerfile.rego'), /no such file/)
    assert.throws(() => files.stat('loop'), /too many levels/)
    assert.throws(() => files.folder('a/b'), /not a directory/)
    await assert.rejects(files.read('a'), /not a file/)
  })
})
