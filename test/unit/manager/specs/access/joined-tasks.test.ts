import { strict as assert } from 'node:assert'
import { admin, ci, refusalOf, specOf, startTeam, type Parts } from './team.js'

const joining = (SharedNamespaces: object, more: Parts = {}): Parts => ({
  container: { Skep: { SharedNamespaces } },
  ...more,
})

describe("a service that joins another one's namespaces", () => {
  it('needs the grants for that service, and for those that it joins in turn', async () => {
    const { control, grant } = await startTeam()
    await control.createService(specOf({ container: { CapabilityAdd: ['CAP_NET_ADMIN'] } }, 'app', 'vpn'), admin)
    await control.createService(specOf(joining({ Network: 'vpn' }), 'app', 'side'), admin)
    for (const shared of [{ Network: 'vpn' }, { Pid: 'side' }])
      assert.match(await refusalOf(control.createService(specOf(joining(shared)), ci)), /CapabilityAdd=NET_ADMIN/)
    await grant('app', '--allow CapabilityAdd=NET_ADMIN')
    await control.createService(specOf(joining({ Network: 'vpn' })), ci)
  })

  it("cannot name another stack's service", async () => {
    const { control } = await startTeam()
    const refusal = await refusalOf(control.createService(specOf(joining({ Ipc: 'eu_db' })), ci))
    assert.match(refusal, /only with services of its stack/)
  })

  it('cannot name itself, or publish ports of its own', async () => {
    const { control } = await startTeam()
    await assert.rejects(control.createService(specOf(joining({ Pid: 'web' })), admin), /its own namespace/)
    const service = { EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] } }
    const spec = specOf(joining({ Network: 'vpn' }, { service }))
    await assert.rejects(control.createService(spec, admin), /give its ports and routes to that service/)
  })
})
