import { strict as assert } from 'node:assert'
import type { UsageItemJson, UsageJson } from '#model/monitoring/usage.js'
import { waitFor } from './guest.js'
import { routeRequest } from './requests.js'
import { first, second, startFrom, waitForTask } from './states.js'

const mebibyte = 2 ** 20

/** The figures that the manager has of the worker's task. */
async function readFigures(): Promise<UsageItemJson> {
  const request = 'curl -fsS --unix-socket /run/skep.sock http://localhost/skep/v1/stats/tasks?node=skep2'
  const [item] = (JSON.parse(await first.output(request)) as UsageJson).Items
  assert(item)
  return item
}

describe('the resource usage with cgroup v2', function () {
  startFrom(this, 'swarm')

  it("shows the memory, CPU, network and requests of a worker's task on the manager", async () => {
    const task = await waitForTask(second, 'web')
    const idleBytes = await waitFor(
      'the task is measured',
      async () => (await readFigures()).Usage.MemoryBytes ?? undefined,
    )
    assert(idleBytes > 0 && idleBytes < 16 * mebibyte, `${idleBytes} bytes`)

    // Shared memory counts, and the cache of a file does not.
    await second.skep(
      'exec',
      task,
      'sh',
      '-c',
      'for file in /cached /dev/shm/held; do dd if=/dev/zero of=$file bs=1M count=20; done',
    )
    await waitFor('the memory has grown by the shared memory alone', async () => {
      const grownBytes = ((await readFigures()).Usage.MemoryBytes ?? 0) - idleBytes
      assert(Math.abs(grownBytes - 20 * mebibyte) < 4 * mebibyte, `it has grown by ${grownBytes} bytes`)
      return true
    })

    await second.output(`systemd-run sh -c 'while sleep 0.5; do ${routeRequest(second)}; done'`)
    const { Usage } = await waitFor('requests show in all figures', async () => {
      const item = await readFigures()
      const figures = [...Object.values(item.Usage), item.Requests?.Total]
      assert(figures.every(Boolean), JSON.stringify(item))
      return item
    })
    assert(Number(Usage.CPUs) <= 1, `${Usage.CPUs} CPUs, of the one that the guest has`)
    await waitFor('the table of services has the sum of both tasks', async () => {
      assert.match(await first.skep('service', 'stats', '--no-stream'), /^web +2 +[\d.]+% .* [\d.]+MiB \/ 128MiB /m)
      return true
    })
  })
})
