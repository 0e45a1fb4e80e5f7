import { backupRunsPath, type BackupRequestJson } from '#model/backups/backup-runs.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import { complete, listOf, text } from '#model/schema/json-check.js'
import type { ApiDeps } from '../backends.js'
import type { Handler, Route } from '../route.js'

const requestBody = complete<{ Stacks: string[] }>({ Stacks: listOf(text) })

/** Starts backups, and shows how they fare. They go on without the client. */
export function runRoutes({ backupRuns, swarm }: Pick<ApiDeps, 'backupRuns' | 'swarm'>): Route[] {
  const request: Handler = async (exchange) => {
    const { Stacks } = await exchange.readJson(requestBody)
    const requests = await swarm.control().requestBackups(Stacks, exchange.actor)
    exchange.json(
      202,
      requests.map(
        ({ stack, number, skipped }): BackupRequestJson => ({
          Stack: stack,
          Number: number,
          ...(skipped && { Skipped: skipped }),
        }),
      ),
    )
  }
  const list: Handler = async (exchange) => {
    const shown = exchange.filter(await backupRuns.listRuns(), (scope, runs) =>
      runs.filter(({ Stack }) => Stack !== wholeSwarm && scope.seesStack(Stack)),
    )
    exchange.json(200, shown)
  }
  return [
    { method: 'POST', path: backupRunsPath, handle: request },
    { method: 'GET', path: backupRunsPath, handle: list },
  ]
}
