import { strict as assert } from 'node:assert'
import { PassThrough } from 'node:stream'
import type { Context } from '#cli/context.js'
import { printInspect } from '#cli/formatter.js'
import { bufferedText } from '../../support/buffered-text.js'

describe('templates of inspect', () => {
  it('name fields as in JSON or as in Go, whose name never hides a field of JSON', () => {
    const stdout = new PassThrough()
    const image = { Id: 'one', Size: 5, size: 6, Descriptor: { digest: 'two' }, HostConfig: { NanoCpus: 3 } }
    const format = '{{.Id}} {{.ID}} {{.Descriptor.Digest}} {{.HostConfig.NanoCPUs}} {{.Size}} {{.OS}}'
    printInspect({ stdout } as unknown as Context, [image], format)
    assert.equal(bufferedText(stdout), 'one one two 3 5 <no value>\n')
  })
})
