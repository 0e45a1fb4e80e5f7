import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { incrementalEveryMs } from '#model/backups/stack-backup-record.js'
import type { MomentListJson } from '#model/backups/stack-moment.js'
import { eventually } from '../../support/eventually.js'
import { beginPeak, peakMemory } from '../measured-engine.js'
import { timed } from '../move.js'
import type { Shop } from './shop.js'
import type { Turn } from './turn.js'

/** Code 3 says that a file has vanished meanwhile. */
const resticBackup = 'backup -q "$1" || [ $? = 3 ]'

async function setUpBackups(shop: Shop, resticSteps: readonly string[]): Promise<void> {
  for (const words of resticSteps) await runRestic(shop, words)
  await shop.small.setUpBackups()
  await shop.deploy({ hasBackups: true })
}

/** A first backup, and one after a change of 1%. Each begins with an empty page cache, and the load goes on. */
export async function measureBackups(turn: Turn, { hasRestic }: { hasRestic: boolean }): Promise<void> {
  const { shop } = turn
  await setUpBackups(shop, hasRestic ? ['init'] : [])
  for (const [index, what] of ['first backup', 'nightly backup'].entries()) {
    if (index > 0) await turn.client.changeOnePercent()
    const isDone = await measureSkep(turn, what)
    if (hasRestic) await measureRestic(turn.of('restic'), what)
    if (!isDone) return
    await checkBackupCount(shop, index + 1)
  }
}

/** Five minutes of the load since the last backup. skep's CPU time is all that the daemon has used in them. */
export async function measureIncremental(turn: Turn, { hasRestic }: { hasRestic: boolean }): Promise<void> {
  const { small } = turn.shop
  const what = 'backup after five minutes'
  const repository = join(small.lab.folder, 'repository')
  const measureMb = async (folder: string): Promise<number> =>
    Number(await small.runScript('du -sb "$1" | cut -f1', folder)) / 1e6
  const countSnapshots = (): number => readdirSync(join(repository, 'snapshots')).length
  if (!existsSync(repository)) await setUpBackups(turn.shop, hasRestic ? ['init', resticBackup] : [])
  await small.skep('backup', 'now', 'shop')
  const momentMs = Math.max(...(await listBackups(turn.shop)).map(({ Time }) => Date.parse(Time)))
  const [beforeMs, beforeMb, count] = [await small.waitForRest(), await measureMb(repository), countSnapshots()]
  // Both programs begin at the same moment, and then get the same changes.
  const ofRestic = hasRestic && runRestic(turn.shop, resticBackup)
  // The increment and its record.
  const isSaved = (): boolean => countSnapshots() >= count + 2
  const awaitSaved = async (): Promise<void> => {
    await eventually(what, isSaved, { timeoutMs: 2 * incrementalEveryMs, everyMs: 1_000 })
    turn.add('greatest age of the newest backup', 'ms', Date.now() - momentMs)
    turn.add(`${what}, CPU`, 'ms', (await small.waitForRest()) - beforeMs)
    turn.add(`${what}, stored`, 'MB', (await measureMb(repository)) - beforeMb)
  }
  await Promise.all([ofRestic, turn.watchOnce(what, awaitSaved)])
  if (!hasRestic) return
  const resticMb = await measureMb('restic')
  await measureRestic(turn.of('restic'), what)
  turn.of('restic').add(`${what}, stored`, 'MB', (await measureMb('restic')) - resticMb)
}

async function measureSkep(turn: Turn, what: string): Promise<boolean> {
  const { small } = turn.shop
  const pids = [small.host.daemon?.pid ?? -1]
  await small.emptyCache()
  beginPeak(pids)
  const beforeMs = small.limits.cpuMs('daemon')
  const { isDone, timeMs, roomMb } = await turn.watchOnce(what, () => small.skep('backup', 'now', 'shop'))
  turn.add(`${what}, time`, 'ms', timeMs)
  turn.add(`${what}, CPU`, 'ms', (await small.waitForRest()) - beforeMs)
  turn.add(`${what}, extra room`, 'MB', roomMb)
  turn.add(`${what}, peak memory of skepd`, 'MB', peakMemory(pids))
  return isDone
}

async function measureRestic(turn: Turn, what: string): Promise<void> {
  const { shop } = turn
  await shop.small.emptyCache()
  const beforeMs = shop.small.limits.cpuMs('others')
  const { timeMs, pauseMs } = await turn.watch(what, () => runRestic(shop, resticBackup))
  turn.add(`${what}, pause`, 'ms', pauseMs)
  turn.add(`${what}, time`, 'ms', timeMs)
  turn.add(`${what}, CPU`, 'ms', shop.small.limits.cpuMs('others') - beforeMs)
}

/** skep verifies what it has restored and waits for the disk, so restic does too. The restore ends the load. */
export async function measureRestore(turn: Turn, { hasRestic }: { hasRestic: boolean }): Promise<void> {
  const { shop } = turn
  const measure = async (one: Turn, restore: () => Promise<unknown>): Promise<void> => {
    await shop.small.emptyCache()
    let isDone = false
    const timeMs = await timed(async () => (isDone = await one.attempt('restore', restore)))
    one.add('restore, time', 'ms', isDone ? timeMs : Number.NaN)
  }
  await turn.client.stop()
  await measure(turn, () => shop.small.skep('backup', 'restore', 'shop', '--yes'))
  const byHand = 'restore -q latest --verify --target data/restored; sync -f data'
  if (hasRestic) await measure(turn.of('restic'), () => runRestic(shop, byHand))
}

/** `words` follow the program's name in a script, in which `$1` is the directory with the data. */
function runRestic(shop: Shop, words: string): Promise<string> {
  const settings = 'export RESTIC_REPOSITORY=restic RESTIC_PASSWORD=bench RESTIC_CACHE_DIR=data/restic-cache'
  return shop.small.runScript(`${settings}; restic ${words}`, shop.folder)
}

/** skep backs up a new stack by itself after some time. */
async function checkBackupCount(shop: Shop, expected: number): Promise<void> {
  const count = (await listBackups(shop)).filter(({ Incremental }) => !Incremental).length
  if (count > expected) throw new Error('a backup that the bench has not asked for has spoiled its figures')
}

async function listBackups({ small }: Shop): Promise<MomentListJson['Moments']> {
  const { Moments } = await small.host.getJson<MomentListJson>('/skep/v1/stacks/shop/moments')
  return Moments.filter(({ Kind }) => Kind === 'backup')
}
