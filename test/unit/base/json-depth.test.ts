import { strict as assert } from 'node:assert'
import { Readable } from 'node:stream'
import { readJson } from '#api/body.js'
import { environmentAuths } from '#client/config/credentials/config-file.js'
import { parseObject } from '#engine/image/manifest.js'

const nested = (depth: number): string => `${'{"a":'.repeat(depth)}1${'}'.repeat(depth)}`
const refusal = /has more than 200 lists and objects within one another/

describe('deeply nested JSON', () => {
  it('is refused in a request', async () => {
    const read = (text: string): Promise<unknown> =>
      readJson(
        Readable.from([Buffer.from(text)]),
        { headers: { 'content-type': 'application/json' }, isReviewed: false },
        (value) => value,
      )
    await read(nested(200))
    await assert.rejects(read(nested(201)), refusal)
    await assert.rejects(read('['.repeat(50_000) + ']'.repeat(50_000)), refusal)
  })

  it('is refused in the documents of an image, and in the configuration of the command line', () => {
    assert.throws(() => parseObject(nested(20_000), 'the configuration'), refusal)
    assert.throws(() => environmentAuths({ DOCKER_AUTH_CONFIG: nested(20_000) }), refusal)
  })
})
