import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { confinePlan } from '#manager/volume-copies/backups/confined-plans.js'
import { planBackups, type BackupPlan } from '#manager/data/rules/backup-plans.js'
import { checkBackupUse } from '#manager/specs/access/backup-use.js'
import { checkMayEnter } from '#manager/specs/access/services.js'
import type { NodeId } from '#model/ids.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { admin, ci, fileOf, labelsOf, refusalOf, specOf, startTeam, volume, type Parts } from './team.js'

const backupLabels = { 'skep.backup.schedule': '@daily', 'skep.backup.to': '/b', 'skep.backup.secret': 'restic' }
const withBackups = (more: object = {}): Parts =>
  volume('app_data', { Labels: { ...labelsOf('app'), ...backupLabels, ...more } })
const repositoryGrants = '--allow skep.backup.to=/b --allow skep.backup.secret=restic'

async function startWithRepository() {
  const team = await startTeam()
  const { control, store } = team
  const secretId = (await control.createSecret({ ...fileOf('restic', ''), labels: {} }, admin)).id
  async function plan(): Promise<Pick<BackupPlan, 'stack' | 'problem'>> {
    const service = await control.getService('app_web')
    const place = { volume: 'app_data', nodeId: 'n1' as NodeId, nodeName: 'h1', slot: 1, kind: 'local' } as const
    await store.update((tx) => {
      if (tx.count('volumeLocation') === 0)
        tx.create('volumeLocation', { id: 'app_data/app_web', serviceId: service.id, serviceName: 'app_web', ...place })
    })
    const { stack, problem } = confinePlan(store.view(), must(planBackups(store.view(), [service])[0], 'it has a plan'))
    return { ...(stack && { stack }), problem }
  }
  await store.update((tx) => tx.create('node', testNode('n1')))
  return { ...team, secretId, plan }
}

describe("a deployer's backups", () => {
  it('have their node check the owner of the volume, unless it is granted', async () => {
    const { control, grant, update, plan } = await startWithRepository()
    await grant('app', repositoryGrants)
    await control.createService(specOf(withBackups()), ci)
    await update(specOf(withBackups({ 'skep.backup.keep': '3' })), admin)
    assert.deepEqual(await plan(), { stack: 'app', problem: '' })
    await grant('app', '--volume app_data')
    assert.deepEqual(await plan(), { problem: '' })
  })

  it("leave an admin's schedule as it is", async () => {
    const { control, grant, update, plan } = await startWithRepository()
    await control.createService(specOf(volume('app_data')), ci)
    await update(specOf(withBackups()), admin)
    await grant('app', repositoryGrants)
    await update(specOf({ ...withBackups(), labels: { note: 'new' } }), ci)
    assert.deepEqual(await plan(), { problem: '' })
  })

  it("need a grant for the volume if the task also writes one that is not the stack's", async () => {
    const { control, grant } = await startWithRepository()
    await grant('app', `${repositoryGrants} --volume shared`)
    const { Mounts: own } = withBackups().container as { Mounts: object[] }
    const spec = specOf({ container: { Mounts: [...own, { Source: 'shared', Target: '/shared' }] } })
    assert.match(await refusalOf(control.createService(spec, ci)), /grant app --volume app_data$/)
  })

  it('open the secret to no task, and no other secret by its id', async () => {
    const { control, store, grant, secretId } = await startWithRepository()
    await grant('app', `${repositoryGrants} --secret key*`)
    const File = { Name: 'restic', UID: '0', GID: '0', Mode: 0o444 }
    const spec = specOf({ container: { Secrets: [{ SecretID: secretId, SecretName: 'restic', File }] } })
    assert.match(await refusalOf(control.createService(spec, ci)), /--secret restic$/)
    const use = { stack: 'app', volume: 'app_data', repository: '/b', secret: 'restic', as: undefined }
    checkBackupUse(store.view(), use)
    assert.throws(() => checkBackupUse(store.view(), { ...use, secret: 'keyid' }), { kind: 'notFound' })
    assert.throws(() => checkBackupUse(store.view(), { ...use, as: 'app_eu_data-1' }), { kind: 'forbidden' })
  })

  it('and standby copies cost no grant for a shell or a one-off command', async () => {
    const { control, store } = await startWithRepository()
    const { spec } = await control.createService(specOf(withBackups({ 'skep.copies': '2' })), admin)
    const request = { ref: 'app_web', command: ['id'], tty: false, openStdin: false, sharesVolumes: false }
    const task = await control.getTask((await control.createOneOff(request, ci)).taskId)
    assert.doesNotThrow(() => checkMayEnter(store.view(), ci, { ...task, spec: spec.task }))
  })
})
