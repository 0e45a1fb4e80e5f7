import { strict as assert } from 'node:assert'
import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createNetns, deleteNetns, inNetns } from '#engine/kernel/netns.js'
import { Nft } from '#engine/kernel/nft.js'
import { requestAtOnce } from '#engine/kernel/unix-request.js'

describe('calls that wait, while signals arrive as from children that end', function () {
  this.timeout(120_000)
  let folder: string
  let children: ChildProcess[]

  /** Resolves once the program has printed something. */
  async function start(program: string, ...words: string[]): Promise<void> {
    const child = spawn(program, words)
    children.push(child)
    await once(child.stdout, 'data')
  }
  const sendSignals = (): Promise<void> => start('sh', '-c', `echo; while kill -s CHLD ${process.pid}; do :; done`)

  beforeEach(() => {
    children = []
    folder = mkdtempSync(join(tmpdir(), 'skep-interrupted-calls-'))
    createNetns(join(folder, 'net'))
  })
  afterEach(async () => {
    await Promise.all(children.map(async (child) => child.kill('SIGKILL') && once(child, 'close')))
    deleteNetns(join(folder, 'net'))
    rmSync(folder, { recursive: true })
  })

  it('run each transaction of nftables once', async () => {
    const count = 2_000
    using nft = inNetns(join(folder, 'net'), () => Nft.open())
    nft.run('add table ip test\nadd chain ip test rules')
    await sendSignals()
    for (let at = 0; at < count; at++) nft.run('add rule ip test rules accept')
    assert.equal(nft.list('list chain ip test rules').filter(({ rule }) => rule).length, count)
  })

  it("get a local server's answer", async () => {
    const path = join(folder, 'socket')
    const server = `net.createServer({ allowHalfOpen: true }, (one) => setTimeout(() => one.end('ok'), 20))`
    await start(process.execPath, '-e', `${server}.listen(process.argv[1], () => console.log())`, path)
    await sendSignals()
    for (let at = 0; at < 5; at++) assert.equal(requestAtOnce(path, 'ask', 60_000), 'ok')
  })
})
