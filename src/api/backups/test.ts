import type { Actor } from '#model/access/actor.js'
import { encodeDrill, type DrillJson } from '#model/backups/backup-drill-json.js'
import { encodeImageProgress } from '#model/backups/restore-requests.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import type { Route } from '../route.js'

/** Starts the test of a stack's newest backup, and tells how it goes. */
export function drillRoutes({ swarm }: Pick<ApiDeps, 'swarm'>): Route[] {
  const request = async (exchange: Exchange): Promise<void> => {
    exchange.json(200, encodeDrill(await swarm.control().requestDrill(exchange.param('name'), exchange.actor)))
  }
  // The record of the copy's restore is gone if the test has ended a moment ago.
  const readProgress = async (copy: string, actor: Actor): Promise<Partial<DrillJson['Run']>> => {
    const restore = await swarm
      .control()
      .getRestore(copy, actor)
      .catch(() => undefined)
    const parts = restore?.parts ?? []
    return {
      ...encodeImageProgress(restore),
      DoneBytes: parts.reduce((sum, { stagedBytes }) => sum + stagedBytes, 0),
      TotalBytes: parts.reduce((sum, { bytes }) => sum + bytes, 0),
    }
  }
  const inspect = async (exchange: Exchange): Promise<void> => {
    const drill = encodeDrill(await swarm.control().getDrill(exchange.param('name')))
    if (drill.Run?.Phase === 'restoring') Object.assign(drill.Run, await readProgress(drill.Run.Copy, exchange.actor))
    exchange.json(200, drill)
  }
  const path = '/skep/v1/stacks/:name/backup-test'
  return [
    { method: 'POST', path, handle: request },
    { method: 'GET', path, handle: inspect },
  ]
}
