/** How services are reached: by virtual IPs and ingress ports, or by their tasks' addresses and ports in host mode. */
export type Balancing = 'vip' | 'dnsrr'

interface ServiceShape {
  replicas: number
  networks: string[]
  port?: number
}

const services: Readonly<Record<string, ServiceShape>> = {
  gateway: { replicas: 3, networks: ['front'], port: 8080 },
  storefront: { replicas: 3, networks: ['front', 'back'] },
  admin: { replicas: 1, networks: ['front', 'back'], port: 8081 },
  assets: { replicas: 2, networks: ['front'], port: 8082 },
  api: { replicas: 3, networks: ['front', 'back'] },
  accounts: { replicas: 2, networks: ['back', 'data'] },
  catalog: { replicas: 3, networks: ['back', 'data'] },
  orders: { replicas: 2, networks: ['back', 'data'] },
  cart: { replicas: 2, networks: ['back'] },
  payments: { replicas: 2, networks: ['back'] },
  shipping: { replicas: 2, networks: ['back'] },
  prices: { replicas: 2, networks: ['back'] },
  mail: { replicas: 1, networks: ['back'] },
  metrics: { replicas: 1, networks: ['back'], port: 8083 },
  worker: { replicas: 3, networks: ['data'] },
  reports: { replicas: 1, networks: ['data'] },
  search: { replicas: 2, networks: ['data'] },
  cache: { replicas: 2, networks: ['data'] },
  queue: { replicas: 1, networks: ['data'] },
  database: { replicas: 1, networks: ['data'] },
}

export const taskCount = Object.values(services).reduce((sum, { replicas }) => sum + replicas, 0)

/** Two services on one network. The server has one task, and the client has tasks on other hosts too. */
export const serviceNames = { client: 'catalog', server: 'database' }

/**
 * The Compose file of a shop with 20 services and default update settings. The secret and the config are `dataFile`.
 * Each further `copy` in one swarm publishes other ports.
 */
export function stackFile(image: string, balancing: Balancing, dataFile: string, copy = 0): object {
  const mode = balancing === 'vip' ? 'ingress' : 'host'
  const serviceOf = ({ replicas, networks, port }: ServiceShape): object => ({
    image,
    networks,
    configs: ['settings'],
    ...(networks.includes('data') && { secrets: ['password'] }),
    ...(port !== undefined && { ports: [{ target: 80, published: port + 100 * copy, mode }] }),
    deploy: { replicas, endpoint_mode: balancing },
  })
  return {
    version: '3.8',
    services: Object.fromEntries(Object.entries(services).map(([name, shape]) => [name, serviceOf(shape)])),
    networks: { front: {}, back: {}, data: {} },
    secrets: { password: { file: dataFile } },
    configs: { settings: { file: dataFile } },
  }
}
