import { strict as assert } from 'node:assert'
import { withAuth } from '#api/registry-auth.js'
import { jobSpec } from '#manager/orchestrator/start-order/pre-start.js'
import { taskCredentials } from '#node/task-puller.js'
import { changes, ci, specOf, startTeam } from './team.js'

describe("a service's registry login", () => {
  const withImage = (Image: string) => specOf({ container: { Image } })

  it('stays through deployments until the image moves to another registry', async () => {
    const { control } = await startTeam()
    await control.createService(withAuth(withImage('reg.test/web:1'), 'login'), ci)
    const loginAfter = async (image: string): Promise<string | undefined> => {
      await control.apply(changes({ stack: 'app', services: [withImage(image)] }), undefined, ci)
      return (await control.getService('app_web')).spec.task.container?.registryAuth
    }
    assert.equal(await loginAfter('reg.test/other:2'), 'login')
    assert.equal(await loginAfter('reg.test:5000/other:2'), undefined)
  })

  it('goes to a pre_start hook only for an image of the same registry', async () => {
    const { control } = await startTeam()
    const service = await control.createService(withAuth(withImage('reg.test/web:1'), 'login'), ci)
    const hook = { command: [], user: '', privileged: false, dir: '', env: [], perReplica: false }
    const loginOf = (image: string) => jobSpec(service, { ...hook, image }, 0).task.container?.registryAuth
    assert.deepEqual(['', 'reg.test/tool', 'tool'].map(loginOf), ['login', 'login', undefined])
  })

  it('is sent by a node only to the registry that it names', () => {
    const userFor = (serveraddress: string, image: string): string | undefined =>
      taskCredentials(btoa(JSON.stringify({ username: 'ann', password: 'x', serveraddress })), image).username
    assert.equal(userFor('https://index.docker.io/v1/', 'team/web'), 'ann')
    assert.equal(userFor('https://Reg.test:443/v2/', 'reg.test/web'), 'ann')
    assert.equal(userFor('reg.test', 'team/web'), undefined)
    assert.equal(userFor('https://index.docker.io/v1/', 'reg.test/web'), undefined)
  })

  it('has its proof kept for the digests of earlier revisions', async () => {
    const { control, grant, revoke, update } = await startTeam()
    const images = ['a', 'b', 'c'].map((letter) => `reg.test/web@sha256:${letter.repeat(64)}`)
    await grant('app', '--image reg.test/web')
    await control.createService(withImage(images[0] ?? ''), ci)
    await revoke('app', '--image reg.test/web')
    for (const image of images.slice(1)) await update(withImage(image), ci)
    assert.deepEqual((await control.getService('app_web')).confinement?.exemptImages, [images[0]])
  })
})
