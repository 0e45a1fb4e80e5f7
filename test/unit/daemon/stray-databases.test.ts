import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { TaskLabel } from '#agent/executor/container-spec.js'
import { StrayDatabases } from '#daemon/doctor/stray-databases.js'
import type { Container } from '#engine/containers/container.js'

const containerOf = (id: string, service?: string, isUp = true): Container => {
  const Labels = service ? { [TaskLabel.serviceId]: `${service}-id`, [TaskLabel.serviceName]: service } : {}
  return { id, isUp, record: { config: { Labels } } } as unknown as Container
}

describe('the databases that tasks keep outside their volumes', () => {
  let folder: string
  let nowMs: number
  let searched: string[]
  let databases: StrayDatabases

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-stray-databases-'))
    ;[nowMs, searched] = [0, []]
    const findUpper = (id: string): string => {
      searched.push(id)
      return join(folder, id)
    }
    databases = new StrayDatabases({ findUpper, clock: { monotonicMs: () => nowMs } })
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  function createDatabase(id: string, directory = 'app'): void {
    mkdirSync(join(folder, id, directory), { recursive: true })
    writeFileSync(join(folder, id, directory, 'notes'), 'SQLite format 3'.padEnd(4096, '\0'))
  }
  const listServices = async (containers: Container[]): Promise<unknown[]> =>
    (await databases.listFindings(containers)).map(({ Subject }) => Subject?.Name)

  it('are one finding for each service that runs', async () => {
    for (const id of ['a', 'b', 'plain', 'ended']) createDatabase(id)
    for (const directory of ['root/.pki/nssdb', 'var/lib/rpm']) createDatabase('tool', directory)
    const others = [containerOf('plain'), containerOf('ended', 'old', false), containerOf('tool', 'tool')]
    const findings = await databases.listFindings([containerOf('a', 'web'), containerOf('b', 'web'), ...others])
    assert.equal(findings.length, 1)
    assert.match(findings[0]?.Message ?? '', /^web keeps the database \/app\/notes outside/)
  })

  it('are looked for once a minute, and forgotten with their file', async () => {
    const web = [containerOf('a', 'web')]
    createDatabase('a')
    assert.deepEqual(await listServices(web), ['web'])
    rmSync(join(folder, 'a/app/notes'))
    nowMs += 59_000
    assert.deepEqual(await listServices(web), ['web'])
    nowMs += 1_000
    assert.deepEqual(await listServices(web), [])
  })

  it('are found in the last of many containers, of which each round searches only some', async () => {
    const many = Array.from({ length: 50 }, (_, at) => containerOf(`c${at}`, `s${at}`))
    createDatabase('c49')
    for (const expected of [[], [], ['s49']]) {
      assert.deepEqual(await listServices(many), expected)
      assert.equal(searched.splice(0).length, 20)
      nowMs += 60_000
    }
  })
})
