import { askHolders, claimsOfProxy } from '#manager/control/held-ports.js'
import { httpSettingsIn } from '#manager/http/rules/http-settings.js'
import { proxyProblems } from '#manager/http/status.js'
import type { ReadTx } from '#manager/store/store.js'
import { describeHolding } from '#model/hosts/port-holder.js'
import type { HttpProxyProblem } from '#model/http/http-status.js'
import { proxyPortRemedy } from '#model/http/own-proxy.js'
import { nodeName, proxyFaultOf } from '#model/node.js'
import type { AskDeps } from '#model/questions/question.js'

/** The problems that the nodes have reported, and those that they will report because a port of the proxy is held. */
export async function foreseeProxyProblems(deps: AskDeps, view: ReadTx): Promise<HttpProxyProblem[]> {
  const settings = httpSettingsIn(view)
  // Just after a change of the ports, a node still reports the old one.
  const problems = proxyProblems(view).filter(({ NodeID }) => {
    const port = proxyFaultOf(view.get('node', NodeID))?.takenPort
    return port === undefined || port === settings.httpPort || port === settings.httpsPort
  })
  for (const { node, claim, holder } of await askHolders(deps, view, claimsOfProxy(settings))) {
    if (problems.some(({ NodeID }) => NodeID === node.id)) continue
    const error = `port ${claim.port} ${describeHolding(holder)}: ${proxyPortRemedy(claim.port, holder, settings)}`
    problems.push({ NodeID: node.id, NodeName: nodeName(node), Error: error })
  }
  return problems
}
