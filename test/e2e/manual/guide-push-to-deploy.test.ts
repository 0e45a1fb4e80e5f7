import { strict as assert } from 'node:assert'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { converged, startSwarm } from '../../lab/swarm.js'
import { backupToolOrSkip } from '../../support/data/backup-tools.js'
import { matchesPage, readSteps } from '../../support/manual/console-page.js'
import { runInPageShell } from '../../support/manual/page-shell.js'
import { LabForge, quickService } from '../../support/sources/lab-forge.js'

const guide = 'docs/guides/push-to-deploy.md'

describe('the guide for following a repository, over ssh', function () {
  this.timeout(180_000)
  let lab: Lab | undefined
  after(() => lab?.close())

  it('deploys with the deploy key, and only from the server with the pinned key', async function () {
    const sshd = backupToolOrSkip(this, 'sshd')
    lab = await startSwarm({ hosts: 1, managers: 1 })
    const host = lab.host(1)
    using forge = await LabForge.start(host)
    const ssh = await forge.serveSsh(sshd)
    const services = { web: quickService({ environment: ['TAG=${TAG}'] }) }
    await forge.push('shop', { 'deploy/compose.yaml': { services } }, 'Add the shop')
    await host.skep('stack', 'grant', 'shop', '--image=busybox')
    const steps = readSteps(readFileSync(join(repositoryRoot, guide), 'utf8')).filter((step) => 'command' in step)
    const runStep = async (at: number): Promise<string> => {
      const { command, output } = steps[at] ?? assert.fail(`the page has no command ${at}`)
      const { stdout } = await runInPageShell(host, host.folder, command.replace(/git@\S+/, ssh.urlOf('shop')))
      assert.ok(matchesPage(stdout, output), stdout)
      return stdout
    }

    await runStep(0)
    await assert.rejects(runStep(1), /host key of .* is not known/)
    mkdirSync(join(host.folder, 'home/.ssh'))
    writeFileSync(join(host.folder, 'home/.ssh/known_hosts'), `${ssh.knownHostsName} ${ssh.hostKey}`)
    const [key = ''] = /^ssh-.*/m.exec(await runStep(1)) ?? []
    await assert.rejects(runStep(2), /refuses the deploy key/)
    ssh.allow(key)
    await runStep(2)
    await converged(host, 'shop_web', 1)
    await assert.rejects(host.skep('stack', 'follow', 'shop', '--host-key', key), /host key is not the pinned one/)
  })
})
