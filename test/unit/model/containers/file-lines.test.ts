import { strict as assert } from 'node:assert'
import { validateConfig } from '#engine/containers/validate.js'
import { containerChecks } from '#manager/specs/container-validate.js'
import { containerSpec } from '#model/containers/container-spec.js'
import { serviceSpec, taskSpec } from '#test/support/cluster/objects.js'

describe('settings that are written into /etc/resolv.conf and /etc/hosts', () => {
  const refusal = /remove the line break or control character/

  it('cannot add lines there in a container', () => {
    for (const field of ['Dns', 'DnsSearch', 'DnsOptions', 'ExtraHosts', 'Links']) {
      validateConfig({}, { [field]: ['a b:192.0.2.1'] })
      assert.throws(() => validateConfig({}, { [field]: ['a\nb:192.0.2.1'] }), refusal, field)
    }
  })

  it('cannot add lines there in a service', () => {
    for (const field of ['search', 'options']) {
      const dns = { nameservers: [], search: [], options: [], [field]: ['a\nnameserver 192.0.2.1'] }
      const task = taskSpec({ container: { ...containerSpec.zero(), image: 'x', dns } })
      const check = (): void => {
        for (const one of containerChecks) for (const fault of one(serviceSpec('web', { task }), {})) throw fault
      }
      assert.throws(check, refusal, field)
    }
  })
})
