import { createHmac, createPrivateKey } from 'node:crypto'
import { mkdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { delay, type Clock } from '#base/clock.js'
import { errnoOf } from '#base/errors.js'
import type { SwarmAddress } from '#model/access/swarm-address.js'
import { namesIn, readIfPresent } from '#sys/files.js'
import { findJobToken } from './job-token.js'
import { createKey } from './new-key.js'
import type { PortableKey } from './portable-key.js'
import { ensureWritable } from './store.js'
import { exchangeToken } from './token-exchange.js'

/** No key from a token lives longer. */
const keptMs = 7 * 86_400_000
/** After this time, the command that holds the lock is taken for dead. */
const lockMaxAgeMs = 60_000
const lockPollMs = 100

/** The address in `SKEP_SWARM`. `audience` is its text, and `managers` may come from `SKEP_HOST`. */
export interface JobSwarm extends SwarmAddress {
  audience: string
}

interface KeptKey extends PortableKey {
  /** Absent if the job cannot get another token. */
  renewAtMs?: number
}

/**
 * The key of this CI job. A token works once, so the first command exchanges it and keeps the key in `folder`. Jobs
 * may share a home directory, so the key is encrypted with the job's own secret.
 */
export async function ensureJobKey(
  swarm: JobSwarm,
  environment: NodeJS.ProcessEnv,
  folder: string,
  clock: Clock,
): Promise<PortableKey> {
  const token = findJobToken(environment, swarm.audience, clock)
  const derive = (use: string): string =>
    createHmac('sha256', token.secret).update(`${use} ${swarm.caDigest}`).digest('hex')
  const [path, passphrase] = [join(folder, derive('file')), derive('passphrase')]
  ensureWritable(folder)
  using _lock = await lock(`${path}.lock`, clock)
  const kept = readKey(path, passphrase, clock.nowMs())
  if (kept) return kept
  removeOldKeys(folder, clock.nowMs())
  const newKey = await createKey(swarm, 'SKEP_SWARM', clock)
  const { Certificate, KeySeconds } = await exchangeToken(newKey, { IDToken: await token.read() }, clock)
  const key = newKey.withCertificate(Certificate)
  // A command is cut off when its key expires, so each begins with half of the time or more.
  writeKey(path, passphrase, {
    ...key,
    ...(token.isRenewable && { renewAtMs: clock.nowMs() + (KeySeconds * 1000) / 2 }),
  })
  return key
}

function readKey(path: string, passphrase: string, nowMs: number): PortableKey | undefined {
  const text = readIfPresent(path)
  if (text === undefined) return undefined
  const { renewAtMs = Infinity, ...kept } = JSON.parse(text) as KeptKey
  if (renewAtMs <= nowMs) return undefined
  const key = createPrivateKey({ key: kept.key, passphrase }).export({ type: 'pkcs8', format: 'pem' })
  return { ...kept, key: key.toString() }
}

function writeKey(path: string, passphrase: string, kept: KeptKey): void {
  const key = createPrivateKey(kept.key).export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase })
  writeFileSync(`${path}.new`, JSON.stringify({ ...kept, key }), { mode: 0o600 })
  renameSync(`${path}.new`, path)
}

function removeOldKeys(folder: string, nowMs: number): void {
  for (const name of namesIn(folder)) removeIfOlder(join(folder, name), nowMs - keptMs)
}

/** Commands of one job may begin at the same time. */
async function lock(path: string, clock: Clock): Promise<Disposable> {
  for (;;) {
    try {
      mkdirSync(path)
      return { [Symbol.dispose]: () => rmSync(path, { recursive: true, force: true }) }
    } catch (thrown) {
      if (errnoOf(thrown) !== 'EEXIST') throw thrown
    }
    removeIfOlder(path, clock.nowMs() - lockMaxAgeMs)
    await delay(clock, lockPollMs)
  }
}

function removeIfOlder(path: string, oldestMs: number): void {
  const { mtimeMs = Infinity } = statSync(path, { throwIfNoEntry: false }) ?? {}
  if (mtimeMs < oldestMs) rmSync(path, { recursive: true, force: true })
}
