import { strict as assert } from 'node:assert'
import { waitFor } from './guest.js'
import { createService, first, second, startFrom, waitForTask } from './states.js'

describe('a volume on a host with systemd', function () {
  startFrom(this, 'swarm')

  it('moves to the other host with its task, its owners and its last write', async () => {
    const script = `trap 'echo stopped on $(hostname) >> /data/log; exit' TERM
      echo started on $(hostname) >> /data/log; sleep 1d & wait`
    await first.skep('node', 'update', '--availability=pause', second.name)
    await createService('db', ['--hostname={{.Node.Hostname}}', '--mount=src=data,dst=/data'], script)
    const task = await waitForTask(first, 'db')
    await first.skep('node', 'update', '--availability=active', second.name)
    const fill = 'head -c 2000000 /dev/urandom > /data/rows && chown 33:8 /data/rows && chmod 640 /data/rows'
    const describeRows = 'md5sum /data/rows && stat -c "%u %g %a %Y" /data/rows'
    const rows = await first.skep('exec', task, 'sh', '-c', `${fill} && ${describeRows}`)

    assert.match(await first.skep('volume', 'move', 'data', second.name), /Moved data from skep1 to skep2/)

    const moved = await waitForTask(second, 'db')
    assert.equal(await second.skep('exec', moved, 'sh', '-c', describeRows), rows)
    await waitFor('the task has written', () => second.skep('exec', moved, 'grep', 'skep2', '/data/log'))
    assert.equal(
      await second.skep('exec', moved, 'cat', '/data/log'),
      'started on skep1\nstopped on skep1\nstarted on skep2',
    )
    assert.match(await first.skep('volume', 'ls', '-q'), /^data\.old-\w+$/)
  })
})
