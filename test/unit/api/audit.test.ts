import { strict as assert } from 'node:assert'
import { actionNames, actionOf, commandNames, recordedReads, unrecordedWrites } from '#api/audit/actions.js'
import { subjectOfUrl, withBody } from '#api/audit/subject.js'
import { apiRoutes } from '#api/routes.js'
import { stackLabel } from '#model/stacks/stack.js'
import { fakeDeps } from '../../support/api/fake-backends.js'

describe('requests in the audit log', () => {
  it('has exceptions only for routes that exist', () => {
    const routes = new Set(apiRoutes(fakeDeps()).map(({ method, path }) => `${method} ${path}`))
    const listed = [...unrecordedWrites, ...recordedReads, ...Object.keys({ ...actionNames, ...commandNames })]
    assert.deepEqual(
      listed.filter((route) => !routes.has(route)),
      [],
    )
  })

  it('records a new route unless it reads', () => {
    const path = '/skep/v1/things/:id'
    assert.deepEqual(actionOf({ method: 'DELETE', path }), { name: 'thing rm', isAlwaysRecorded: true })
    assert.deepEqual(actionOf({ method: 'GET', path }), { name: 'thing inspect', isAlwaysRecorded: false })
  })

  it('names the stored object and its stack, whatever the body claims', () => {
    const query = new URLSearchParams('rollback=previous')
    const subject = subjectOfUrl('service update', { id: 'x1' }, query, () => ({ name: 'shop_web', stack: 'shop' }))
    assert.deepEqual(withBody(subject, { name: 'blog_web', labels: { [stackLabel]: 'blog' } }), {
      Action: 'service rollback',
      Object: 'shop_web',
      Stack: 'shop',
    })
  })

  it('has the rights that a request changes', () => {
    const detailsOf = (Action: string, body: object) => withBody({ Action, Object: '', Stack: '' }, body).Details
    const grants = [{ Kind: 'path', Value: '/srv/a b' }]
    assert.equal(detailsOf('user update', { Role: 'admin', RemoveStacks: ['a'] }), '--role admin --stack-rm a')
    assert.equal(detailsOf('stack grant', { Stack: 'a', Add: grants }), "--path '/srv/a b'")
    assert.equal(detailsOf('stack grant', { Stack: 'a', Remove: grants }), "--path '/srv/a b'")
    assert.equal(detailsOf('invitation redeem', { Name: 'a', Secret: 'b' }), undefined)
  })

  it('lists the objects of a deployment without a stack', () => {
    const body = { services: [{ name: 'web' }], removedServices: ['old'], networks: [{ Name: 'net' }] }
    assert.equal(withBody({ Action: 'stack deploy', Object: '', Stack: '' }, body).Object, 'web,old,net')
  })
})
