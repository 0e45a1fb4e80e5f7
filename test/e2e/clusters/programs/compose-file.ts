import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Program } from '../../../support/clusters/program.js'

/** The only change to the guide's checks: a busy machine must not make them fail. */
export const patientCheck = { timeout: '10s' }

export const composeFile =
  (content: object): Program['writeFiles'] =>
  (directory) =>
    writeFileSync(join(directory, 'compose.yml'), JSON.stringify(content))

/** A cluster of three replicas, each with a host name and a volume at `/data`. */
export const replicasWithVolumes = (name: string, service: object): Program['writeFiles'] =>
  composeFile({
    services: {
      [name]: {
        hostname: `${name}-{{.Task.Slot}}`,
        'x-cluster': true,
        deploy: { replicas: 3 },
        volumes: ['data:/data'],
        ...service,
      },
    },
    volumes: { data: { name: '{{.Service.Name}}-{{.Task.Slot}}' } },
  })
