import { strict as assert } from 'node:assert'
import { registryAccess, registryAuth } from '#api/registry-auth.js'
import { kindOf } from '#base/errors.js'
import { credentialsOf } from '#registry/credentials.js'

describe('X-Registry-Auth', () => {
  const read = (value: unknown, encoding: 'base64' | 'base64url' = 'base64url') =>
    registryAuth({
      'x-registry-auth': Buffer.from(typeof value === 'string' ? value : JSON.stringify(value)).toString(encoding),
    })

  it('is read in both alphabets of Base64', () => {
    const given = { username: 'ann', password: 'p?>~', serveraddress: 'registry.example', identitytoken: 't' }
    assert.deepEqual(read(given), given)
    assert.deepEqual(read(given, 'base64'), given)
    assert.deepEqual(read({ auth: Buffer.from('ann:a:b').toString('base64') }), {
      auth: 'YW5uOmE6Yg==',
      username: 'ann',
      password: 'a:b',
    })
    assert.deepEqual(read({ username: 'ann', unknown: 1 }), { username: 'ann' })
  })

  it('may be left out or empty', () => {
    for (const headers of [{}, { 'x-registry-auth': '' }, { 'x-registry-auth': 'null' }])
      assert.deepEqual(registryAuth(headers), {})
    assert.deepEqual(read('null'), {})
    assert.deepEqual(read({}), {})
  })

  it('is passed on with the name of the client', () => {
    const auth = Buffer.from('{"username":"ann","password":"x"}').toString('base64')
    const headers = { 'x-registry-auth': auth, 'user-agent': 'Docker-Client/29' }
    assert.deepEqual(credentialsOf(registryAccess(headers)), {
      username: 'ann',
      password: 'x',
      client: 'Docker-Client/29',
    })
    assert.deepEqual(credentialsOf(registryAccess({})), {})
  })

  it('is ignored if it is not JSON in Base64, and refused if a field has the wrong type', () => {
    const refused = (headers: Record<string, string>, why: RegExp) =>
      assert.throws(
        () => registryAuth(headers),
        (thrown: Error) => kindOf(thrown) === 'invalid' && why.test(thrown.message),
      )
    for (const placeholder of ['!!!', 'FOO', Buffer.from('{').toString('base64')])
      assert.deepEqual(registryAuth({ 'x-registry-auth': placeholder }), {})
    refused(
      { 'x-registry-auth': Buffer.from('{"username":1}').toString('base64') },
      /X-Registry-Auth.username must be a string/,
    )
  })
})
