import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { findHaproxy } from '#agent/http/proxy-program.js'
import { exec } from '#sys/exec.js'
import { loadTypeScript } from '../support/typescript-loader.js'

describe('the program of the proxy', () => {
  it('says how to install HAProxy if it is missing', async () => {
    const find = "import('#agent/http/proxy-program.js').then(({ findHaproxy }) => findHaproxy({}))"
    const { stderr } = await exec('unshare', [
      ...['--mount', 'sh', '-c', 'mount --bind /dev/null "$0" && exec "$@"', await findHaproxy({})],
      ...[process.execPath, loadTypeScript, '--eval', find],
    ])
    assert.match(stderr, /HAProxy is not installed: install it \(`apt install haproxy`/)
  })

  it('refuses a version before 2.6, and compares versions by their numbers', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'skep-haproxy-'))
    const program = join(directory, 'haproxy')
    const findVersion = (version: string): Promise<string> => {
      writeFileSync(program, `#!/bin/sh\necho 'HAProxy version ${version} 2024/01/01'\n`, { mode: 0o755 })
      return findHaproxy({ PATH: directory })
    }
    try {
      await assert.rejects(findVersion('2.4.24-0ubuntu0.22.04.1'), /has version 2\.4: install HAProxy 2\.6 or later/)
      for (const version of ['2.6.12', '2.10.0', '3.0.11-1']) assert.equal(await findVersion(version), program)
    } finally {
      rmSync(directory, { recursive: true })
    }
  })
})
