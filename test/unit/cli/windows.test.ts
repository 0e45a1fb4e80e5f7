import { strict as assert } from 'node:assert'
import { chmodSync, linkSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { extractFiles } from '#cli/archive/extract.js'
import { packFiles } from '#cli/archive/pack.js'
import { createSharedSshDialer } from '#client/config/contexts/shared-ssh.js'

describe('the command line, told that it runs on Windows', () => {
  const { platform } = process
  let folder: string
  const at = (path: string): string => join(folder, path)
  const copy = (): Promise<void> =>
    extractFiles(packFiles({ path: at('from'), name: '.' }), at('to'), { keepOwners: false })

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-windows-'))
    for (const name of ['from', 'to']) mkdirSync(at(name))
    Object.defineProperty(process, 'platform', { value: 'win32' })
  })
  afterEach(() => {
    Object.defineProperty(process, 'platform', { value: platform })
    rmSync(folder, { recursive: true })
  })

  it('sends each file as an executable of its own', async () => {
    writeFileSync(at('from/start'), '')
    chmodSync(at('from/start'), 0o666)
    linkSync(at('from/start'), at('from/other'))
    await copy()
    const { mode, nlink } = statSync(at('to/start'))
    assert.deepEqual([mode & 0o777, nlink], [0o755, 1])
  })

  it('refuses to unpack a name with a backslash', async () => {
    writeFileSync(at('from/a\\b'), '')
    await assert.rejects(copy(), /Windows cannot store a file named/)
    assert.deepEqual(readdirSync(at('to')), [])
  })

  it('does not ask ssh to share a login', async () => {
    writeFileSync(at('ssh'), '#!/bin/sh\necho "$@"\n', { mode: 0o755 })
    const dial = createSharedSshDialer({ environment: { PATH: folder } })
    const session = await dial({ kind: 'ssh', hostname: 'host1', user: undefined, port: undefined, path: undefined })
    assert.equal(
      await text(session.end()),
      '-o ServerAliveInterval=5 -o ConnectTimeout=30 -T -- host1 skep system dial-stdio\n',
    )
  })
})
