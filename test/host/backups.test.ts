import { strict as assert } from 'node:assert'
import { waitFor } from './guest.js'
import { first, noRestart, startFrom } from './states.js'

/** At every moment, the second volume has as many lines as the first, or one fewer. */
const write = 'while :; do echo >> /orders/lines; echo >> /journal/lines; sleep 0.1; done'
const mounts = ['-v=orders:/orders', '-v=journal:/journal']
const credentials = '--credentials-file=/root/restic.env'
const backUp = `skep volume backup orders --to=/srv/backups ${credentials}`

describe('a backup with cgroup v2', function () {
  startFrom(this, 'installed')

  let isFrozen: string
  let countLines: string

  beforeEach(async () => {
    await first.skep('volume', 'create', '--label=skep.max-pause-seconds=3600', 'orders')
    await first.skep('volume', 'create', '--label=skep.max-pause-seconds=3600', 'journal')
    await first.skep('run', '-d', '--init', '--name=db', ...mounts, 'busybox', 'sh', '-c', write)
    const pid = await first.inspect('db', '.State.Pid')
    isFrozen = `grep -q "frozen 1" /sys/fs/cgroup${await first.output(`cut -d: -f3 /proc/${pid}/cgroup`)}/cgroup.events`
    countLines = `wc -l < /proc/${pid}/root/orders/lines`
    // The copy under the freeze waits for the test, which could miss it otherwise. So deep a tree is copied by rsync.
    await first.output(`mkdir -p /var/lib/skep/volumes/journal/_data/${`${'n'.repeat(200)}/`.repeat(11)}`)
    const rsync = `#!/bin/sh\nwhile [ ! -e /run/go ] && ${isFrozen}; do sleep 1; done\nexec /usr/bin/rsync "$@"`
    await first.output(`echo RESTIC_PASSWORD=password > /root/restic.env
      echo '${rsync}' > /usr/local/bin/rsync && chmod +x /usr/local/bin/rsync`)
  })

  /** Runs a backup, and `command` during its freeze. Returns once the container writes again. */
  async function backUpWith(command: string): Promise<{ code: number | null; stderr: string; frozenLines: number }> {
    const { code, stdout, stderr } = await first.run(`${backUp} >&2 &
      until ${isFrozen}; do kill -0 $! || exit; sleep 1; done
      ${countLines}; ${command}; wait $!`)
    const frozenLines = Number(stdout)
    assert(frozenLines > 0, `the container was never frozen: ${stderr}`)
    await waitFor('the container writes again', async () => Number(await first.output(countLines)) > frozenLines)
    return { code, stderr, frozenLines }
  }

  it('freezes the container, and restores both of its volumes as they were at that moment', async () => {
    const { code, stderr, frozenLines } = await backUpWith('touch /run/go')
    assert.equal(code, 0, stderr)
    await first.skep('rm', '-f', 'db')
    await first.output(`skep volume restore orders --from=/srv/backups ${credentials}`)
    const count = 'wc -l < /orders/lines; wc -l < /journal/lines'
    const counts = await first.skep('run', '--rm', ...mounts, 'busybox', 'sh', '-c', count)
    const [orders, journal] = counts.split('\n').map(Number)
    assert.equal(orders, frozenLines)
    assert(journal === frozenLines || journal === frozenLines - 1, counts)
  })

  it('fails and thaws the container when systemd kills all processes of skepd', async () => {
    await first.output(noRestart)
    const { code } = await backUpWith('systemctl kill --signal=KILL skepd')
    assert.equal(code, 1)
  })
})
