import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { withRequestedDevices } from '#engine/containers/cdi/devices.js'
import type { HostDevice } from '#engine/containers/cdi/inject.js'
import { CdiRegistry } from '#engine/containers/cdi/registry.js'
import { gpuDevices, otherDevices, requestedDevices } from '#engine/containers/cdi/requests.js'
import { parseCdiSpec } from '#engine/containers/cdi/spec-file.js'
import { userFilesHere } from '#engine/containers/files/user-files.js'
import type { OciSpec } from '#engine/runtime/bundle/spec.js'
import { parseCdiDeviceName } from '#model/containers/cdi-device-name.js'

const device = { name: 'foo', containerEdits: { env: ['FOO=injected'] } }
const described = { cdiVersion: '0.3.0', kind: 'vendor.com/device', devices: [device] }
const parse = (more: object): Promise<unknown> => parseCdiSpec(JSON.stringify({ ...described, ...more }), 'json')
const withEdits = (containerEdits: object): object => ({ devices: [{ name: 'foo', containerEdits }] })

describe('devices of the Container Device Interface', () => {
  it('can be reserved by services, each once and by its kind', () => {
    const names = ['0', 'GPU-5f', 'all'].map((name) => `nvidia.com/gpu=${name}`)
    const fpgas = ['a', 'b', 'all'].map((name) => `vendor.com/fpga=${name}`)
    assert.deepEqual(gpuDevices([...names, ...fpgas]), ['nvidia.com/gpu=0'])
    assert.deepEqual(otherDevices([...names, ...fpgas]), [
      { kind: 'vendor.com/fpga', value: 'vendor.com/fpga=a' },
      { kind: 'vendor.com/fpga', value: 'vendor.com/fpga=b' },
    ])
    // Without descriptions of single devices, all together are one.
    const together = ['nvidia.com/gpu=all', 'vendor.com/fpga=all']
    assert.deepEqual(gpuDevices(together), ['nvidia.com/gpu=all'])
    assert.deepEqual(otherDevices(together), [{ kind: 'vendor.com/fpga', value: 'vendor.com/fpga=all' }])
  })

  let folder: string
  beforeEach(() => (folder = mkdtempSync('/tmp/skep-cdi-')))
  afterEach(() => rmSync(folder, { recursive: true }))
  const write = (path: string, content: object | string): void => {
    mkdirSync(join(folder, path, '..'), { recursive: true })
    writeFileSync(join(folder, path), typeof content === 'string' ? content : JSON.stringify(content))
  }

  it('are distinguished from paths by their names', () => {
    assert.deepEqual(parseCdiDeviceName('vendor.com/gpu=0:1'), { kind: 'vendor.com/gpu', name: '0:1' })
    for (const other of ['/dev/sda', '/dev/a=b:/dev/c', 'vendor.com/gpu', 'gpu=0', 'vendor.com/gpu=', 'a/b/c=0']) {
      assert.equal(parseCdiDeviceName(other), undefined, other)
    }
  })

  it('are described in files whose fields are all checked', async () => {
    const yaml =
      'cdiVersion: v0.5.0\nkind: vendor.com/device\ndevices:\n- name: "0"\n  containerEdits:\n    env: [A=b]\n'
    assert.equal((await parseCdiSpec(yaml, 'yaml')).devices[0]?.name, '0')
    const refused: [object, RegExp][] = [
      [{ cdiVersion: '9.0.0' }, /cdiVersion must be a version/],
      [{ kind: 'device' }, /kind must be vendor.com\/class/],
      [{ devices: [] }, /devices is empty/],
      [{ devices: [device, device] }, /foo is described twice/],
      [{ devices: [{ name: 'foo' }] }, /devices\[0\]\.containerEdits is missing/],
      [{ more: 1 }, /more is not a field of this format/],
      [withEdits({}), /foo has empty containerEdits/],
      [withEdits({ env: ['FOO'] }), /devices\[0\]\.containerEdits\.env\[0\] must be NAME=value/],
      [withEdits({ deviceNodes: [{ path: '/dev/x', permissions: 'x' }] }), /permissions must be some of/],
      [withEdits({ hooks: [{ hookName: 'later', path: '/x' }] }), /hookName must be one of prestart/],
      [withEdits({ deviceNodes: [{ path: '/dev/x', hostPath: '/dev/y' }] }), /must be at least v0\.5\.0/],
      [withEdits({ additionalGids: [5] }), /must be at least v0\.7\.0/],
    ]
    for (const [more, reason] of refused) await assert.rejects(parse(more), reason)
  })

  it('are found in directories whose files may change, and the last directory has priority', async () => {
    const registry = new CdiRegistry([join(folder, 'etc'), join(folder, 'run'), join(folder, 'none')], userFilesHere)
    const found = async (): Promise<string[]> => [...(await registry.read()).devices.keys()].sort()
    assert.deepEqual(await found(), [])
    write('etc/a.json', described)
    write('etc/broken.yaml', 'cdiVersion: [')
    write('etc/notes.txt', 'no device')
    write('run/a.json', { ...described, ...withEdits({ env: ['FOO=later'] }) })
    const { devices, problems } = await registry.read()
    assert.deepEqual(devices.get('vendor.com/device=foo')?.edits[1], { env: ['FOO=later'] })
    assert.equal(problems[0]?.path, join(folder, 'etc/broken.yaml'))
    assert.match(problems[0]?.reason ?? '', /^YAML:1: Flow sequence/)
    assert.equal(problems.length, 1)
    write('run/b.json', { ...described, devices: [device, { ...device, name: 'bar' }] })
    // Two files in the same directory describe the device foo, so it is ambiguous.
    assert.deepEqual(await found(), ['vendor.com/device=bar'])
    rmSync(join(folder, 'run'), { recursive: true })
    assert.deepEqual(await found(), ['vendor.com/device=foo'])
  })

  it('are requested by name, or as GPUs that a vendor has described', () => {
    const kinds = new Set(['amd.com/gpu', 'vendor.com/device'])
    const names = (request: object): string[] => requestedDevices([request], kinds)
    assert.deepEqual(names({ Driver: 'cdi', DeviceIDs: ['vendor.com/device=foo'] }), ['vendor.com/device=foo'])
    assert.deepEqual(names({ Count: -1, Capabilities: [['gpu']] }), ['amd.com/gpu=all'])
    assert.deepEqual(names({ Count: 2, Capabilities: [['gpu']] }), ['amd.com/gpu=0', 'amd.com/gpu=1'])
    assert.deepEqual(names({ Driver: 'amd', DeviceIDs: ['1', 'amd.com/gpu=2'] }), ['amd.com/gpu=1', 'amd.com/gpu=2'])
    const refused: [object, RegExp][] = [
      [{ Driver: 'cdi', Count: 1 }, /unexpected count in CDI device request/],
      [{ Driver: 'cdi', Options: { a: 'b' } }, /unexpected options in CDI device request/],
      [{ Count: 1, DeviceIDs: ['0'], Capabilities: [['gpu']] }, /cannot set both Count and DeviceIDs/],
      [{ Count: 1e9, Capabilities: [['gpu']] }, /invalid count/],
      [
        { Count: -1, Capabilities: [['gpu', 'nvidia']] },
        /select device driver "" with capabilities: \[\[gpu nvidia\]\]/,
      ],
      [{ Driver: 'tape' }, /could not select device driver "tape" with capabilities: \[\]/],
    ]
    for (const [request, reason] of refused) assert.throws(() => names(request), reason)
  })

  it('apply the edits in their files to the container', async () => {
    const hooks = [{ hookName: 'createContainer', path: '/bin/hook', args: ['hook', 'now'] }]
    write('all.json', {
      ...described,
      cdiVersion: '1.1.0',
      containerEdits: { env: ['SHARED=1'], hooks, additionalGids: [0, 44] },
      devices: [
        { name: 'foo', containerEdits: { env: ['A=foo'], deviceNodes: [{ path: '/dev/foo', hostPath: '/dev/null' }] } },
        {
          name: 'bar',
          containerEdits: {
            env: ['B=bar'],
            deviceNodes: [{ path: '/dev/bar', type: 'b', major: 7, minor: 1, permissions: 'r', uid: 0 }],
            mounts: [{ hostPath: '/lib/bar', containerPath: '/lib/bar', options: ['ro'] }],
          },
        },
        { name: 'gone', containerEdits: { deviceNodes: [{ path: '/dev/gone' }] } },
        { name: 'eth', containerEdits: { netDevices: [{ hostInterfaceName: 'eth9', name: 'eth0' }] } },
      ],
    })
    const spec = {
      process: { env: ['A=image', 'PATH=/bin'], user: { uid: 5, gid: 6, additionalGids: [6] } },
      mounts: [{ destination: '/proc' }, { destination: '/lib/bar/more' }],
      linux: { resources: { devices: [{ allow: false, access: 'rwm' }] } },
    } as unknown as OciSpec
    const hostDevice: HostDevice = (path) =>
      path === '/dev/null' ? { type: 'c', major: 1, minor: 3, fileMode: 0o666 } : undefined
    const inject = (...names: string[]): Promise<OciSpec> => {
      const request = { Driver: 'cdi', DeviceIDs: names.map((name) => `vendor.com/device=${name}`) }
      return withRequestedDevices(spec, [request], new CdiRegistry([folder], userFilesHere), hostDevice)
    }
    assert.deepEqual(await inject('foo', 'bar'), {
      process: {
        env: ['A=foo', 'PATH=/bin', 'SHARED=1', 'B=bar'],
        user: { uid: 5, gid: 6, additionalGids: [6, 44] },
      },
      mounts: [
        { destination: '/proc' },
        { destination: '/lib/bar', type: 'bind', source: '/lib/bar', options: ['rbind', 'ro'] },
        { destination: '/lib/bar/more' },
      ],
      hooks: { createContainer: [{ path: '/bin/hook', args: ['hook', 'now'] }] },
      linux: {
        devices: [
          { path: '/dev/foo', type: 'c', major: 1, minor: 3, fileMode: 0o666, uid: 5, gid: 6 },
          { path: '/dev/bar', type: 'b', major: 7, minor: 1, fileMode: 0o666, uid: 0, gid: 6 },
        ],
        resources: {
          devices: [
            { allow: false, access: 'rwm' },
            { allow: true, type: 'c', major: 1, minor: 3, access: 'rwm' },
            { allow: true, type: 'b', major: 7, minor: 1, access: 'r' },
          ],
        },
      },
    })
    const refusal = (reason: string): object => ({ message: `CDI device injection failed: ${reason}` })
    await assert.rejects(inject('nope'), refusal('unresolvable CDI devices vendor.com/device=nope'))
    await assert.rejects(inject('gone'), refusal('failed to stat CDI host device "/dev/gone": there is no such device'))
    await assert.rejects(inject('eth'), refusal('this engine cannot move the network interface eth9 into a container'))
    write('broken.json', '{')
    await assert.rejects(inject('nope'), /device=nope; \/tmp\/.*\/broken.json cannot be used: /)
  })
})
