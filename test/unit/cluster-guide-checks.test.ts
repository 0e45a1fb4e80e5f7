import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { repositoryRoot } from '../lab/lab-paths.js'
import { readGuideCheck } from '../support/clusters/guide-checks.js'

describe('the checks in the guide to clusters', () => {
  for (const [software, example, service] of [
    ['Redis Sentinel', 'redis-sentinel', 'redis'],
    ['MariaDB Galera', 'mariadb-galera', 'mariadb'],
  ] as const)
    it(`are those of the tested example for ${software}`, () => {
      const text = readFileSync(join(repositoryRoot, 'examples', example, 'compose.yml'), 'utf8')
      const { services } = parse(text) as { services: Record<string, Record<string, unknown>> }
      assert.deepEqual(readGuideCheck(software), services[service]?.['x-traffic-check'])
    })
})
