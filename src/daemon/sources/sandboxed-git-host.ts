import { chown, mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { ApiServer } from '#api/server.js'
import { unlessAborted } from '#base/abort.js'
import { must } from '#base/assert.js'
import { TimeLimit, type Clock } from '#base/clock.js'
import { invalid, kindOf, messageOf, unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { BuildFailure, type Checkout, type CheckoutRequest, type GitHost } from '#manager/sources/git-host.js'
import type { Repository } from '#model/stacks/stack-source.js'
import { removeTree } from '#sys/remove-tree.js'
import { refOf, TreeFetcher } from './fetch-tree.js'
import { gitFailure, runGit, type GitDeps } from './git.js'
import { runOnCheckout, serveFollower } from './run-checkout.js'
import { sandboxUid } from './sandbox.js'

export interface SandboxedGitHostDeps extends GitDeps {
  /** Two directories that only root can enter: one on disk, and one with a path that is short enough for sockets. */
  checkouts: string
  sockets: string
  /** After a restart, the leader is there before the server. */
  server: Promise<ApiServer>
  clock: Clock
  ids: IdSource
}

const lookSecondsMax = 30
const fetchMinutesMax = 5
const renderMinutesMax = 5
const deployMinutesMax = 60

/** Follows repositories with the programs git and skep, each in a sandbox. Nothing is kept from one commit to the next. */
export class SandboxedGitHost implements GitHost {
  constructor(private readonly deps: SandboxedGitHostDeps) {}

  async readBranchCommits(
    repository: Repository,
    branches: readonly string[],
    outer: AbortSignal,
  ): Promise<Map<string, string>> {
    const late = (): Error => unavailable(`the server has not answered for ${lookSecondsMax} s`)
    using limit = new TimeLimit(this.deps.clock, lookSecondsMax * 1000, late, outer)
    // With it, the server does not send its tags and pull requests.
    const onlyBranches = branches.includes('') ? [] : ['--heads']
    const args = ['ls-remote', ...onlyBranches, '--', repository.url, ...branches.map(refOf)]
    const end = await runGit(this.deps, repository, { args, url: repository.url }, limit.signal)
    if (end.code !== 0) throw gitFailure(repository, end)
    const lines = [...end.stdout.matchAll(/^([0-9a-f]{40,64})\t(.+)$/gm)]
    return new Map(
      branches.flatMap((branch) => {
        const commit = lines.find(([, , ref]) => ref === refOf(branch))?.[1]
        return commit === undefined ? [] : [[branch, commit]]
      }),
    )
  }

  async checkOut(request: CheckoutRequest, signal: AbortSignal): Promise<Checkout> {
    const { clock, mountPoint, builds } = this.deps
    const id = this.deps.ids.hexId().slice(0, 12)
    const folder = join(this.deps.checkouts, id)
    const tree = join(folder, 'tree')
    const within = async <T>(minutes: number, late: Error, work: (limit: AbortSignal) => Promise<T>): Promise<T> => {
      using limit = new TimeLimit(clock, minutes * 60_000, () => late, signal)
      return await work(limit.signal)
    }
    try {
      for (const path of [folder, tree]) await createSandboxFolder(path)
      const { commit, subject, gaps } = await within(
        fetchMinutesMax,
        unavailable(`fetching the commit took more than ${fetchMinutesMax} minutes`),
        (limit) => new TreeFetcher(this.deps, request, folder, limit).fetch(),
      )
      const place = { mountPoint, builds, tree, commit }
      return {
        commit,
        subject,
        render: () =>
          within(
            renderMinutesMax,
            invalid(`reading the Compose file and the inputs of builds took more than ${renderMinutesMax} minutes`),
            (limit) =>
              runOnCheckout(request, place, undefined, limit).catch((thrown: unknown) => {
                throw gaps === '' || kindOf(thrown) !== 'invalid' ? thrown : invalid(`${messageOf(thrown)}\n${gaps}`)
              }),
          ),
        deploy: (order, onOutput) =>
          within(
            deployMinutesMax,
            new BuildFailure(`the builds took more than ${deployMinutesMax} minutes`),
            async (limit) => {
              const socket = join(this.deps.sockets, id)
              using _served = await serveFollower(await unlessAborted(this.deps.server, limit), request.stack, socket)
              const { result } = await runOnCheckout(request, place, { order, socket, onOutput }, limit)
              return must(result, 'a deployment has a result')
            },
          ),
        [Symbol.asyncDispose]: () => removeTree(folder),
      }
    } catch (thrown) {
      await removeTree(folder)
      throw thrown
    }
  }
}

async function createSandboxFolder(path: string): Promise<void> {
  await mkdir(path, { recursive: true })
  await chown(path, sandboxUid, sandboxUid)
}
