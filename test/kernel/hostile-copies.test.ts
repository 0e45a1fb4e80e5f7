import { strict as assert } from 'node:assert'
import { join } from 'node:path'
import { execOk } from '#sys/exec.js'
import { Ext4Disk, layouts } from '../support/data/ext4-disks.js'
import { playRounds, type WatchUse } from '../support/data/hostile-rounds.js'
import { loadTypeScript } from '../support/typescript-loader.js'

/** On each kind of disk. The third round overflows the queue of events. */
const roundCount = Number(process.env['HOSTILE_ROUNDS'] ?? 4)
const firstSeed = Number(process.env['HOSTILE_SEED'] ?? 1)

/** Runs a program under a seccomp filter that fails bpf(2) with EPERM, as a locked-down kernel does. */
const forbidBpf = `import ctypes, os, platform, struct, sys
number = {'x86_64': 321, 'aarch64': 280}[platform.machine()]
load_number, jump_if_equal, answer, fail, allow = 0x20, 0x15, 0x06, 0x50001, 0x7fff0000
steps = [(load_number, 0, 0, 0), (jump_if_equal, 0, 1, number), (answer, 0, 0, fail), (answer, 0, 0, allow)]
code = ctypes.create_string_buffer(b''.join(struct.pack('HBBI', *step) for step in steps))
set_seccomp, filter_mode = 22, 2
assert ctypes.CDLL(None).prctl(set_seccomp, filter_mode, struct.pack('HP', len(steps), ctypes.addressof(code))) == 0
os.execv(sys.argv[1], sys.argv[1:])`

describe('snapshots, standby copies and moves under hostile writes', function () {
  this.timeout(600_000 + roundCount * 60_000)

  for (const [index, [name, layout]] of Object.entries(layouts).entries())
    it(`equal their frozen source on ${name}`, async () => {
      using disk = new Ext4Disk(layout)
      const use = await playRounds(disk, firstSeed + 1000 * index, roundCount)
      assert.deepEqual(use.refusals, [])
      const { completePasses, lostPasses, rangeHints } = use
      assert.ok(lostPasses > 0 && completePasses > 4 * lostPasses && rangeHints > roundCount, JSON.stringify(use))
    })

  it('equal their frozen source if the kernel refuses the program', async () => {
    const node = [process.execPath, loadTypeScript, join(import.meta.dirname, '../support/data/watching-process.ts')]
    const printed = await execOk('python3', ['-c', forbidBpf, ...node, 'play', String(Math.ceil(roundCount / 2))])
    const { refusals, completePasses } = JSON.parse(printed) as WatchUse
    assert.deepEqual(
      [new Set(refusals), completePasses],
      [new Set(['the kernel cannot report the changes of its disk (bpf: operation not permitted (EPERM))']), 0],
    )
  })
})
