import type { Readable } from 'node:stream'
import { errorCodeOf, invalid, kindOf } from '#base/errors.js'
import type { GrantChangeJson, RefusalsJson, StackGrantJson } from '#model/access/grant.js'
import type { RemovedVolumesJson, RevisionDetailsJson, StackJson } from '#model/stacks/stack-history.js'
import type { KeptObjectJson, RemovedStackJson } from '#model/stacks/stack.js'
import type { StackDataJson } from '#model/stacks/project-paths.js'
import type { BuildLogJson } from '#model/stacks/source-build.js'
import type { SourceChangeJson, SourceJson } from '#model/stacks/source-requests.js'
import type { StackInputsJson } from '#model/stacks/stack-inputs.js'
import type { MaintenanceRequestJson, MaintenanceResultJson } from '#model/stacks/stack-maintenance.js'
import type { StackOperationsJson } from '#model/stacks/stack-operations.js'
import type { ConflictQuery } from '#model/images/shipped-volume.js'
import type { StackVerdictJson } from '#model/stacks/proof.js'
import type { StopRequestJson } from '#model/services/stop.js'
import type { Client } from './client.js'
import type { CallOptions } from './http.js'
import type { Changes } from './plans.js'

/** Not in Docker's API: stacks with their history. */
export class StacksClient {
  constructor(private readonly client: Client) {}

  /** Each with only its newest revision. */
  list(): Promise<StackJson[]> {
    return this.client.json<StackJson[]>('GET', '/skep/v1/stacks')
  }

  listOperations(): Promise<StackOperationsJson[]> {
    return this.client.json<StackOperationsJson[]>('GET', '/skep/v1/operations')
  }

  inspect(name: string): Promise<StackJson> {
    return this.get(name, '')
  }

  /** What the stack was last read from, with the values of its env files. Only for a stack whose details have `Inputs`. */
  async inputs(name: string): Promise<StackInputsJson | undefined> {
    return (await this.get<{ Inputs?: StackInputsJson }>(name, '/inputs')).Inputs
  }

  async revision(name: string, number: number): Promise<RevisionDetailsJson> {
    return this.get(name, `/revisions/${parseRevision(String(number))}`)
  }

  /**
   * Has the leader judge whether the stack works now. With `isPatient`, tasks and sites get the time that they have in a
   * deployment.
   */
  verdict(name: string, { isPatient = false }: { isPatient?: boolean } = {}): Promise<StackVerdictJson> {
    return this.client.json<StackVerdictJson>('GET', `/skep/v1/stacks/${encodeURIComponent(name)}/verdict`, {
      query: { wait: isPatient },
    })
  }

  /** The request to plan or apply a rollback. Without `to`, it leads to the last earlier revision that has worked. */
  async prepareRollback(name: string, to?: number): Promise<Changes> {
    const number = to === undefined ? 0 : parseRevision(String(to))
    await this.inspect(name).catch(async (thrown: unknown) => {
      if (kindOf(thrown) !== 'notFound' || !(await this.findRemoved(name))) throw thrown
      if (to !== undefined)
        throw invalid(`stack ${name} was removed, and only its last revision is kept: leave out --to`)
    })
    return { Stack: name, RollbackTo: number }
  }

  /** Returns the ids of the shipped paths whose files no manager has. */
  async listMissingFiles(name: string, ids: readonly string[]): Promise<string[]> {
    const answer = await this.client.json<{ IDs: string[] }>(
      'POST',
      `/skep/v1/stacks/${encodeURIComponent(name)}/files/missing`,
      {
        body: { IDs: ids },
      },
    )
    return answer.IDs
  }

  /** Sends the tar archive of a shipped path. */
  addFiles(name: string, digest: string, archive: Readable): Promise<void> {
    const options = { query: { digest }, stream: archive, headers: { 'Content-Type': 'application/x-tar' } }
    return this.client.json('POST', `/skep/v1/stacks/${encodeURIComponent(name)}/files`, options)
  }

  /** The volumes and directories that the stack has, or has left behind. */
  listData(name: string): Promise<StackDataJson> {
    return this.client.json<StackDataJson>('GET', `/skep/v1/stacks/${encodeURIComponent(name)}/data`)
  }

  /**
   * Creates a volume of the stack on a node from a tar archive, all or nothing, in place of the project's `path`. It replaces
   * only such a copy that no container has used. `uid` is the client's user.
   */
  async fillVolume(
    name: string,
    { volume, ...query }: { volume: string; node: string; path: string; uid: number },
    archive: Readable,
  ): Promise<void> {
    const path = `/skep/v1/stacks/${encodeURIComponent(name)}/volumes/${encodeURIComponent(volume)}`
    await this.client.json('PUT', path, { query, stream: archive, headers: { 'Content-Type': 'application/x-tar' } })
  }

  /** Answers a `ConflictQuery` on a node. */
  async listConflicts(name: string, node: string, { volume, subpath, files }: ConflictQuery): Promise<string[]> {
    const path = `/skep/v1/stacks/${encodeURIComponent(name)}/volumes/${encodeURIComponent(volume)}/conflicts`
    const body = { Subpath: subpath, Files: files }
    return (await this.client.json<{ Paths: string[] }>('POST', path, { query: { node }, body })).Paths
  }

