import { existsSync } from 'node:fs'
import { readdir, readFile, realpath } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { PassThrough } from 'node:stream'
import { anySignal } from '#base/abort.js'
import { delay, TimeLimit } from '#base/clock.js'
import { conflict, internal, invalid, notFound, StatusError, unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { explainStrayText, parseCredentials, parseRepository } from '#model/data/backup-repository.js'
import { repositoryError } from '#model/data/repository-faults.js'
import type { BackupCall } from '#model/data/volume-backup.js'
import { claimFolder, createAlone } from './creation-claim.js'
import { DeadLocks, lockWatchMs } from './dead-locks.js'
import { openRepositoryFolder } from './files/repository-files.js'
import type { KeyFile } from './keys/key-file.js'
import type { LockOwners } from './lock-owners.js'
import { refusalPattern, undeletablePattern } from './refusals.js'
import {
  checkRestic,
  runRestic,
  type ResticAccess,
  type ResticDeps,
  type ResticEnd,
  type ResticOptions,
} from './restic.js'
import { findUnmountedDisk } from './unmounted-disk.js'

/** Since 0.17, restic tries a server for 15 minutes. */
const openTimeoutMs = 60_000
/** A first command that takes longer than this may be waiting for a server that does not answer. */
const probeAfterMs = 10_000
/** Hosts that share a repository lock each other out while one of them forgets backups. */
const lockWaitMs = 120_000
const lockRetryMs = 5_000
/** A restore is urgent, and the lock may be that of the dead host whose volume it brings back. */
const readerWaitMs = 20_000

const lockedPattern = /repository is already locked/
/** restic would try for up to 15 minutes to write its lock into a repository that is read-only or full. */
const unwritablePattern = /Save\(<lock\/.*(read-only|denied|forbidden|not permitted|no space|quota)/i

/** restic's errors for a missing repository. Before 0.17, its exit code is 1 for every error. */
const absentPattern =
  /(unable to open config file|Stat\(<config\/\w*>\) returned error)[^;]*(no such file or directory|file does not exist|The specified (key|bucket) does not exist)/

/** Answers of S3 after which restic 0.18 tries again, though they will not change. */
const finalAnswerPattern = /retrying after .*(bucket does not exist|signature|access denied|access key).*\n/i

/** restic stops at the first key that the password opens, even if it belongs to another `init` than the config does. */
const damagedKeyPattern = /config or key \w+ is damaged/

const forceRemedy = 'mount its disk, or create the repository all the same with "skep volume backup --init VOLUME"'

type RunOptions = Partial<ResticOptions>

export interface RepositoryDeps extends ResticDeps {
  ids: IdSource
  lockOwners: LockOwners
  /** Gets all credentials that this node uses, to keep their files out of images. */
  rememberCredentials(credentials: string): Promise<void>
}

/** A repository for the time of one request. Exit codes are those of "Scripting" in restic's manual. */
export class ResticRepository {
  private constructor(
    private readonly deps: RepositoryDeps,
    private readonly access: ResticAccess,
    private readonly strayText: string | undefined,
    private readonly call: Pick<BackupCall, 'signal' | 'onProgress'>,
    readonly resticVersion: string,
  ) {}

  /** Checks the request and restic. Does not touch the repository. */
  static async prepare(deps: RepositoryDeps, call: Omit<BackupCall, 'volume'>): Promise<ResticRepository> {
    const repository = parseRepository(call.repository)
    const credentials = parseCredentials(call.credentials, repository.kind)
    const [version] = await Promise.all([checkRestic(deps), deps.rememberCredentials(call.credentials)])
    return new ResticRepository(deps, { repository, credentials }, explainStrayText(call.credentials), call, version)
  }

  get name(): string {
    return this.access.repository.text
  }

  get isOnServer(): boolean {
    return this.access.repository.kind !== 'directory'
  }

  /** False only if it is surely absent. Throws for a wrong password, and without an answer. */
  async exists(caller = this.call.signal): Promise<boolean> {
    const tooSlow = (): Error =>
      new StatusError('deadline', `the repository ${this.name} does not answer: check its address and the network`)
    using limit = new TimeLimit(this.deps.clock, openTimeoutMs, tooSlow)
    using signal = anySignal(caller, limit.signal)
    const end = await this.attempt(['cat', 'config', '--no-lock'], {
      signal,
      stopAt: finalAnswerPattern,
    })
    if (end.code === 0) return true
    if (absentPattern.test(end.messages)) return false
    const ofPassword = this.strayText ?? 'correct RESTIC_PASSWORD in the credentials'
    if (/wrong password or no key found/.test(end.messages))
      throw repositoryError('repository-password', this.name, `: ${ofPassword}`)
    if (damagedKeyPattern.test(end.messages)) throw this.explain('open the repository', end)
    const suspects = this.access.repository.kind === 'sftp' ? 'SSH_KNOWN_HOSTS and SSH_PRIVATE_KEY' : 'the credentials'
    const remedy = `Check its address, and ${suspects}`
    throw unavailable(`cannot open the repository ${this.name}: ${end.messages.replace(/\.$/, '')}. ${remedy}`)
  }

  async checkExists(signal?: AbortSignal): Promise<void> {
    if (!(await this.exists(signal)))
      throw notFound(`there is no repository at ${this.name}: check its name, and that its disk is mounted`)
  }

  /** Creates a repository that did not exist, unless another host is quicker. `isForced` does so even on what seems to be the wrong disk. */
  async create(isForced: boolean, remedy = forceRemedy): Promise<void> {
    // The repository would have another password than the one that its owner has noted.
    if (this.strayText !== undefined) throw invalid(`the repository ${this.name} was not created: ${this.strayText}`)
    const checkPlace = async (): Promise<void> =>
      this.isOnServer ? undefined : checkNewFolder(this.name, isForced, remedy)
    // With a claim, the files may be those that another host is writing.
    if (!existsSync(join(this.name, claimFolder))) await checkPlace()
    const creation = {
      claims: openRepositoryFolder(this.deps, this.access, claimFolder),
      clock: this.deps.clock,
      ids: this.deps.ids,
      signal: this.call.signal,
      onWait: () => this.call.onProgress?.({ phase: 'opening', waitsFor: 'another host that creates the repository' }),
    }
    await createAlone(creation, async (signal) => {
      if (await this.exists(signal)) return
      await checkPlace()
      await this.run('create the repository', ['init'], { signal })
    })
  }

  addKeyFile(key: KeyFile): Promise<void> {
    return openRepositoryFolder(this.deps, this.access, 'keys').put(key.id, key.content, this.call.signal)
  }

  /** Throws unless restic succeeds. `goal` completes "cannot ...". */
  async run(goal: string, args: readonly string[], options: RunOptions = {}): Promise<void> {
    const end = await this.attemptUnlocked(args, options)
    if (end.code !== 0) throw this.explain(goal, end)
  }

  /** As `run`, for a command that deletes. After a refusal, restic 0.14 would try for minutes, and later ones succeed. */
  async runDeleting(goal: string, args: readonly string[]): Promise<void> {
    const end = await this.attemptUnlocked(args, { stopAt: undeletablePattern })
    if (end.code !== 0 || undeletablePattern.test(end.messages)) throw this.explain(goal, end)
  }

  /** Removes the locks that are surely dead, and waits for the others. Throws `conflict` if one stays. */
  async attemptUnlocked(args: readonly string[], options: RunOptions = {}): Promise<ResticEnd> {
    const end = await this.waitForLock(args, options, lockWaitMs, lockWatchMs)
    if (!isLockedOut(end)) return end
    if (undeletablePattern.test(end.messages)) throw this.explain('remove a lock', end)
    throw conflict(
      `the repository ${this.name} is locked: try again later. The lock of a host that has died ends after 30 minutes (${end.messages})`,
    )
  }

  /**
   * Runs a command that only reads, under a lock that keeps every prune away. If it cannot get one, it goes on without,
   * so the command has to verify what it reads. `reset` undoes an attempt before the next one.
   */
  async attemptReading(args: readonly string[], options: RunOptions, reset: () => Promise<void>): Promise<ResticEnd> {
    const first = await this.waitForLock(args, { ...options, stopAt: unwritablePattern }, readerWaitMs, 0)
    const hadNoLock = [lockedPattern, unwritablePattern, /unable to create lock/].some((one) =>
      one.test(first.messages),
    )
    if (first.code === 0 || !hadNoLock) return first
    await reset()
    const second = await this.attempt([...args, '--no-lock'], options)
    if (second.code === 0 || !isLockedOut(first)) return second
    // The prune that has the lock may have moved the data.
    await reset()
    return this.attemptUnlocked(args, options)
  }

  /** Tries for `waitMs`, and for `watchMs` more once it has met a lock that seems expired. */
  private async waitForLock(
    args: readonly string[],
    options: RunOptions,
    waitMs: number,
    watchMs: number,
  ): Promise<ResticEnd> {
    const { clock, lockOwners: owners } = this.deps
    const deadLocks = new DeadLocks({ attempt: (...call) => this.attempt(...call), owners, clock })
    const startMs = clock.monotonicMs()
    let limitMs = waitMs
    for (let tries = 0; ; tries++) {
      const end = await this.attemptAsOwner(args, options)
      if (!isLockedOut(end) || clock.monotonicMs() - startMs > limitMs) return end
      const outcome = await deadLocks.remove()
      if (typeof outcome === 'object') return { ...end, messages: `repository is already locked; ${outcome.refused}` }
      if (outcome !== 'removed')
        this.call.onProgress?.({ phase: 'opening', waitsFor: "another restic's lock on the repository" })
      if (outcome === 'watching') limitMs = waitMs + watchMs
      if (tries > 0 || outcome !== 'removed') await delay(clock, lockRetryMs, options.signal ?? this.call.signal)
    }
  }

  /** Runs a command that takes a lock, once. */
  async attemptAsOwner(args: readonly string[], options: RunOptions): Promise<ResticEnd> {
    const { lockOwners } = this.deps
    const hostname = await lockOwners.begin()
    let isClean = false
    try {
      const end = await this.attempt(args, { ...options, hostname })
      isClean = (end.code === 0 && end.messages === '') || isLockedOut(end)
      return end
    } finally {
      await lockOwners.end(hostname, !isClean)
    }
  }

  /** As `checkExists` and then `attempt`. It saves a start of restic, because it checks only if the command fails or is slow. */
  async attemptFirst(args: readonly string[], options: RunOptions = {}, hasAnswered = () => false): Promise<ResticEnd> {
    const over = new AbortController()
    using signal = anySignal(options.signal ?? this.call.signal, over.signal)
    const probe = delay(this.deps.clock, probeAfterMs, signal)
      .then(() => (hasAnswered() ? undefined : this.checkExists(signal)))
      .catch((thrown: unknown) => hasAnswered() || over.abort(thrown))
    try {
      const end = await this.attempt(args, { ...options, signal, stopAt: finalAnswerPattern })
      if (end.code !== 0) await this.checkExists(signal)
      return end
    } finally {
      over.abort()
      await probe
    }
  }

  /**
   * Streams a file of a snapshot, or a directory as a tar archive. Only a normal end says that it is complete. It takes no
   * lock, so it works in a repository that is full or read-only. restic verifies each piece that it reads.
   */
  async *dump(goal: string, args: readonly string[]): AsyncGenerator<Uint8Array> {
    const output = new PassThrough()
    const abandoned = new AbortController()
    using signal = anySignal(this.call.signal, abandoned.signal)
    const running = this.attemptFirst(
      ['dump', '--quiet', '--no-lock', ...args],
      { signal, output },
      () => output.readableDidRead,
    )
    const settled = running.catch(() => undefined).then(() => void output.end())
    try {
      yield* output
      const end = await running
      if (end.code !== 0) throw this.explain(goal, end)
    } finally {
      abandoned.abort()
      await settled
    }
  }

  /** For commands that take no lock. */
  attempt(args: readonly string[], options: RunOptions = {}): Promise<ResticEnd> {
    return runRestic(this.deps, this.access, args, { signal: this.call.signal, ...options })
  }

  explain(goal: string, { code, messages }: ResticEnd): Error {
    const cause = `cannot ${goal}: ${messages || (code === null ? 'restic was killed' : `restic has ended with ${code}`)}`
    if (/no space left on device|quota exceeded/i.test(messages))
      return new StatusError('exhausted', `${cause}. Free space on that disk, or enlarge it`)
    if (undeletablePattern.test(messages))
      return new StatusError(
        'conflict',
        `the repository ${this.name} does not allow deleting files, which restic needs for its locks and for old backups: allow that for these credentials (${messages})`,
        { errorCode: 'delete-refused' },
      )
    if (refusalPattern.test(messages))
      return internal(
        `${cause.replace(/\.$/, '')}. ${this.name} has refused that: check that the credentials may list, read and write there, and that the account has reached no limit`,
      )
    if (damagedKeyPattern.test(messages))
      return internal(
        `${cause}. If two hosts have created ${this.name} at the same time, it has two files in keys/: move the named one out of it`,
      )
    return internal(`${cause}. If ${this.name} can be reached, look for damage with "restic check --read-data"`)
  }
}

function isLockedOut({ code, messages }: ResticEnd): boolean {
  return code !== 0 && lockedPattern.test(messages)
}

async function checkNewFolder(path: string, isForced: boolean, remedy: string): Promise<void> {
  const entries = existsSync(path) ? await readdir(path) : []
  if (entries.some((name) => name !== 'lost+found' && name !== claimFolder))
    throw conflict(`${path} has files, but is no repository or has lost its file "config": use an empty directory`)
  if (isForced) return
  if (!existsSync(dirname(path))) throw notFound(`there is no directory ${dirname(path)}: ${remedy}`)
  const real = existsSync(path) ? await realpath(path) : join(await realpath(dirname(path)), basename(path))
  const point = findUnmountedDisk(await readFile('/etc/fstab', 'utf8').catch(() => ''), real)
  if (point !== undefined) throw conflict(`${point} is in /etc/fstab, but is not mounted: ${remedy}`)
}
