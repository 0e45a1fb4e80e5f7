import { strict as assert } from 'node:assert'
import type { VolumeStatusJson } from '#model/data/volume-status.js'
import type { LabHost } from '../../lab/lab-host.js'
import { nodes } from '../../lab/swarm.js'
import type { DatabaseLab } from './database-lab.js'
import { eventually } from '../eventually.js'

/** Waits until the host has standby copies of the volumes with all that is acknowledged now. Returns this time. */
export async function waitForCopy({ manager }: DatabaseLab, host: LabHost, volumes = ['pgdata']): Promise<number> {
  const sinceMs = Date.now()
  const isNew = ({ Standby: copy }: VolumeStatusJson): boolean =>
    copy?.LastNode === host.name && Date.parse(copy.LastTime ?? '') > sinceMs && copy.LastFreezeSeconds !== undefined
  const areCopied = async (): Promise<boolean> => {
    const statuses = await manager.getJson<VolumeStatusJson[]>('/skep/v1/volume-statuses')
    const copied = statuses.filter(isNew).map(({ Name }) => Name)
    return volumes.every((name) => copied.includes(name)) || assert.fail(JSON.stringify(statuses))
  }
  await eventually(`${host.name} has a new copy`, areCopied, { timeoutMs: 120_000 })
  return sinceMs
}

/** Another host whose session went through this one may be found down for a moment too. */
export async function waitUntilDown({ manager }: DatabaseLab, { name }: LabHost): Promise<void> {
  const isOnlyDown = async (): Promise<boolean> => {
    const others = (await nodes(manager)).filter(({ status }) => status !== 'Ready')
    return others.map(({ hostname, status }) => `${hostname} ${status}`).join() === `${name} Down`
  }
  await eventually(`only ${name} is down`, isOnlyDown, { timeoutMs: 60_000 })
}

/** Promotes `pgdata`, and asserts that the database goes on on the host with all from before the stated moment. */
export async function promoteTo(database: DatabaseLab, host: LabHost, copiedSinceMs: number): Promise<void> {
  const promote = (...flags: string[]): Promise<string> =>
    database.manager.skep('volume', 'promote', ...flags, 'pgdata')
  await eventually('the copy is within reach', () => promote('--plan'), { timeoutMs: 60_000 })
  const output = await promote('--force')
  const [, name, time = '', seconds] =
    /^Promoted pgdata on (\w+), as of (\S+), with up to (\d+) s of writes lost\.$/m.exec(output) ?? assert.fail(output)
  assert.equal(name, host.name)
  const lostSinceMs = Date.parse(time)
  assert.ok(lostSinceMs > copiedSinceMs - 1_000, `${time} is not the moment of the last copy`)
  assert.ok(Number(seconds) > 0)
  await database.load.waitForTransactions()
  await database.load.assertIntact({ lostSinceMs })
}

/** Waits until the host has set `pgdata` aside, and returns the new name. */
export async function waitUntilSetAside(host: LabHost, { except = [] }: { except?: string[] } = {}): Promise<string> {
  const findName = async (): Promise<string | undefined> => {
    const names = await host.docker('volume', 'ls', '-q', '--filter', 'label=skep.changed-later')
    return names.split('\n').find((name) => name.startsWith('pgdata') && !except.includes(name))
  }
  await eventually(`${host.name} sets its data aside`, async () => (await findName()) !== undefined, {
    timeoutMs: 120_000,
  })
  assert.notEqual((await host.tryDocker('volume', 'inspect', 'pgdata')).code, 0)
  assert.equal(await host.docker('ps', '-q'), '')
  return (await findName()) ?? ''
}
