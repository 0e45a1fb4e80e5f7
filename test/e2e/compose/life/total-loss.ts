import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { joinAddress } from '#node/addresses.js'
import { launchBrowser } from '../../../support/dashboard/dashboard.js'
import {
  backupToolsFolder,
  createCheapRepository,
  s3Credentials,
  s3ServerArguments,
} from '../../../support/data/backup-tools.js'
import { eventually } from '../../../support/eventually.js'
import { labApiPort } from '../../../support/hosts/lab-users.js'
import { assertExit, checkRequests, checkRows, checkUploads, checkVersions } from './judge.js'
import type { Life } from './life.js'
import { networkSteps } from './network-steps.js'
import type { Servers } from './servers.js'

/** After one `backup setup`, all hosts and projects are destroyed. The recovery file alone must bring the sites back. */
export async function loseEverything(life: Life): Promise<void> {
  const { servers, applications, shop, blog } = life
  const { laptop, lab } = servers
  const recoveryFile = join(lab.folder, 'recovery.txt')
  const storage = await startStorage(servers)
  await eventually('each site has a row and an upload', () =>
    applications.map((one) => life.trafficOf(one)).every(({ rows, uploads }) => rows.length > 0 && uploads.length > 0),
  )
  const rewinds = applications.map((application) => life.trafficOf(application).markBackup())
  await laptop.skep('backup', 'setup', ...storage, '--recovery-file', recoveryFile)
  for (const { name } of [shop, blog]) await laptop.skep('backup', 'test', name)
  for (const application of applications) await checkRequests(application, life.trafficOf(application))

  const certificates = listCertificates(life)
  const lostNames = servers.hosts.map(({ name }) => name)
  // The step `private-ports` binds a port to an address that is lost with its host.
  const hasTools = life.privatePorts.length > 0
  const lostPorts = hasTools ? [`${joinAddress(servers.first.address, 6382)}/tcp`] : []
  const projects = destroyProjects(laptop.projects)
  await servers.replaceAllHosts()
  for (const rewind of rewinds) rewind()

  const recovery = await servers.first.runSkep(
    ['-H', `unix://${servers.first.socketPath}`, 'swarm', 'init', '--from', recoveryFile],
    { timeoutMs: 600_000 },
  )
  laptop.transcript.push(recovery.stdout)
  assert.deepEqual(recovery.stdout.match(/\S+(?= does not answer| \(NOT RUNNING)/g) ?? [], lostPorts)
  assertExit(recovery, lostPorts.length > 0 ? 1 : 0)
  for (const application of applications) {
    application.noteRecovery()
    assert.ok(recovery.stdout.includes(`${application.browser.origin} answers`), recovery.stdout)
    // The command says that the site answers, so the first request counts.
    await application.visit()
    await checkRows(application, life.trafficOf(application))
    await checkUploads(application, life.trafficOf(application))
    await checkVersions(application)
  }
  assert.deepEqual(listCertificates(life), certificates)
  await logInWithChromium(life)

  // The owner's key still works. With the projects back, the life can go on.
  await laptop.skep(
    'context',
    'update',
    'prod',
    '--docker',
    `host=tcp://${joinAddress(servers.first.address, labApiPort)}`,
  )
  await laptop.skep('node', 'rm', '--force', ...lostNames)
  await laptop.skep('swarm', 'resume')
  execFileSync('tar', ['-xC', laptop.projects], { input: projects })
  if (hasTools) await networkSteps['private-ports'](life)
  for (const application of applications) await life.trafficOf(application).takeFailures()
}

/** Starts an S3 server, which ends with the lab. Returns the arguments of `backup setup` for it. */
async function startStorage({ lab, first }: Servers): Promise<string[]> {
  const [directory, credentials] = [join(lab.folder, 's3'), join(lab.folder, 's3.env')]
  const address = joinAddress(lab.outside.publicAddress, 9000)
  await createCheapRepository(join(directory, 'backups'))
  writeFileSync(credentials, s3Credentials)
  lab.outside.spawn(join(backupToolsFolder, 'rclone'), s3ServerArguments(directory, address), { stdio: 'ignore' })
  await eventually('S3 answers', () => first.runOk('curl', ['-s', '--noproxy', '*', `http://${address}`]), {
    timeoutMs: 60_000,
  })
  return [`s3:http://${address}/backups`, '--credentials-file', credentials]
}

/** Returns them as an archive, which only the test's memory has. */
function destroyProjects(directory: string): Buffer {
  const archive = execFileSync('tar', ['-cC', directory, '.'], { maxBuffer: Infinity })
  for (const name of readdirSync(directory)) rmSync(join(directory, name), { recursive: true })
  return archive
}

function listCertificates({ applications }: Life): unknown[] {
  return applications.map(({ browser }) => browser.certificate?.fingerprint256)
}

async function logInWithChromium({ servers, blog }: Life): Promise<void> {
  await using chromium = await launchBrowser(servers.lab.outside, {
    [new URL(blog.browser.origin).hostname]: joinAddress(servers.first.publicAddress, 443),
  })
  // The visitors verify the certificate, whose root this browser does not have.
  await blog.logIn(await chromium.newPage({ ignoreHTTPSErrors: true }))
}
