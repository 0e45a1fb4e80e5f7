import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabHost } from '../lab/lab-host.js'

/** Is in every place of a marked stack that may hold a password. */
export const valueMark = 'hunter2hunter2hunter2'

/** Writes a stack with one object of each kind, a service that never starts, and the stack's name in logs and data. */
export function writeMarkedStack(host: LabHost, stack: string): string {
  const [file, data] = [join(host.folder, `${stack}.json`), join(host.folder, `${stack}.txt`)]
  const labels = { note: valueMark }
  const web = {
    image: 'busybox',
    command: ['sh', '-c', `echo log of ${stack}; exec httpd -f -h /etc # ${valueMark}`],
    environment: { PASSWORD: valueMark },
    stop_signal: 'KILL',
    labels,
    secrets: ['key'],
    configs: ['settings'],
    volumes: ['data:/data'],
    deploy: {
      labels: { ...labels, 'skep.http': `${stack}.localhost=80 https=off header=X-Token:${valueMark}` },
      placement: { constraints: [`node.hostname==${host.name}`] },
    },
  }
  const stuck = {
    image: 'busybox',
    healthcheck: { test: `echo ${valueMark}` },
    post_start: [{ command: `echo ${valueMark}`, environment: { PASSWORD: valueMark } }],
    deploy: { placement: { constraints: ['node.hostname==nowhere'] } },
  }
  const content = {
    services: { web, stuck },
    networks: { default: { labels } },
    volumes: { data: { labels } },
    secrets: { key: { file: data, labels } },
    configs: { settings: { file: data, labels } },
  }
  writeFileSync(data, valueMark)
  writeFileSync(file, JSON.stringify(content))
  return file
}
