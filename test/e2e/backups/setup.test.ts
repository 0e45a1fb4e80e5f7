import { strict as assert } from 'node:assert'
import { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseRecoveryFile } from '#model/backups/recovery-file.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, initSwarm, joinSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { readRefusal } from '../../support/data/data-problems.js'

/** Each test goes on where the one before has ended. */
describe('the setup of backups, through a manager that does not lead', function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab
  let manager: LabHost
  const pathOf = (name: string): string => join(lab.folder, name)
  const readKept = (): string => readFileSync(pathOf('recovery.txt'), 'utf8')
  const argumentsFor = (file = 'recovery.txt'): string[] => [pathOf('repository'), '--recovery-file', pathOf(file)]
  const withPassword = (password: string): string[] => {
    writeFileSync(pathOf('restic.env'), `\uFEFFRESTIC_PASSWORD=${password}\r\n`, 'utf16le')
    return ['--credentials-file', pathOf('restic.env')]
  }

  before(async () => {
    lab = await startLab(2)
    manager = lab.host(2)
    await initSwarm(lab.host(1))
    await joinSwarm(manager, lab.host(1), 'manager')
    await createCheapRepository(pathOf('repository'))
    for (const name of ['uploads', 'media']) mkdirSync(pathOf(name))
    writeFileSync(pathOf('uploads/photo'), 'a photo')
    writeFileSync(
      pathOf('shop.yml'),
      `x-backup: {paths: {./media: off}}
services:
  db:
    image: busybox
    command: sleep 1d
    stop_signal: SIGKILL
    volumes: [data:/data, cache:/cache, ./uploads:/uploads, ./media:/media, /dev/null:/null]
volumes:
  data:
  cache: {x-backup: off}
`,
    )
    await manager.skep('stack', 'deploy', '-c', pathOf('shop.yml'), 'shop')
    await converged(manager, 'shop_db', 1, 90_000)
    await manager.skep('service', 'exec', 'shop_db', 'sh', '-c', 'echo paid > /data/row')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 10)
  })
  after(() => lab?.close())

  it('writes over no other file, and changes nothing then', async () => {
    assert.match(await readRefusal(manager, 'backup', 'setup', ...argumentsFor('shop.yml')), /shop.yml exists/)
    assert.doesNotMatch(await manager.skep('secret', 'ls'), /skep.backup/)
  })

  it('writes a private file, makes the first backup, and lists what that leaves out', async () => {
    const refusal = await readRefusal(manager, 'backup', 'now')
    const add = [...argumentsFor(), ...withPassword('correct horse')]
    const output = await followAdvice(manager, refusal, 'records.ts: backup setup', { add })
    assert.match(output, /Backed up shop as \w+, with .*shop_data/)
    assert.match(output, /Backed up shop as \w+, with .*\/uploads/)
    assert.match(output, /Left out shop_cache of shop_db, because its backups are turned off/)
    assert.match(output, /Left out \S+\/media of shop_db, because its backups are turned off/)
    assert.match(output, /Left out \/dev\/null of shop_db, because it is a socket or one of the system's paths/)
    assert.match(output, /Backed up the swarm as/)
    assert.equal(statSync(pathOf('recovery.txt')).mode & 0o777, 0o600)
    assert.match(await manager.skep('volume', 'backups', 'shop_data'), /shop_data/)
  })

  it('shows the password and the key nowhere', async () => {
    const commands = [['audit'], ['info', '--format', 'json'], ['secret', 'inspect', 'skep.backup']]
    const shown = (await Promise.all(commands.map((command) => manager.skep(...command)))).join()
    assert.match(shown, /backup setup/)
    for (const hidden of ['correct horse', parseRecoveryFile(readKept()).key]) assert.ok(!shown.includes(hidden))
  })

  it('keeps the file that works when new credentials are wrong, and writes the same file again', async () => {
    const kept = readKept()
    const wrong = await readRefusal(manager, 'backup', 'setup', ...argumentsFor(), ...withPassword('wrong'))
    assert.match(wrong, /wrong password.*Nothing has changed/is)
    const refusal = await readRefusal(manager, 'secret', 'rm', 'skep.backup')
    await followAdvice(manager, refusal, 'place-secret.ts: backup setup', { add: argumentsFor('again.txt') })
    assert.deepEqual([readKept(), readFileSync(pathOf('again.txt'), 'utf8')], [kept, kept])
  })

  it('says that the repository is gone, and goes on in a new one', async () => {
    renameSync(pathOf('repository'), pathOf('lost'))
    const refusal = await readRefusal(manager, 'backup', 'now', 'shop')
    assert.match(refusal, /The backup of shop has failed. The repository \S+ is gone/)
    await createCheapRepository(pathOf('repository'))
    const output = await followAdvice(manager, refusal, 'open-repository.ts: backup setup', { add: argumentsFor() })
    assert.match(output, /Backed up shop as/)
  })
})
