import { kindOf } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'
import type { NodeMembersJson } from '#model/hosts/node-members.js'

/** Docker's engine knows no clusters, and has nothing to say. */
export async function readNodeMembers(api: EngineApi, ref: string): Promise<NodeMembersJson> {
  try {
    return await api.nodes.members(ref)
  } catch (thrown) {
    if (kindOf(thrown) !== 'notFound' && kindOf(thrown) !== 'unsupported') throw thrown
    return { DrainWarnings: [], Undrained: [], HostWaits: [] }
  }
}
