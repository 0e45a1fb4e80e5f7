import { strict as assert } from 'node:assert'
import { RestLoad } from '#agent/data/standby/rest-load.js'
import type { CpuTicks } from '#sys/cpu-ticks.js'

describe('the load of a host with eight CPUs between two standby copies', () => {
  function shareOf(spent: CpuTicks): number | undefined {
    let ticks = { user: 0, system: 0, idle: 0, ioWait: 0 }
    const load = new RestLoad(() => ticks, 8)
    assert.equal(load.end('a'), undefined)
    load.begin('a')
    ticks = spent
    return load.end('a')
  }

  it('is the busy share of the CPUs', () => {
    assert.equal(shareOf({ user: 500, system: 100, idle: 200, ioWait: 10 }), 0.75)
  })

  it('is the share of the time in which a process waits for the disk, if that is larger', () => {
    assert.equal(shareOf({ user: 20, system: 20, idle: 760, ioWait: 90 }), 0.9)
    assert.equal(shareOf({ user: 20, system: 20, idle: 760, ioWait: 400 }), 1)
  })

  it('is unknown if no time has passed', () => {
    assert.equal(shareOf({ user: 0, system: 0, idle: 0, ioWait: 0 }), undefined)
  })
})