  /** Removes the volumes of a stack without services, on all nodes. */
  removeVolumes(name: string): Promise<RemovedVolumesJson> {
    return this.client.json<RemovedVolumesJson>('DELETE', `/skep/v1/stacks/${encodeURIComponent(name)}/volumes`)
  }

  /** What `stack rm` has to leave, or undefined if the daemon does not say. Throws `forbidden` if it may not run. */
  async checkRemoval(name: string): Promise<KeptObjectJson[] | undefined> {
    try {
      const path = `/skep/v1/stacks/${encodeURIComponent(name)}/removal`
      return (await this.client.json<{ Kept?: KeptObjectJson[] }>('GET', path)).Kept
    } catch (thrown) {
      // Docker's engine and an authorization plugin may know only Docker's routes.
      if (errorCodeOf(thrown) === 'no-route' || errorCodeOf(thrown) === 'denied-by-plugin') return undefined
      throw thrown
    }
  }

  /** Undefined unless the stack was removed lately, and the daemon says so. */
  async findRemoved(name: string): Promise<RemovedStackJson | undefined> {
    const path = `/skep/v1/stacks/${encodeURIComponent(name)}/removal`
    return (await this.client.json<{ Removed?: RemovedStackJson }>('GET', path).catch(() => undefined))?.Removed
  }

  /** Deletes all that is kept of a removed stack. */
  async purge(name: string): Promise<void> {
    await this.client.json('DELETE', `/skep/v1/stacks/${encodeURIComponent(name)}/removal`)
  }

  listProtected(): Promise<string[]> {
    return this.client.json<string[]>('GET', '/skep/v1/protected-stacks')
  }

  async setProtected(name: string, isProtected: boolean): Promise<void> {
    const path = `/skep/v1/stacks/${encodeURIComponent(name)}/protection`
    await this.client.json(isProtected ? 'PUT' : 'DELETE', path)
  }

  /** Without a reason, it ends the hold. */
  async setHold(name: string, reason: string | undefined): Promise<void> {
    const path = `/skep/v1/stacks/${encodeURIComponent(name)}/hold`
    if (reason === undefined) await this.client.json('DELETE', path)
    else await this.client.json('PUT', path, { body: { Reason: reason } })
  }

  /** Resolves when the change is stored, before the tasks follow it. */
  async switchServices(name: string, action: 'stop' | 'start', body: StopRequestJson): Promise<void> {
    await this.client.json('POST', `/skep/v1/stacks/${encodeURIComponent(name)}/${action}`, { body })
  }

  /** Resolves when the nodes serve the change, with those that do not. */
  setMaintenance(name: string, state: 'on' | 'off', body: MaintenanceRequestJson): Promise<MaintenanceResultJson> {
    return this.client.json<MaintenanceResultJson>(
      'POST',
      `/skep/v1/stacks/${encodeURIComponent(name)}/maintenance/${state}`,
      { body },
    )
  }

  listGrants(): Promise<StackGrantJson[]> {
    return this.client.json<StackGrantJson[]>('GET', '/skep/v1/grants')
  }

  async changeGrants(body: GrantChangeJson): Promise<void> {
    await this.client.json('POST', '/skep/v1/grants', { body })
  }

  /** Throws `notFound` if the stack follows no repository. */
  inspectSource(name: string): Promise<SourceJson> {
    return this.callSource('GET', name, 'source')
  }

  follow(name: string, body: SourceChangeJson): Promise<SourceJson> {
    return this.callSource('POST', name, 'source', { body })
  }

  async unfollow(name: string): Promise<void> {
    await this.callSource('DELETE', name, 'source')
  }

  sync(name: string, force: boolean): Promise<SourceJson> {
    return this.callSource('POST', name, 'sync', { query: { force } })
  }

  /** Throws `conflict` unless this plan is the one that waits. */
  approve(name: string, plan: string): Promise<SourceJson> {
    return this.callSource('POST', name, 'approve', { query: { plan } })
  }

  /** `offset` is the `Offset` of an earlier answer. */
  readBuildLog(name: string, build: string, offset = 0): Promise<BuildLogJson> {
    return this.client.json<BuildLogJson>('GET', `/skep/v1/stacks/${encodeURIComponent(name)}/source/log`, {
      query: { build, offset },
    })
  }

  listRefusals(kind: 'service' | 'task', id: string): Promise<RefusalsJson> {
    return this.client.json('GET', `/skep/v1/${kind}s/${encodeURIComponent(id)}/refusals`)
  }

  private callSource(method: string, name: string, part: string, options?: CallOptions): Promise<SourceJson> {
    return this.client.json<SourceJson>(method, `/skep/v1/stacks/${encodeURIComponent(name)}/${part}`, options)
  }

  private async get<T>(name: string, rest: string): Promise<T> {
    if (name === '') throw invalid('invalid stack name: value is empty')
    return this.client.json('GET', `/skep/v1/stacks/${encodeURIComponent(name)}${rest}`)
  }
}

/** Throws `invalid` unless the text is the number of a revision. */
export function parseRevision(text: string): number {
  if (!/^[1-9]\d{0,8}$/.test(text))
    throw invalid(`invalid revision ${JSON.stringify(text)}: a number from "skep stack history" expected`)
  return Number(text)
}
