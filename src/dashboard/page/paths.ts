const encode = encodeURIComponent

/** The address of each page. Services and stacks go by name, so that a link outlives a new deployment. */
export const paths = {
  overview: '/',
  services: '/services',
  service: (name: string): string => `/services/${encode(name)}`,
  servicesOf: (stack: string): string => `/services?stack=${encode(stack)}`,
  stack: (name: string, revision?: number): string =>
    `/stacks/${encode(name)}${revision === undefined ? '' : `?revision=${revision}`}`,
  build: (stack: string, id: string): string => `/stacks/${encode(stack)}?build=${encode(id)}`,
  task: (id: string): string => `/tasks/${encode(id)}`,
  container: (id: string): string => `/containers/${encode(id)}`,
  nodes: '/nodes',
  node: (id: string): string => `/nodes/${encode(id)}`,
  routes: '/routes',
  resources: (kind: 'network' | 'image' | 'secret' | 'config', search?: string): string =>
    `/resources${kind === 'network' ? '' : `/${kind}s`}${search === undefined ? '' : `?search=${encode(search)}`}`,
  volumes: '/volumes',
  usage: (query: Partial<Record<'hours' | 'service' | 'node', string>>): string =>
    `/usage?${new URLSearchParams(query).toString()}`,
  accessLog: (query: Partial<Record<'stack' | 'service' | 'search', string>> = {}): string =>
    `/logs/access?${new URLSearchParams(query).toString()}`.replace(/\?$/, ''),
  timeline: '/timeline',
  logs: (query: Partial<Record<'stack' | 'service' | 'task' | 'container' | 'search' | 'at', string>> = {}): string =>
    `/logs?${new URLSearchParams(query).toString()}`.replace(/\?$/, ''),
}
