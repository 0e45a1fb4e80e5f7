import { strict as assert } from 'node:assert'
import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { printLogs, startLab } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import { programsFolder, repositoryRoot } from '../../lab/lab-paths.js'
import { waitForRoute } from '../../support/http/http-lab.js'

const example = join(repositoryRoot, 'examples/https')
const [deploy = '', trustRoot = '', takeDown = ''] = [
  ...readFileSync(join(example, 'README.md'), 'utf8').matchAll(/^```sh\n(.*?)^```/gms),
].map(([, block]) => block)

describe('the example for HTTPS, in Chromium', function () {
  this.timeout(300_000)
  let lab: Lab

  before(async () => {
    lab = await startLab(1)
    mkdirSync(join(lab.folder, 'home'))
  })
  after(async function () {
    if (this.test?.parent?.tests.some(({ state }) => state === 'failed')) await printLogs(lab)
    await lab?.close()
  })

  /** Runs commands on the host, as a user with an empty home directory. */
  const run = (commands: string): Promise<string> =>
    lab.host(1).runOk('sh', ['-ec', `cd '${example}'; skep() { "$NODE" "$SKEP" "$@"; }\n${commands}`], {
      env: {
        HOME: join(lab.folder, 'home'),
        NODE: process.execPath,
        SKEP: join(programsFolder, 'skep'),
        SKEP_HOST: `unix://${lab.host(1).socketPath}`,
      },
      timeoutMs: 120_000,
    })
  const open = (url: string): Promise<string> =>
    run(
      `chromium --headless --no-sandbox --disable-background-networking --no-first-run --dump-dom ${url} 2>&1 || true`,
    )

  it("opens by https once the browser trusts the swarm's root, and not before", async () => {
    await run(deploy)
    await waitForRoute(lab, lab.host(1), 'https://hello.localhost/')
    assert.match(await open('https://hello.localhost/'), /ERR_CERT_AUTHORITY_INVALID/)
    await run(trustRoot)
    assert.match(await open('http://hello.localhost/'), /Your browser got this page from https:\/\/hello\.localhost\./)
    await run(takeDown)
  })
})
