import { deepEqual } from '../schema/equality.js'
import { EndpointMode, type Endpoint, type EndpointSpec, type PortConfig, type Service } from '../service.js'

const endpoints = new WeakMap<Service['spec'], Endpoint>()

/** A service's endpoint without ports and virtual IPs. One object for all tasks of a spec, which is encoded once too. */
export function emptyEndpointOf({ spec }: Pick<Service, 'spec'>): Endpoint {
  let endpoint = endpoints.get(spec)
  if (!endpoint) {
    endpoint = { spec: spec.endpoint ?? { mode: EndpointMode.vip, ports: [] }, ports: [], virtualIps: [] }
    endpoints.set(spec, endpoint)
  }
  return endpoint
}

/** Whether a task of one serves the other too. The nodes restrict ports in ingress mode, so that needs no new task. */
export function needSameTasks(a: EndpointSpec, b: EndpointSpec): boolean {
  return a === b || (a.mode === b.mode && deepEqual(a.ports.map(asTaskSeesIt), b.ports.map(asTaskSeesIt)))
}

function asTaskSeesIt(port: PortConfig): PortConfig {
  const { access: _, ...rest } = port
  return port.publishMode === 'ingress' ? rest : port
}
