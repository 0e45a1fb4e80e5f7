import { strict as assert } from 'node:assert'
import { waitFor } from './guest.js'
import { fetchPublished, waitForBothTasks } from './requests.js'
import { first, onBoth, second, startFrom } from './states.js'

describe('two hosts', function () {
  startFrom(this, 'swarm')

  it('share networks and published ports', async () => {
    await onBoth((guest) => waitForBothTasks(`at the published port of ${guest.name}`, () => fetchPublished(guest)))
    // Not with wget: that of a static busybox crashes.
    const ask = `address=$(nslookup web | awk '/^Address: / { print $2; exit }')
      for n in 1 2 3 4 5 6 7 8 9 10 11 12; do
        printf 'GET / HTTP/1.0\\r\\n\\r\\n' | nc -w 60 $address 80 | tail -n 1
      done | sort -u`
    const answers = await onBoth((guest) => guest.skep('run', '--rm', '--network=wide', 'busybox', 'sh', '-c', ask))
    assert.deepEqual(answers, ['skep1\nskep2', 'skep1\nskep2'])
  })

  it('learn from "skep doctor" of a firewall between them and of a wrong clock', async () => {
    await second.output('date -s "+1 hour"')
    const input = 'add table inet block; add chain inet block input { type filter hook input priority 0; }'
    await second.output(`nft '${input}; add rule inet block input udp dport { 4789, 7946, 51820-51839 } drop'`)
    const found = await waitFor('skep doctor finds the firewall between the hosts', async () => {
      const { stdout } = await first.run('skep doctor')
      return stdout.includes('192.168.77.2 is not reachable from skep1') && stdout
    })
    assert.match(found, /The clock of skep2 is \d+\.\d s ahead of skep1/)
  })
})
