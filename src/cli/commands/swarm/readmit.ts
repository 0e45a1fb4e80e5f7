import { listSome } from '#base/list-some.js'
import type { Context } from '../../context.js'

const namedNodesMax = 20

/** Carries out `swarm ca --readmit`. */
export async function readmit({ api, stdout }: Context, refs: readonly string[]): Promise<void> {
  const request = refs.includes('all') ? { All: true } : { Nodes: [...refs] }
  const { Readmitted, NotNeeded } = await api.swarm.readmit(request)
  if (Readmitted.length > 0)
    stdout.write(`Readmitted ${listSome(Readmitted, namedNodesMax)}. A node that is off has 7 days to return.\n`)
  for (const name of NotNeeded) stdout.write(`${name} is within its grace, and needs no readmission.\n`)
  if (Readmitted.length + NotNeeded.length === 0) stdout.write('No node needs a readmission.\n')
}
