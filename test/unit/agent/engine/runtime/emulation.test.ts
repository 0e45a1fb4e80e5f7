import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { formatPlatform, runnablePlatforms } from '#engine/image/descriptor.js'
import { emulatedArchitectures, isEmulated } from '#engine/runtime/emulation.js'

describe('the emulation of other CPUs', () => {
  it('is known from the handlers of the kernel', () => {
    const folder = mkdtempSync(join(tmpdir(), 'skep-binfmt-'))
    try {
      const handler = (name: string, state: string, magic: string): void =>
        writeFileSync(
          join(folder, name),
          `${state}\ninterpreter /usr/bin/qemu\nflags: OCF\noffset 0\nmagic ${magic}\nmask ff\n`,
        )
      writeFileSync(join(folder, 'status'), 'enabled\n')
      handler('one', 'enabled', '7f454c460201010000000000000000000200b700')
      handler('big-endian', 'enabled', '7f454c4602020100000000000000000000020016')
      handler('off', 'disabled', '7f454c460201010000000000000000000200f300')
      writeFileSync(join(folder, 'jar'), 'enabled\ninterpreter /usr/bin/jexec\nflags: \noffset 0\nmagic 504b0304\n')
      assert.deepEqual(
        ['arm64', 's390x', 'riscv64', 'unheard-of'].map((architecture) => isEmulated(architecture, folder)),
        [true, true, false, false],
      )
      assert.equal(isEmulated('arm64', join(folder, 'missing')), false)
      const host = { os: 'linux', architecture: 'amd64' }
      assert.deepEqual(runnablePlatforms(host, emulatedArchitectures(folder)).map(formatPlatform), [
        'linux/amd64',
        'linux/386',
        'linux/arm64',
        'linux/s390x',
      ])
      assert.deepEqual(runnablePlatforms({ os: 'linux', architecture: 'arm64' }, []).map(formatPlatform), [
        'linux/arm64',
        'linux/arm/v7',
        'linux/arm/v6',
      ])
    } finally {
      rmSync(folder, { recursive: true })
    }
  })
})
