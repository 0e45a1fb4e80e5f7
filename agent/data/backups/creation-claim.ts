/*
 * `restic init` takes no lock. Two at once each write a master key, and the later config makes all that the other host has
 * saved unreadable. So a host first writes a claim, and then lists the claims: of two hosts, at least one sees the other.
 */
import { anySignal } from '#base/abort.js'
import { delay, TimeLimit, type Clock } from '#base/clock.js'
import { StatusError } from '#base/errors.js'
import { getOrCreate } from '#base/get-or-create.js'
import type { IdSource } from '#base/id.js'
import type { FolderFiles } from './files/folder-files.js'

/** Credentials may always delete there, and restic skips the names that are no ids. */
export const claimFolder = 'locks'
const claimPattern = /^creating-[0-9a-f]{16}$/

/** Over SFTP, restic creates hundreds of directories one after the other. */
const claimLifeMs = 5 * 60_000
/** A claim that is seen for so long is that of a host which has died. */
const deadAfterMs = claimLifeMs + 60_000
const claimAttemptsMax = 4
const withdrawalTimeoutMs = 10_000

interface Creation {
  claims: FolderFiles
  clock: Clock
  ids: IdSource
  signal: AbortSignal
  onWait(): void
}

/** Runs `create` while no other host does. It has to end when its signal aborts. */
export async function createAlone(creation: Creation, create: (signal: AbortSignal) => Promise<void>): Promise<void> {
  const { claims, clock, ids } = creation
  const seenSinceMs = new Map<string, number>()
  const isAlive = (name: string): boolean =>
    clock.monotonicMs() - getOrCreate(seenSinceMs, name, () => clock.monotonicMs()) < deadAfterMs
  const tooSlow = (): Error => new StatusError('deadline', 'the repository was not created in time: check its server')
  for (;;) {
    const own = `creating-${ids.hexId().slice(0, 16)}`
    using limit = new TimeLimit(clock, claimLifeMs, tooSlow)
    using signal = anySignal(creation.signal, limit.signal)
    try {
      const others = (await claim(claims, own, signal)).filter((name) => name !== own && claimPattern.test(name))
      if (others.filter(isAlive).length === 0) {
        await create(signal)
        for (const name of others) await withdraw(creation, name)
        return
      }
    } finally {
      await withdraw(creation, own)
    }
    creation.onWait()
    // The claim's random name keeps two hosts from trying again at the same time.
    await delay(clock, 500 + (Number.parseInt(own.slice(-4), 16) % 2_500), creation.signal)
  }
}

/**
 * A request may fail because the other host changes the directory at that moment, so it is repeated. If it keeps failing,
 * restic mostly fails too, and knows more about the reason. Or the server needs a way that only restic has.
 */
async function claim(claims: FolderFiles, name: string, signal: AbortSignal): Promise<string[]> {
  for (let attempt = 0; attempt < claimAttemptsMax; attempt++)
    try {
      await claims.create(signal)
      await claims.put(name, Buffer.from(name), signal)
      return await claims.list(signal)
    } catch {
      signal.throwIfAborted()
    }
  return []
}

/** A claim that stays only delays the next host that finds no repository. */
async function withdraw({ claims, clock }: Creation, name: string): Promise<void> {
  using limit = new TimeLimit(clock, withdrawalTimeoutMs, () => new StatusError('deadline', 'the claim stays'))
  await claims.remove(name, limit.signal).catch(() => undefined)
}
