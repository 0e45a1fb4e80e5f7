import { strict as assert } from 'node:assert'
import { refuseDockerWriters } from '#cli/compose/docker-writers.js'
import type { Context } from '#cli/context.js'
import type { Project } from '#compose/project.js'

describe('a project whose service Docker runs too', () => {
  function check(source: string, labels: Record<string, string> = {}): Promise<void> {
    const own = { project: 'blog', service: 'db', oneoff: 'False' }
    const Labels = Object.fromEntries(Object.entries(own).map(([key, value]) => [`com.docker.compose.${key}`, value]))
    const Mounts = [{ Type: 'bind', Source: source, Destination: '/data', RW: true }]
    const Containers = [{ Names: ['/blog-db-1'], Image: 'db', State: 'running', Labels, Mounts }]
    const api = { system: { readDocker: async () => ({ State: 'running', Containers, Volumes: [] }) } }
    const db = { image: 'db', labels, volumes: [{ type: 'bind', source, target: '/data' }] }
    return refuseDockerWriters({ api } as unknown as Context, { name: 'blog', services: { db } } as unknown as Project)
  }

  it('is refused on the same directory, unless that is meant', async () => {
    await assert.rejects(check(import.meta.dirname), /blog-db-1 writes to .*Nothing was changed/)
    await check(import.meta.dirname, { 'skep.shares-volumes': 'true' })
  })

  it('may share a single file', () => check(import.meta.filename))
})
