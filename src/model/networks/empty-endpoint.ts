import { EndpointMode, type Endpoint, type Service } from '../service.js'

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
