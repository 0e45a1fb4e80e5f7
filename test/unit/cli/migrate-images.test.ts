import { strict as assert } from 'node:assert'
import type { Context } from '#cli/context.js'
import { pullInsteadOfCopy } from '#cli/migrate/images.js'
import { checkLeftInDocker } from '#cli/migrate/removal/left-in-docker.js'
import type { HostSurvey } from '#cli/migrate/removal/survey-host.js'
import { Verdict } from '#cli/migrate/removal/verdict.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import type { ImageSummary } from '#model/engine-api/image.js'
import { FakeDaemon } from './support/fake-daemon.js'

const digest = `sha256:${'d'.repeat(64)}`
const containerdStore = { DriverStatus: [['driver-type', 'io.containerd.snapshotter.v1']] }

describe("an image that Docker's containers run", () => {
  /** `layer` is that of the image which the registry gives this host. Without it, the pull fails. */
  async function move(RepoDigests: string[], layer: string | undefined, dockerInfo = {}) {
    let isPulled = false
    const pulled = { Id: 'own', RepoDigests, RootFS: { Layers: [layer] } }
    await using docker = await FakeDaemon.start({ 'GET /images/id/json': { RepoDigests, RootFS: { Layers: ['a'] } } })
    await using skep = await FakeDaemon.start({
      'POST /images/create': () => {
        isPulled = layer !== undefined
        return isPulled ? {} : new Error('pull access denied')
      },
      [`GET /images/app@${digest}/json`]: () => (isPulled ? pulled : undefined),
    })
    const apiOf = ({ host }: FakeDaemon) => new EngineApi(new Client({ host }))
    let said = ''
    const stderr = { write: (text: string) => (said += text) }
    const context = { environment: { DOCKER_CONFIG: '/nonexistent' }, stderr } as unknown as Context
    const host = { name: 'h1', docker: apiOf(docker), skep: apiOf(skep), dockerInfo }
    const id = await pullInsteadOfCopy(context, host, 'id', 'app:1')
    return { id, said, pulls: skep.calls.filter(({ method }) => method === 'POST').length }
  }

  it('is pulled by the digest of its own repository, so that it keeps its registry', async () => {
    assert.deepEqual(await move([`mirror/app@${digest}`, `app@${digest}`], 'a'), { id: 'own', said: '', pulls: 1 })
    assert.deepEqual(await move([`mirror/app@${digest}`], 'a'), { id: 'id', said: '', pulls: 0 })
  })

  it('is copied if the registry has another image for this host, or refuses', async () => {
    assert.equal((await move([`app@${digest}`], 'b')).id, 'id')
    const refused = await move([`app@${digest}`], undefined)
    assert.equal(refused.id, 'id')
    assert.match(refused.said, /^warning: h1 cannot pull app:1.*access denied/)
    // It may have been built on the host.
    assert.deepEqual(await move([`app@${digest}`], undefined, containerdStore), { id: 'id', said: '', pulls: 1 })
  })
})

describe("the check before Docker's removal", () => {
  function check(survey: { docker?: object; facts?: object }, images: ImageSummary[] = []): string {
    const facts = { Dockerd: 'removed', DockerRoot: { Path: '/docker' }, OtherRoots: [], ...survey.facts }
    const all = { ...survey, facts, entries: [], contents: { Containers: [], Volumes: [] }, skep: { images } }
    const verdict = new Verdict()
    checkLeftInDocker(all as unknown as HostSurvey, [], new Set(), verdict)
    return verdict.isClear
      ? 'ok'
      : Object.keys(verdict.rows)
          .filter((row) => row !== 'note' && verdict.rows[row]?.length)
          .join()
  }
  const image = { Id: 'a', RepoTags: ['app:1'], RepoDigests: [`app@${digest}`], Created: 20 }

  it("cannot tell whether an image in containerd's store is in a registry", () => {
    assert.equal(check({ docker: { info: {}, images: [image] } }), 'ok')
    const docker = { info: containerdStore, images: [image] }
    assert.equal(check({ docker }), 'unknown')
    assert.equal(check({ docker }, [{ Id: 'b', RepoTags: ['app:1'], Created: 20 }]), 'ok')
  })

  it('does not take an older image of the same tag for a copy', () => {
    const docker = { info: {}, images: [{ ...image, RepoDigests: [] }] }
    assert.equal(check({ docker }, [{ Id: 'b', RepoTags: ['app:1'], Created: 10 }]), 'lost')
  })

  it('cannot tell of images and directories that it has not read', () => {
    const Stored = { Volumes: [], Containers: [], Images: [] }
    assert.equal(check({ facts: { Stored } }), 'ok')
    assert.equal(check({ facts: { Stored: { ...Stored, Images: undefined } } }), 'unknown')
    assert.equal(check({ facts: { Stored, OtherRoots: ['/other'] } }), 'unknown')
  })
})
