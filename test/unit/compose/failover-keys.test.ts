import { strict as assert } from 'node:assert'
import { labelImplicitVolumes } from '#cli/stack/implicit-volume-labels.js'
import { loadStackFile, type StackFile } from '#cli/stack/load.js'
import { ignoredSettingKeys } from '#compose/setting-keys.js'
import type { Mount } from '#model/engine-api/container.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'

function load(text: string): Promise<StackFile> {
  return loadStackFile(['-'], {
    ...{ cwd: '/project', home: undefined, environment: { EMPTY: '' }, interpolate: true, resolvePaths: true },
    stdin: () => Promise.resolve(`services: {redis: {image: redis}}\n${text}`),
    onMissing: assert.fail,
  })
}

describe('the key x-failover', () => {
  const labelOf = async (value: string) =>
    (await load(`x-failover: ${value}`)).services['redis']?.deploy?.labels?.['skep.failover']

  it('becomes a label of the services, in each spelling that YAML gives it', async () => {
    for (const on of ['true', '"true"', 'on', 'yes']) assert.equal(await labelOf(on), 'auto')
    assert.equal(await labelOf('manual'), 'manual')
    for (const off of ['false', 'off']) assert.equal(await labelOf(off), 'off')
    assert.equal(await labelOf('${EMPTY}'), undefined)
  })

  it('refuses a wrong value, and labels that contradict it', async () => {
    await assert.rejects(load('x-failover: ture'), /x-failover: invalid value "ture": write true, manual or false/)
    await assert.rejects(load('x-failover: 2'), /x-failover: invalid value/)
    await assert.rejects(load('volumes: {a: {x-failover: manual}}'), /volumes\.a\.x-failover: .*skep\.promote=manual/)
    await assert.rejects(load('volumes: {a: {x-failover: false, labels: {skep.copies: "2"}}}'), /keep one of them/)
  })

  it('warns where it has no effect', async () => {
    for (const text of ['x-failover: {mode: auto}', 'volumes: {a: {x-failover: true}}'])
      assert.match(ignoredSettingKeys(await load(text))[0]?.sentence ?? '', /x-failover has no effect/)
    const misplaced = { services: { db: { 'x-failover': true } } } as unknown as StackFile
    assert.match(ignoredSettingKeys(misplaced)[0]?.sentence ?? '', /Did you mean x-failover at the top of the file/)
  })

  it("completes the volumes' labels", async () => {
    const file = await load(
      'x-failover: true\nvolumes: {a: {x-failover: false}, b: {labels: {skep.copy-every: 5m}}, c: {}}',
    )
    assert.deepEqual(
      Object.values(file.volumes ?? {}).map((volume) => volume?.labels),
      [{ 'skep.copies': '1' }, { 'skep.copy-every': '5m', 'skep.copies': '2' }, undefined],
    )
    assert.deepEqual(ignoredSettingKeys(file), [])
  })
})

describe('the labels of a volume that no service mounts', () => {
  const specWith = (Mounts: Mount[]): ServiceSpec => ({
    Name: 'shop_redis',
    TaskTemplate: { ContainerSpec: { Mounts } },
  })
  const labelled: Mount = { Type: 'volume', Target: '/data', VolumeOptions: { Labels: { 'skep.copies': '2' } } }

  async function apply(key: string, present: Mount[] = []) {
    const spec = specWith([])
    const file = await load(`volumes: {${key}: {labels: {skep.copies: "2"}}}`)
    const warnings = labelImplicitVolumes('shop', file, [{ spec, present: { Spec: specWith(present) } }])
    return { mounts: spec.TaskTemplate?.ContainerSpec?.Mounts, warnings }
  }

  it("go to the image's volume of that name", async () => {
    for (const key of ['redis.data', 'redis.data.1', 'shop_redis.data.1'])
      assert.deepEqual(await apply(key), { mounts: [labelled], warnings: [] })
    const former: Mount = { Type: 'volume', Source: 'shop_redis-data', Target: '/data' }
    assert.deepEqual(await apply('redis-data', [former]), { mounts: [labelled], warnings: [] })
  })

  it('get a warning otherwise', async () => {
    const { mounts, warnings } = await apply('cache')
    assert.deepEqual(mounts, [])
    assert.match(warnings[0]?.sentence ?? '', /volumes\.cache have no effect, because no service mounts it/)
  })
})
