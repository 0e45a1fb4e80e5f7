import { invalid } from '#base/errors.js'
import { namespaceOwnerOf, sharedNamespacesOf } from '#model/containers/shared-namespaces.js'
import { httpLabel } from '#model/http/http-route.js'
import { stackLabel } from '#model/stacks/stack.js'
import { once, type FormCheck } from './check.js'

/** A service that joins a namespace has no settings of its own for it. */
export const checkSharedNamespaces: FormCheck = once((spec) => {
  const { name, labels, endpoint, task } = spec
  const owners = sharedNamespacesOf(spec)
  if (owners.length === 0) return
  if (labels[stackLabel] === undefined) throw invalid(`${name} can share namespaces only within a stack`)
  if (owners.includes(name)) throw invalid(`${name} cannot join its own namespace: name another service`)
  const { pidMode, ipcMode, sharedNamespaces: shared } = task.container ?? {}
  if ((pidMode && shared?.pid) || (ipcMode && shared?.ipc))
    throw invalid(`${name} has a mode for a namespace that it joins: remove PidMode or IpcMode`)
  const owner = namespaceOwnerOf(spec, 'network')
  if (owner !== undefined && (endpoint?.ports.length || labels[httpLabel]))
    throw invalid(`${name} is in the network of ${owner}, so give its ports and routes to that service`)
})
