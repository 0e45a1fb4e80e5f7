import { strict as assert } from 'node:assert'
import { readdirSync } from 'node:fs'
import { buildKitAccess } from '#api/access/buildkit-access.js'
import { withAccessChecks } from '#api/access/gate.js'
import { routeAccess } from '#api/access/route-access.js'
import type { Exchange } from '#api/exchange.js'
import type { Route } from '#api/route.js'
import { apiRoutes } from '#api/routes.js'
import { LoggedTasks } from '#api/tasks/logged-tasks.js'
import { systemClock } from '#sys/system-clock.js'
import { nullLogger } from '#base/log.js'
import { BuildKitServer, type BuildKitDeps } from '#buildkit/server.js'
import type { Role } from '#model/access/user.js'
import { methodPath, type CallerRole, type ServiceTable } from '#wire/service-table.js'
import { fakeDeps } from '../../support/api/fake-backends.js'
import { MemoryKeyValue } from '../../support/cluster/memory-key-value.js'

const routesOf = (...roles: string[]): string[] =>
  Object.entries(routeAccess).flatMap(([name, { role }]) => (roles.includes(role) ? name : []))

describe('the declared access', () => {
  it('has one row for each route', () => {
    const served = apiRoutes(fakeDeps()).map(({ method, path }) => `${method} ${path}`)
    assert.deepEqual(Object.keys(routeAccess).sort(), served.sort())
  })

  it("has one row for each of BuildKit's methods", () => {
    const deps: Partial<BuildKitDeps> = { clock: systemClock, db: new MemoryKeyValue(), log: nullLogger }
    using server = new BuildKitServer(deps as BuildKitDeps)
    const served = server.listProcedures().map(({ path }) => path)
    assert.deepEqual(Object.keys(buildKitAccess).sort(), served.sort())
  })

  it("opens only the methods for joining and returning to callers without a node's certificate", async () => {
    type Table = Partial<ServiceTable<Record<string, { roles: CallerRole[] }>>>
    const open: string[] = []
    for (const file of readdirSync('src/wire/services')) {
      const exported = (await import(`#wire/services/${file.replace(/ts$/, 'js')}`)) as Record<string, Table>
      for (const { name = '', methods = {} } of Object.values(exported))
        for (const [method, { roles }] of Object.entries(methods)) {
          if (name === 'skep.v1.Control') assert.deepEqual(roles, ['manager'], method)
          if (roles.includes('anyone')) open.push(methodPath(name, method))
        }
    }
    assert.deepEqual(open, [
      '/skep.v1.CertificateAuthority/GetRootCaCertificate',
      '/skep.v1.CertificateAuthority/IssueNodeCertificate',
      '/skep.v1.CertificateAuthority/NodeCertificateStatus',
      '/skep.v1.CertificateReturn/Ask',
    ])
  })

  it('lets a viewer only read and renew their key, and a client without a key only ask for one', () => {
    assert.deepEqual(
      routesOf('viewer').filter((name) => !/^(GET|HEAD) /.test(name)),
      ['POST /skep/v1/key/renew'],
    )
    assert.deepEqual(routesOf('anyone'), [
      'POST /skep/v1/invitations/redeem',
      'GET /skep/v1/sign-in',
      'POST /skep/v1/sign-in',
    ])
  })

  it("checks the object in each path that is open to users, except nodes and registries' images", () => {
    const unchecked = routesOf('viewer', 'deployer').filter((name) => name.includes(':') && !routeAccess[name]?.check)
    assert.deepEqual(unchecked, ['GET /nodes/:id', 'GET /distribution/:name/json'])
  })

  it('leaves hosts, nodes, plugins, users and the swarm to admins', () => {
    const ofAdmins =
      /plugins|prune|\/swarm\/|\/users|issuers|audit|commit|containers\/create|images\/(load|create)|^(?!GET).*(?<!stacks\/:name)\/(nodes|volumes(?!\/:name\/(backup|restore|restore-as)$)|grants)/
    const open = routesOf('viewer', 'deployer').filter((name) => ofAdmins.test(name))
    // Deployers remove their stacks' volumes, and bring them back.
    assert.deepEqual(open, ['DELETE /volumes/:name', 'POST /skep/v1/volumes/:name/restore-copy'])
  })

  it('refuses a route without a row to all but admins, and takes its shortcut away', async () => {
    const served: Role[] = []
    const route: Route = {
      method: 'GET',
      path: '/undeclared',
      handle: ({ rights }) => void served.push(rights.role),
      atOnce: () => ({ headers: {}, text: '' }),
    }
    const [checked] = withAccessChecks([route], { ...fakeDeps(), loggedTasks: new LoggedTasks(systemClock) })
    const call = async (role: Role): Promise<void> =>
      checked?.handle({ rights: { role, stacks: ['*'] }, actor: { kind: 'user', name: 'ann' } } as unknown as Exchange)
    await assert.rejects(call('viewer'), { kind: 'forbidden' })
    await assert.rejects(call('deployer'), /user ann is a deployer, and "undeclared inspect" needs the role admin/)
    await call('admin')
    assert.deepEqual(served, ['admin'])
    assert.equal(checked?.atOnce, undefined)
  })
})
