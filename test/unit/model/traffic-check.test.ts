import { strict as assert } from 'node:assert'
import { isPublicLabel } from '#api/access/filters/values.js'
import { serviceSpec } from '#model/service.js'
import { parseTrafficCheck, writeTest } from '#model/services/traffic-check.js'
import { settingWarnings } from '#model/settings/warnings.js'

describe('the label of a traffic check', () => {
  it('has defaults that depend on the cost of the check', () => {
    assert.deepEqual(parseTrafficCheck('http=8008/primary?lag=1,primary'), {
      probe: { kind: 'http', port: 8008, path: '/primary?lag=1' },
      intervalMs: 300,
      timeoutMs: 2_000,
      retries: 2,
      selectsPrimary: true,
    })
    assert.equal(parseTrafficCheck('test=true').intervalMs, 2_000)
  })

  it('takes the rest of the text as the command', () => {
    for (const [text, test] of [
      ['retries=1, test=cut -d, -f1,test=2', ['CMD-SHELL', 'cut -d, -f1,test=2']],
      ['test=[ "$A" = 1 ]', ['CMD-SHELL', '[ "$A" = 1 ]']],
      ['test=["CMD","a","b,c"]', ['CMD', 'a', 'b,c']],
    ] as const)
      assert.deepEqual(parseTrafficCheck(text).probe, { kind: 'command', test })
  })

  it('has a check for replicas, also beside another command with commas', () => {
    assert.deepEqual(parseTrafficCheck('replica-http=8008/replica,tcp=1,primary').replica, {
      kind: 'http',
      port: 8008,
      path: '/replica',
    })
    for (const line of ['cut -d, -f1', 'a,test=b, test=c', '[ a, = b ]']) {
      const test = ['CMD-SHELL', line]
      const texts = [writeTest('replica-test', test), writeTest('test', test)]
      const { probe, replica } = parseTrafficCheck(`primary,replica-test=${texts[0]},test=${texts[1]}`)
      assert.deepEqual([probe, replica], Array(2).fill({ kind: 'command', test }))
    }
  })

  it('is refused with the right form', () => {
    for (const [text, reason] of [
      ['', /exactly one of/],
      ['tcp=1,http=2', /exactly one of/],
      ['tcp=65536', /tcp needs a port/],
      ['http=/ready', /http needs a port and a path/],
      ['http=80/a\r\nHost: b', /http needs a port and a path/],
      ['tcp=1,interval=1ms', /interval needs a duration from 100ms/],
      ['tcp=1,retries=0', /retries needs a number/],
      ['tcp=1,primary=maybe', /primary needs true or false/],
      ['tcp=1,replica-tcp=2', /needs primary=true/],
      ['tcp=1,replica-test=true,primary=true', /needs primary=true, before any command/],
      ['primary,replica-test=true,tcp=1', /before replica-test/],
      ['tcp=1,primary,replica-tcp=2,replica-test=true', /exactly one of replica-http/],
      ['tcp=1,primary,replica-http=/a', /replica-http needs a port and a path/],
      ['tcp=1,tcp=2', /given twice/],
      ['tcp=1,intervall=1s', /unknown option "intervall=1s"/],
      ['test=["NONE"]', /test needs a command line/],
      [`test=${'x'.repeat(5000)}`, /more than 4096 characters/],
    ] as const)
      assert.throws(() => parseTrafficCheck(text), reason)
  })

  it('warns of traffic that it cannot guard', () => {
    const warningOf = (rest: object, check = 'tcp=1,primary'): string => {
      const TaskTemplate = { ContainerSpec: { Image: 'x:1', Labels: { 'skep.traffic-check': check } } }
      return settingWarnings(serviceSpec.fromJson({ Name: 'db', TaskTemplate, ...rest }, '')).join()
    }
    assert.equal(warningOf({}), '')
    assert.match(warningOf({}, 'primary,test=a,replica-test=b'), /put test=COMMAND last/)
    assert.match(warningOf({ EndpointSpec: { Mode: 'dnsrr' } }), /cannot close connections/)
    assert.match(warningOf({ EndpointSpec: { Ports: [{ TargetPort: 1, PublishMode: 'host' }] } }), /ports in host mode/)
    assert.match(warningOf({ Mode: { ReplicatedJob: {} } }), /no effect on a job/)
    assert.match(warningOf({ Labels: { 'skep.autoscale': 'min=1,max=3,cpu=70%' } }), /take no load/)
    const listing = { EndpointSpec: { Mode: 'dnsrr' }, Labels: { 'skep.dns.starting-tasks': 'true' } }
    assert.match(warningOf(listing, 'tcp=1'), /keeps starting tasks out of the service's name/)
  })

  it('is hidden from viewers, because its command may have a password', () => {
    assert.equal(isPublicLabel('skep.traffic-check'), false)
  })
})
