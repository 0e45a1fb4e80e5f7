import { strict as assert } from 'node:assert'
import { withReadOnlyHint } from '#agent/executor/shipped-failures.js'
import { checkShippedFiles } from '#manager/specs/shipped-files.js'
import type { CheckContext } from '#manager/specs/check.js'
import type { ReadTx } from '#manager/store/store.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import { buildFor } from '#model/images/pinned-image.js'
import { shippedIdOf, shippedRepositoryOf } from '#model/images/shipped-image.js'
import type { Failure } from '#model/monitoring/failure.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { specDifferences } from '#model/services/spec-differences.js'
import type { Task, TaskStatus } from '#model/task.js'
import { pinShippedMount } from '#node/shipped-pins.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'

describe('the mount of a shipped path', () => {
  const [sent, other] = [`sha256:${'a'.repeat(64)}`, `sha256:${'b'.repeat(64)}`]
  const bare = { type: 'image', source: 'shipped.invalid/shop:conf', target: '/conf', readOnly: true, consistency: '' }
  const wanting = (wantedId: string, wasWritable = false): MountSpec => ({
    ...bare,
    image: { subpath: '', projectPath: './conf', wasWritable, fixedImage: { builds: [], taggedAtMs: 0, wantedId } },
  })
  const specWith = (...mounts: MountSpec[]): ServiceSpec =>
    serviceSpec('web', { task: taskSpec({ container: containerSpec({ mounts }) }) })
  function pin(mount: MountSpec, { before, isPlan = false }: { before?: MountSpec; isPlan?: boolean } = {}) {
    const deps = { view: {} as ReadTx, hasOwn: async (name: string) => name === `shipped.invalid/shop@${sent}` }
    const stored = before && ({ spec: specWith(before) } as Service)
    return pinShippedMount(
      deps,
      mount,
      { spec: specWith(mount), stored },
      { wasLookedUp: false, isRollback: false, isPlan },
    )
  }

  it('fits nodes of every architecture', async () => {
    const mount = await pin(wanting(sent))
    for (const architecture of ['x86_64', 'aarch64'])
      assert.equal(buildFor(mount.image?.fixedImage, { os: 'linux', architecture })?.id, sent)
  })

  it('is refused with files that its stack has not sent, except in a plan', async () => {
    const planned = await pin(wanting(other), { isPlan: true })
    assert.equal(shippedIdOf(planned), other)
    const foreign = { ...wanting(sent), source: 'shipped.invalid/blog:conf' }
    for (const mount of [wanting(other), planned, foreign, bare]) {
      const [fault] = checkShippedFiles(specWith(await pin(mount)), {} as CheckContext)
      assert.match(fault?.message ?? '', /no manager has the files of /)
    }
    assert.notEqual(shippedRepositoryOf('Shop'), shippedRepositoryOf('shop'))
  })

  it("stays in an update by Docker's client, although only workers have the files", async () => {
    const before = await pin(wanting(other), { isPlan: true })
    assert.deepEqual([await pin(bare, { before }), await pin(before, { before })], [before, before])
  })

  it('is named by its path in plans', async () => {
    const [old, next] = [specWith(await pin(wanting(sent))), specWith(await pin(wanting(other), { isPlan: true }))]
    assert.deepEqual(specDifferences(old, next, String, false), ['./conf has changed'])
    assert.deepEqual(specDifferences(specWith(), next, String, false), ['adds shipped ./conf at /conf'])
  })

  it('is named in the failure of a program, unless the file has mounted it read-only', () => {
    const detailOf = (failure: Failure, wasWritable: boolean): string | undefined =>
      withReadOnlyHint({ spec: specWith(wanting(sent, wasWritable)).task } as Task, { failure } as TaskStatus).failure
        ?.detail
    assert.match(detailOf({ kind: 'exited', exitCode: 1 }, true) ?? '', /\.\/conf is read-only.*x-paths/)
    assert.equal(detailOf({ kind: 'exited', exitCode: 1 }, false), undefined)
    assert.equal(detailOf({ kind: 'out-of-memory', exitCode: 137 }, true), undefined)
  })
})
