import { strict as assert } from 'node:assert'
import { execOk } from '#sys/exec.js'
import { loadTypeScript } from '#test/support/typescript-loader.js'

const queries = 20_000
/** It runs in its own process, where no other test changes the heap. No socket opens, so each query ends at once. */
const program = `
import { setTimeout } from 'node:timers/promises'
import { forward } from '#engine/network/dns/forwarder.js'
import { systemClock } from '#sys/system-clock.js'

const container = new AbortController()
async function measure(count) {
  for (let n = 0; n < count; n++) await forward(Buffer.alloc(12), 'udp', [], undefined, systemClock, container.signal)
  await setTimeout()
  gc()
  return process.memoryUsage().heapUsed
}
const before = await measure(1000)
console.log((await measure(${queries})) - before)
container.abort()`

describe("a container's forwarded DNS queries", () => {
  it('leave nothing in memory while it runs', async () => {
    const flags = [loadTypeScript, '--expose-gc', '--input-type=module']
    const bytesEach = Number.parseInt(await execOk(process.execPath, [...flags, '-e', program]), 10) / queries
    assert.ok(bytesEach < 30, `each query has left ${bytesEach} bytes`)
  })
})
