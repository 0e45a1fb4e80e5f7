import { strict as assert } from 'node:assert'
import { OciRuntimes } from '#engine/runtime/oci-runtimes.js'
import { nullLogger } from '#base/log.js'

describe('OCI runtimes', () => {
  const paths = { runtimeRoot: '/state', programsDir: '/programs', spareRuntimesDir: '/spares' }
  const open = () =>
    OciRuntimes.open(
      [
        { name: 'runc', path: '/usr/sbin/runc' },
        { name: 'traced', path: '/opt/crun', args: ['--debug'] },
      ],
      paths,
      nullLogger,
    )

  it('are found by name, and the first is the default', () => {
    using runtimes = open()
    for (const none of [undefined, null, '', 'runc']) assert.equal(runtimes.of(none).program, '/usr/sbin/runc')
    assert.deepEqual([runtimes.of('traced').program, runtimes.of('traced').isCrun], ['/opt/crun', true])
    assert.throws(() => runtimes.of('kata'), { kind: 'invalid', message: 'unknown or invalid runtime name: kata' })
    assert.throws(() => OciRuntimes.open([], paths, nullLogger), { kind: 'invalid' })
  })

  it("are also found by Docker's names, which mean runc or else the default", () => {
    using runtimes = open()
    assert.equal(runtimes.of('io.containerd.runc.v2').program, '/usr/sbin/runc')
    using other = OciRuntimes.open([{ name: 'youki', path: '/opt/youki' }], paths, nullLogger)
    for (const name of ['runc', 'io.containerd.runc.v2']) assert.equal(other.of(name), other.byDefault)
  })

  it('let the default stand in for a crun or runc that is gone, and for no other', () => {
    using runtimes = open()
    assert.deepEqual(
      ['', 'crun', 'runc', 'traced', 'kata'].map((name) => runtimes.nameForStart(name)),
      ['runc', 'runc', 'runc', 'traced', 'kata'],
    )
    assert.throws(() => runtimes.exactly('kata'), { kind: 'unavailable', message: /runtime kata: it is not installed/ })
  })

  it("know a running container's own by its supervisor, whatever name it was created for", () => {
    using runtimes = open()
    for (const asked of ['', 'runc', 'io.containerd.runc.v2'])
      assert.equal(runtimes.nameOfRun(asked, '/run/skep/bin/crun'), 'crun')
    assert.equal(runtimes.nameOfRun('traced', '/opt/crun'), 'traced')
  })

  it('get their configured arguments before the engine’s', () => {
    using runtimes = open()
    assert.deepEqual(runtimes.of('traced').globalArgs, ['--debug', '--root', '/state'])
  })
})
