import { strict as assert } from 'node:assert'
import { parseLink, variablesOf } from '#engine/containers/net/links.js'
import { withLinks, type NameScope } from '#engine/network/dns/names.js'

describe('links', () => {
  it('are read in the forms that clients and `docker inspect` write', () => {
    assert.deepEqual(parseLink('web'), { name: 'web', alias: 'web' })
    assert.deepEqual(parseLink('web:db'), { name: 'web', alias: 'db' })
    for (const text of ['/web:/app/db', 'web:/db', '/web:db'])
      assert.deepEqual(parseLink(text), { name: 'web', alias: 'db' })
    assert.throws(() => parseLink(''), { message: 'empty string specified for links' })
    assert.throws(() => parseLink('a:b:c'), { message: 'bad format for links: a:b:c' })
  })

  it('set variables with the address, ports and environment of the other container', () => {
    const config = {
      ExposedPorts: { '8080/tcp': {}, '53/udp': {} },
      Env: ['PATH=/bin', 'HOME=/root', 'COLOUR=red', 'UNSET'],
    }
    assert.deepEqual(variablesOf('/app/my-db', 'my-db', '172.17.0.2', config), [
      'MY_DB_PORT=udp://172.17.0.2:53',
      'MY_DB_PORT_53_UDP=udp://172.17.0.2:53',
      'MY_DB_PORT_53_UDP_ADDR=172.17.0.2',
      'MY_DB_PORT_53_UDP_PORT=53',
      'MY_DB_PORT_53_UDP_PROTO=udp',
      'MY_DB_PORT_8080_TCP=tcp://172.17.0.2:8080',
      'MY_DB_PORT_8080_TCP_ADDR=172.17.0.2',
      'MY_DB_PORT_8080_TCP_PORT=8080',
      'MY_DB_PORT_8080_TCP_PROTO=tcp',
      'MY_DB_NAME=/app/my-db',
      'MY_DB_ENV_COLOUR=red',
    ])
  })

  it('are aliases in the name lookups of one container', () => {
    const asked: string[] = []
    const scope: NameScope = {
      networkName: 'back',
      lookup: (name) => {
        asked.push(name)
        return undefined
      },
      reverse: () => [],
      lookupSrv: () => undefined,
    }
    assert.equal(withLinks(scope, {}), scope)
    const linked = withLinks(scope, { DB: 'Postgres-1' })
    linked.lookup('db')
    linked.lookup('web')
    assert.deepEqual(asked, ['postgres-1', 'web'])
  })
})
