import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { repositoryRoot } from '../lab/lab-paths.js'
import { readBlocks } from '../support/manual/console-page.js'
import { first, onBoth, second, startFrom, waitForTask } from './states.js'

/** The guide's first block in this language, with the first guest as the server. */
function readBlock(wanted: string): string {
  const page = readFileSync(join(repositoryRoot, 'docs/guides/shared-files.md'), 'utf8')
  const { text } = readBlocks(page).find(({ language }) => language === wanted) ?? assert.fail(`no ${wanted} block`)
  return text.replace('10.0.0.5', first.address).replace('10.0.0.0', '192.168.77.0')
}

describe('the guide to shared files, with a real NFS server', function () {
  startFrom(this, 'swarm')

  it('gives the replicas on both hosts the same files, which outlive the stack and its volumes', async () => {
    // The guests have the package already.
    await first.output(`set -e; ${readBlock('sh').replace('apt install', 'systemctl start')}`)
    const file = readBlock('yaml').replace('nginx:alpine', 'busybox\n    command: sleep 1d\n    init: true')
    await first.output(`mkdir shop && cd shop && echo '${file}' > compose.yml && skep deploy`)
    const [reader = '', writer = ''] = await onBoth((guest) => waitForTask(guest, 'shop_web'))

    await second.skep('exec', writer, 'sh', '-c', 'echo honey > /uploads/label.txt')
    assert.equal(await first.skep('exec', reader, 'cat', '/uploads/label.txt'), 'honey')

    await first.skep('stack', 'rm', '--volumes', 'shop')
    assert.equal(await first.output('cat /srv/uploads/label.txt'), 'honey')
  })
})
