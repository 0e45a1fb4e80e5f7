/** The steps of docs/tutorial.md. A visitor outside of the swarm checks what they claim. */
import { chmodSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findHaproxy } from '#agent/http/proxy-program.js'
import type { Lab } from '#test/lab/lab.js'
import { repositoryRoot } from '#test/lab/lab-paths.js'
import { copyForAllUsers } from '#test/lab/public-copy.js'
import { eventually } from '#test/support/eventually.js'
import { demoImages } from '#test/support/images/application-images.js'
import { busyboxArchive } from '#test/support/images/busybox-image.js'
import { Shell, showHeading, showProof } from './terminal.js'
import { shopUrl, Visitor } from './visitor.js'

const items = ['honey', 'wax']

const migrationFile = 'shop/migrations/0002_tidy.py'
const carelessMigration = `from django.db import migrations

class Migration(migrations.Migration):
    dependencies = [("shop", "0001_initial")]
    operations = [migrations.RunSQL("DELETE FROM shop_order")]
`

export async function runTutorialSteps(lab: Lab): Promise<void> {
  // This refuses an HAProxy that is too old before the user has waited for a deployment.
  await findHaproxy(process.env)
  const [h1, h2] = [lab.host(1), lab.host(2)]
  const paths = { home: lab.folder, directory: join(lab.folder, 'shop') }
  copyForAllUsers(join(repositoryRoot, 'examples/shop'), paths.directory)
  // The user may have put real passwords into the shop's .env.
  chmodSync(paths.directory, 0o700)
  const shell = new Shell(h1, paths)

  showHeading('1/6  Start a swarm on one host')
  await startHosts(lab)
  console.log('For a real server, "skep swarm init ssh://root@HOST" also installs skep there.')
  await shell.type('skep swarm init')

  showHeading('2/6  Deploy the shop: Django, a worker, PostgreSQL and Redis')
  await shell.type('skep deploy')
  const ca = await eventually('the swarm has its root certificate', () => h1.skep('http', 'ca'))
  const visitor = new Visitor(lab.outside, h1, ca)
  await visitor.waitForShop()
  for (const item of items) await visitor.order(item)
  showProof(`A visitor has ordered ${items.join(' and ')} at ${shopUrl}.`)

  showHeading('3/6  Back it up, and prove that the backup can be restored')
  console.log("The demo backs up to this machine's disk. A real shop would use S3 or SFTP.")
  await shell.type('skep backup setup ~/backups --recovery-file ~/recovery.txt')
  await shell.type('skep backup test shop')

  showHeading('4/6  Deploy a broken version while the visitor keeps reloading')
  await shell.type(`echo 'import typo' > ${migrationFile}`)
  const requests = await visitor.reloadDuring(shell.type('skep deploy', { exitCode: 1 }))
  showProof(`The visitor sent ${requests} requests meanwhile, and none failed.`)

  showHeading('5/6  Delete every order by mistake, and undo it')
  writeFileSync(join(paths.directory, migrationFile), carelessMigration)
  await shell.type(`cat ${migrationFile}`)
  await shell.type('skep deploy')
  await visitor.expectOrders([])
  showProof('The migration has run, and the visitor sees no orders.')
  await shell.type('skep restore shop --at before-4 --yes')
  await visitor.waitForShop()
  await visitor.expectOrders(items)
  showProof(`The orders are back: ${items.join(' and ')}.`)

  showHeading('6/6  Add a second host')
  console.log('For a real server, "skep node add ssh://root@HOST" does this without a token.')
  const token = await h1.skep('swarm', 'join-token', '-q', 'worker')
  await new Shell(h2, paths).type(`skep swarm join --token ${token} ${h1.ipv4}:2377`)
  const secondVisitor = new Visitor(lab.outside, h2, ca)
  await secondVisitor.waitForShop()
  await secondVisitor.expectOrders(items)
  showProof(`h2 serves ${shopUrl} too, with the same orders.`)
  await shell.type('skep node ls')

  showHeading(`Done in ${Math.round(process.uptime())} s. The shop keeps running, so look around`)
  console.log(`  eval "$(npm run -s demo -- env)"       # connects skep and docker to h1
  dist/skep status
  dist/skep stack history shop
  dist/skep service logs shop_web
  dist/skep dashboard                    # the swarm in your browser`)
}

async function startHosts(lab: Lab): Promise<void> {
  console.log('Each host is a network namespace on this machine, with a skepd of its own.')
  await Promise.all(lab.hosts.map((host) => host.startDaemon()))
  for (const host of lab.hosts) console.log(`  ${host.name}  ${host.ipv4}  unix://${host.socketPath}`)
  console.log("The hosts have no internet, so h1 gets images made of Debian's packages.")
  const archive = join(lab.folder, 'image.tar')
  for (const makeRecipe of demoImages) {
    writeFileSync(archive, await busyboxArchive([makeRecipe()]))
    console.log(`  ${await lab.host(1).skep('load', '-q', '-i', archive)}`)
  }
}
