// The protocol and JetStream's API: https://docs.nats.io/reference/reference-protocols
import { strict as assert } from 'node:assert'
import type { Application } from '../../../support/clusters/application.js'
import { readGuideCheck } from '../../../support/clusters/guide-checks.js'
import { threeMembers, type Program } from '../../../support/clusters/program.js'
import { filesWithLibraries } from '../../../support/engine/host-files.js'
import { patientCheck, replicasWithVolumes } from './compose-file.js'

const program = '/usr/sbin/nats-server'
const members = threeMembers('nats-')

const configuration = `server_name: $HOSTNAME
http_port: 8222
jetstream { store_dir: /data }
cluster { name: nats, port: 6222, routes: [${members.map((member) => `"nats://${member}:6222"`).join()}] }
`

interface Reply {
  error?: { description: string }
  state?: { subjects?: Record<string, number> }
  cluster?: { replicas?: { current: boolean; offline?: boolean }[] }
}

let requests = 0

function request(application: Application, host: string, subject: string, body: object): Promise<Reply> {
  return application.talk(`${host}:4222`, async (connection, isNew) => {
    if (isNew) connection.send('CONNECT {"verbose":false}\r\n')
    const [id, text] = [++requests, JSON.stringify(body)]
    connection.send(
      `SUB reply.${id} ${id}\r\nUNSUB ${id} 1\r\nPUB ${subject} reply.${id} ${text.length}\r\n${text}\r\n`,
    )
    for (let line = ''; !line.startsWith('MSG '); line = await connection.readLine())
      if (line === 'PING') connection.send('PONG\r\n')
    const reply = JSON.parse(await connection.readLine()) as Reply
    assert.equal(reply.error?.description, undefined)
    return reply
  })
}

const stream = { name: 'writes', subjects: ['writes.*'], storage: 'file', num_replicas: 3 }

export const nats: Program = {
  name: 'NATS JetStream',
  stack: 'queue',
  needs: [program],
  makeImage: () => ({
    name: 'nats',
    command: [program, '-c', '/nats.conf'],
    stopSignal: 'SIGINT',
    files: { ...filesWithLibraries([program]), '/nats.conf': { content: configuration } },
  }),
  services: ['nats'],
  writeFiles: replicasWithVolumes('nats', {
    image: 'nats',
    'x-traffic-check': { ...readGuideCheck('NATS JetStream'), ...patientCheck },
  }),
  quorums: [{ members, port: 4222 }],
  initialize: (application) => request(application, 'nats', '$JS.API.STREAM.CREATE.writes', stream),
  write: (application, number) => request(application, 'nats', `writes.${number}`, {}),
  async read(application) {
    const { state } = await request(application, 'nats', '$JS.API.STREAM.INFO.writes', { subjects_filter: 'writes.*' })
    return Object.keys(state?.subjects ?? {}).map((subject) => Number(subject.split('.')[1]))
  },
  async assertWhole(application) {
    for (const member of members) {
      const { cluster } = await request(application, member, '$JS.API.STREAM.INFO.writes', {})
      assert.equal(cluster?.replicas?.filter(({ current, offline }) => current && !offline).length, 2)
    }
  },
  catchUpLimit: {
    name: "the 8 MB at which it compacts a stream's log",
    async exceed(application, away) {
      const member = members.find((one) => one !== away) ?? ''
      const ballast = { filler: 'x'.repeat(500_000) }
      for (let count = 0; count < 40; count++) await request(application, member, 'writes.ballast', ballast)
    },
    // A member asks for the stream's messages only after it has got a snapshot in place of the log.
    evidence: [/Catchup for stream '\$G > writes' complete/],
  },
  // It syncs its files every two minutes.
  losesWritesInPowerCut: true,
}
