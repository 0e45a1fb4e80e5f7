import { strict as assert } from 'node:assert'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { NetworkService } from '#model/networks/network-table.js'
import type { PortConfig } from '#model/service.js'
import type { Task } from '#model/task.js'
import { dispatcherService } from '#wire/services/dispatcher-service.js'
import { task } from '#test/support/cluster/objects.js'

const readAll = (dir: string, ending: string): [file: string, text: string][] =>
  readdirSync(dir, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(ending) && !name.includes('/gen/'))
    .map((name) => [join(dir, name), readFileSync(join(dir, name), 'utf8')])

describe('the messages that contain rows of the store', () => {
  /** By message, the types of its fields. */
  const parts = new Map<string, string[]>()
  let rows: string[]
  before(() => {
    for (const [file, text] of readAll('proto', '.proto'))
      if (!/^proto\/(csi|buildkit)\//.test(file))
        for (const [, name = '', body = ''] of text.matchAll(/^message (\w+) \{\n(.*?)^\}/gms))
          parts.set(
            name,
            [...body.matchAll(/(\w+)>? \w+ = \d+/g)].map(([, type = '']) => type),
          )
    rows = parts.get('StoreAction')?.filter((type) => parts.get(type)?.includes('Meta')) ?? []
    assert(rows.includes('Service') && rows.includes('StackSnapshot'))
  })

  function rowsIn(type: string, seen = new Set<string>()): string[] {
    if (seen.has(type)) return []
    seen.add(type)
    return (parts.get(type) ?? []).flatMap((part) => (rows.includes(part) ? part : rowsIn(part, seen)))
  }

  it('have a codec that converts them', () => {
    const plain = ['agent', 'manager', 'src']
      .flatMap((dir) => readAll(dir, '.ts'))
      .flatMap(([file, text]) =>
        [...text.matchAll(/\b(?:codec|storedCodec|envelopeCodec)(?:<[^(]*>)?\(\s*skep\.v1\.(\w+)/g)]
          .filter(([, type = '']) => rows.includes(type) || rowsIn(type).length > 0)
          .map(([, type]) => `${file}: ${type}`),
      )
    // The users of `StoreChange` and `StackRestore` convert the rows. The other messages are requests for new ones.
    assert.deepEqual(plain.sort(), [
      'src/wire/encoding/object-codecs.ts: StoreChange',
      'src/wire/services/control-service.ts: Issuer',
      'src/wire/services/control-service.ts: IssuerUpdate',
      'src/wire/services/control-service.ts: StackRestore',
      'src/wire/services/control-service.ts: VerifiedSignIn',
    ])
  })

  it('are decoded from the log and from snapshots in one file', () => {
    const users = ['agent', 'manager', 'src']
      .flatMap((dir) => readAll(dir, '.ts'))
      .filter(([, text]) => /\bstoreChangeCodec\b|= storeChangeCodecOf/.test(text))
    assert.deepEqual(
      users.map(([file]) => file),
      ['manager/store/wire-codec.ts'],
    )
  })

  it('are rows themselves only where upgradeRow looks for them', () => {
    assert.deepEqual(
      rows.flatMap((row) => rowsIn(row).map((inner) => `${inner} in ${row}`)),
      ['Network in Task', 'Stack in StackSnapshot', 'StackGrants in StackSnapshot', 'StackSource in StackSnapshot'],
    )
  })
})

describe('a private port from a leader of 0.6.0', () => {
  const port: PortConfig = { name: '', protocol: 'tcp', targetPort: 5432, publishedPort: 5432, publishMode: 'ingress' }
  const ports = [{ ...port, access: { address: '127.0.0.1', allowedSubnets: [] } }]
  const sent = { ports: [{ ...port, publishedPort: 0 }], whole: { ports } }
  const message = { type: 'complete' as const, appliesTo: '', resultsIn: '', more: false }

  it('reaches an agent with its task', () => {
    const { encode, decode } = dispatcherService.methods.assignments.response
    const endpoint = { spec: { mode: 'vip' as const, ports }, virtualIps: [], ...sent }
    const assignment = { task: task('t1', { endpoint }) as Task }
    const { changes } = decode(encode({ ...message, changes: [{ action: 'update', assignment }] }))
    assert.deepEqual(changes[0]?.assignment.task?.endpoint?.ports, ports)
  })

  it("reaches an agent in a network's table", () => {
    const { encode, decode } = dispatcherService.methods.networks.response
    const change = { action: 'update' as const, service: sent as unknown as NetworkService }
    const { changes } = decode(encode({ ...message, dataPathPort: 0, nodeCount: 1, changes: [change] }))
    assert.deepEqual(changes[0]?.service?.ports, ports)
  })
})
