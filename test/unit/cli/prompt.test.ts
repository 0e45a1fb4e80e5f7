import { strict as assert } from 'node:assert'
import { Readable } from 'node:stream'
import type { Context } from '#cli/context.js'
import { secretFrom, tokenFrom } from '#cli/prompt.js'

describe('a token on standard input', () => {
  it("is the same from Windows' shells and editors", async () => {
    const texts = ['token \r\n', '\ufefftoken', 'token\n\n'].map((text) => Buffer.from(text))
    for (const bytes of [...texts, Buffer.from('\ufefftoken\r\n', 'utf16le')])
      assert.equal(await tokenFrom({ stdin: Readable.from([bytes]) } as Context, 'token'), 'token')
  })
})

describe('a passphrase on standard input', () => {
  it('loses a byte-order mark and the end of its line, but no spaces', async () => {
    const stdin = Readable.from([Buffer.from('\ufeff two words \r\n')])
    assert.equal(await secretFrom({ stdin } as Context, 'passphrase'), ' two words ')
  })
})
