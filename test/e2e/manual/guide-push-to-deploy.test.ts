import { strict as assert } from 'node:assert'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Lab } from '../../lab/lab.js'
import { builtDaemon } from '../../lab/lab-host.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { backupToolOrSkip } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'
import { startWithPublicImages } from '../../support/images/public-images.js'
import { matchesPage, readSteps, type PageCommand } from '../../support/manual/console-page.js'
import { runInPageShell } from '../../support/manual/page-shell.js'
import { LabForge } from '../../support/sources/lab-forge.js'

const guide = 'docs/guides/push-to-deploy.md'

describe('the guide for following a repository, over ssh', function () {
  this.timeout(600_000)
  let lab: Lab | undefined
  after(() => lab?.close())

  it('deploys good commits and rolls a bad one back, only with the deploy key and the pinned host key', async function () {
    const sshd = backupToolOrSkip(this, 'sshd')
    lab = await Lab.create({ hosts: 1, daemon: builtDaemon })
    const [host, laptop, clone] = [lab.host(1), lab.outside, join(lab.folder, 'clone')]
    await startWithPublicImages(lab, 'nginx:alpine')
    await host.skep('swarm', 'init')
    using forge = await LabForge.start(host)
    const ssh = await forge.serveSsh(sshd)
    await forge.git('.', ['init', '--bare', '-b', 'main', 'shop'])
    await forge.git('.', ['clone', '-c', 'user.name=Ada', '-c', 'user.email=ada@example.com', 'shop', clone])

    const run = async (step: PageCommand): Promise<string> => {
      const command = step.command.replace(/git@\S+/, ssh.urlOf('shop'))
      const { code, stdout } = await (step.host === 0
        ? runInPageShell(laptop, clone, command)
        : runInPageShell(host, host.folder, command))
      assert.ok(code === 0 && matchesPage(stdout, step.output), `${command} ended with ${code}:\n${stdout}`)
      return stdout
    }
    /** Also does what the page asks for in words: it makes the server's key known, and adds the deploy key. */
    const follow = async (step: PageCommand): Promise<void> => {
      await assert.rejects(run(step), /host key of .* is not known/)
      mkdirSync(join(host.folder, 'home/.ssh'))
      writeFileSync(join(host.folder, 'home/.ssh/known_hosts'), `${ssh.knownHostsName} ${ssh.hostKey}`)
      const [key = ''] = /^ssh-.*/m.exec(await run(step)) ?? []
      await assert.rejects(host.skep('stack', 'follow', 'shop', '--host-key', key), /host key is not the pinned one/)
      await assert.rejects(host.skep('stack', 'follow', 'shop', '--host-key', ssh.hostKey), /refuses the deploy key/)
      ssh.allow(key)
    }

    for (const step of readSteps(readFileSync(join(repositoryRoot, guide), 'utf8'))) {
      if ('path' in step) writeFileSync(join(clone, step.path), step.content)
      else if (step.command.startsWith('skep stack follow')) await follow(step)
      else if (step.command.startsWith('curl')) await eventually('the site is as shown', () => run(step))
      else await run(step)
    }
  })
})
