import { strict as assert } from 'node:assert'
import type { Application } from '../../../support/clusters/application.js'
import { readGuideCheck } from '../../../support/clusters/guide-checks.js'
import { threeMembers, type Program } from '../../../support/clusters/program.js'
import { filesWithLibraries } from '../../../support/engine/host-files.js'
import type { ImageRecipe } from '../../../support/images/busybox-image.js'
import { composeFile, patientCheck, replicasWithVolumes } from './compose-file.js'

const program = '/usr/bin/etcd'
/** etcd keeps this many entries of its log before a snapshot. Version 3.4 has no setting for it. */
const catchUpEntries = 5_000
/** The entries between two snapshots. The default of 100,000 would take minutes to write. */
const snapshotCount = 500
const makeImage = (): ImageRecipe => ({ name: 'etcd', command: [program], files: filesWithLibraries([program]) })

/** The JSON gateway of etcd's API, whose keys are in base64: https://etcd.io/docs/v3.4/dev-guide/api_grpc_gateway/ */
function call(application: Application, host: string, method: string, request: object): Promise<unknown> {
  return application.talk(`${host}:2379`, async (connection) => {
    using _closing = connection
    const body = JSON.stringify(request)
    connection.send(`POST /v3/kv/${method} HTTP/1.0\r\nContent-Length: ${body.length}\r\n\r\n${body}`)
    const response = await connection.readToEnd()
    const [head = '', text = ''] = response.split('\r\n\r\n')
    assert.match(head, /^HTTP\S+ 200/, response)
    return JSON.parse(text)
  })
}

/** A member answers only once it has all that the cluster has committed. */
async function readFrom(application: Application, member: string): Promise<number[]> {
  const all = { key: btoa('0'), range_end: btoa('\0'), keys_only: true }
  const { kvs = [] } = (await call(application, member, 'range', all)) as { kvs?: { key: string }[] }
  return kvs.map(({ key }) => Number(atob(key)))
}

/** A client with one connection would wait for a sync of the disks after each entry. */
const ballastConnections = 20
/** The client's timeout applies to each round. For all entries together, it would demand a rate of a busy machine. */
const ballastRounds = 10

/** Writes enough entries that a snapshot drops those that the member has missed, and then compacts the keys' history. */
async function writeBallast(application: Application, member: string): Promise<void> {
  const body = JSON.stringify({ key: btoa('-ballast') })
  const request = `POST /v3/kv/put HTTP/1.1\r\nHost: etcd\r\nContent-Length: ${body.length}\r\n`
  const each = (catchUpEntries + 2 * snapshotCount) / ballastConnections / ballastRounds
  const write = async (): Promise<void> => {
    using own = application.clone()
    const responses = await own.talk(`${member}:2379`, (connection) => {
      connection.send(`${`${request}\r\n${body}`.repeat(each - 1)}${request}Connection: close\r\n\r\n${body}`)
      return connection.readToEnd()
    })
    assert.equal(responses.match(/HTTP\/1.1 200/g)?.length, each, responses.slice(-500))
  }
  for (let round = 0; round < ballastRounds; round++)
    await Promise.all(Array.from({ length: ballastConnections }, write))
  await call(application, member, 'compaction', { revision: catchUpEntries })
}

/** The writer uses the first of `endpoints`, and the next one after each failure. */
function client(members: string[], endpoints: string[]): Omit<Program, 'name' | 'stack' | 'services' | 'writeFiles'> {
  const endpointAfter = (failures: number): string => endpoints[failures % endpoints.length] ?? ''
  return {
    needs: [program],
    makeImage,
    quorums: [{ members, port: 2379 }],
    write: (application, number, failures) =>
      call(application, endpointAfter(failures), 'put', { key: btoa(String(number)) }),
    read: (application) => readFrom(application, endpointAfter(0)),
    async assertWhole(application) {
      for (const member of members) await readFrom(application, member)
    },
    catchUpLimit: {
      name: `its ${catchUpEntries} entries for catching up, with snapshot-count lowered to ${snapshotCount}`,
      exceed: (application, away) => writeBallast(application, members.find((member) => member !== away) ?? ''),
      evidence: [/start to send database snapshot/, /finished applying incoming snapshot/],
    },
  }
}

const service = (name: string, members: string[]): object => ({
  image: 'etcd',
  hostname: name,
  'x-traffic-check': { ...readGuideCheck('etcd'), ...patientCheck },
  environment: {
    ETCD_NAME: name,
    ETCD_DATA_DIR: '/data/etcd',
    ETCD_INITIAL_CLUSTER: members.map((member) => `${member}=http://${member}:2380`).join(),
    ETCD_INITIAL_ADVERTISE_PEER_URLS: `http://${name}:2380`,
    ETCD_ADVERTISE_CLIENT_URLS: `http://${name}:2379`,
    ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2380',
    ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379',
    // A busy machine must cause no election.
    ETCD_HEARTBEAT_INTERVAL: '500',
    ETCD_ELECTION_TIMEOUT: '5000',
    ETCD_SNAPSHOT_COUNT: String(snapshotCount),
  },
})

const slots = threeMembers('kv-')

export const etcdAsOneService: Program = {
  name: 'etcd as one service',
  stack: 'one',
  services: ['kv'],
  writeFiles: replicasWithVolumes('kv', service('kv-{{.Task.Slot}}', slots)),
  ...client(slots, ['kv']),
}

const services = threeMembers('etcd')

export const etcdAsThreeServices: Program = {
  name: 'etcd as three services',
  stack: 'three',
  services,
  writeFiles: composeFile({
    services: Object.fromEntries(
      services.map((name) => [
        name,
        {
          ...service(name, services),
          'x-cluster': 'etcd',
          volumes: [`${name}:/data`],
          deploy: { endpoint_mode: 'dnsrr' },
        },
      ]),
    ),
    volumes: Object.fromEntries(services.map((name) => [name, {}])),
  }),
  ...client(services, services),
}
