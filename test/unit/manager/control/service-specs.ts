import type { PortConfig } from '#model/service.js'
import { serviceSpec } from '#test/support/cluster/objects.js'

export const attach = (target: string) => ({ target, aliases: [], addresses: [], driverOptions: {} })
export const port = (publishedPort: number, over: Partial<PortConfig> = {}): PortConfig => ({
  name: '',
  protocol: 'tcp',
  targetPort: 80,
  publishedPort,
  publishMode: 'ingress',
  ...over,
})
export const withPorts = (name: string, ...ports: PortConfig[]) =>
  serviceSpec(name, { endpoint: { mode: 'vip', ports } })
export const update = {
  parallelism: 1,
  delayNs: 0,
  failureAction: 'pause',
  maxFailureRatio: 0,
  order: 'stop-first',
} as const
