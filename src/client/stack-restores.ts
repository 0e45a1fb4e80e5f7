import type { BackupPlace } from '#model/backups/backup-place.js'
import { recoveryHeaders } from '#model/backups/recovery-file.js'
import type { RestorePlanJson, RestoreRequestJson, StackRestoreJson } from '#model/backups/restore-requests.js'
import type { MomentListJson, StackMomentJson } from '#model/backups/stack-moment.js'
import type { ForkPlanJson, ForkRequestJson } from '#model/stacks/stack-fork.js'
import type { Client } from './client.js'

const pathOf = (stack: string, action = 'restore'): string => `/skep/v1/stacks/${encodeURIComponent(stack)}/${action}`

/** Not in Docker's API: restores stacks from their backups and snapshots. `stack` is the one that gets the data. */
export class StackRestoresClient {
  constructor(private readonly client: Client) {}

  listMoments(stack: string): Promise<MomentListJson> {
    return this.client.json<MomentListJson>('GET', pathOf(stack, 'moments'))
  }

  requestSnapshot(stack: string): Promise<StackMomentJson> {
    return this.client.json<StackMomentJson>('POST', pathOf(stack, 'snapshots'))
  }

  inspectSnapshot(stack: string, id: string): Promise<StackMomentJson> {
    return this.client.json<StackMomentJson>('GET', pathOf(stack, `snapshots/${encodeURIComponent(id)}`))
  }

  plan(stack: string, body: RestoreRequestJson, place?: BackupPlace): Promise<RestorePlanJson> {
    return this.client.json<RestorePlanJson>('POST', `${pathOf(stack)}/plan`, { body, headers: recoveryHeaders(place) })
  }

  start(stack: string, body: RestoreRequestJson, place?: BackupPlace): Promise<StackRestoreJson> {
    return this.client.json<StackRestoreJson>('POST', pathOf(stack), { body, headers: recoveryHeaders(place) })
  }

  planFork(stack: string, body: ForkRequestJson): Promise<ForkPlanJson> {
    return this.client.json<ForkPlanJson>('POST', pathOf(stack, 'fork/plan'), { body })
  }

  startFork(stack: string, body: ForkRequestJson): Promise<StackRestoreJson> {
    return this.client.json<StackRestoreJson>('POST', pathOf(stack, 'fork'), { body })
  }

  inspect(stack: string): Promise<StackRestoreJson> {
    return this.client.json<StackRestoreJson>('GET', pathOf(stack))
  }

  async cancel(stack: string): Promise<void> {
    await this.client.json('DELETE', pathOf(stack))
  }
}
