import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabHost } from '../../../lab/lab-host.js'

/** It logs no request. It answers 500 without its database or with `/tmp/fails`, and nothing with `/tmp/hangs`. */
const page = `#!/bin/sh
while [ -e /tmp/hangs ]; do sleep 0.2; done
db=$(nslookup -type=a db | sed -n 's/^Address: *//p' | tail -n 1)
[ ! -e /tmp/fails ] && timeout 1 wget -q -O /dev/null http://$db:5432/hostname || echo 'Status: 500 Failed'
printf 'Content-Type: text/plain\\r\\n\\r\\nshop\\n'
`

/** Deploys a web server with the route `NAME.localhost`, and a database that logs and stores a new id at each start. */
export async function deployShop(manager: LabHost, name: string, ...flags: string[]): Promise<void> {
  const usual = { image: 'busybox', stop_signal: 'SIGKILL' }
  const update_config = { monitor: '1s' }
  const web = {
    ...usual,
    command: [
      'sh',
      '-c',
      'mkdir -p /www/cgi-bin; cd /www; echo "$$PAGE" >cgi-bin/index.cgi; chmod +x cgi-bin/*; exec httpd -f',
    ],
    environment: { PAGE: page.replaceAll('$', () => '$$') },
    deploy: { update_config, labels: { 'skep.http': `${name}.localhost=80 https=off` } },
  }
  const db = {
    ...usual,
    command: [
      'sh',
      '-c',
      'echo "database starts as $$(cat /proc/sys/kernel/random/uuid)" | tee /data/rows; exec httpd -f -p 5432 -h /etc',
    ],
    volumes: ['/data'],
    deploy: { update_config },
  }
  const directory = join(manager.folder, name)
  mkdirSync(directory, { recursive: true })
  writeFileSync(join(directory, 'compose.yml'), JSON.stringify({ services: { web, db } }))
  await manager.skep('deploy', '--yes', ...flags, '-f', join(directory, 'compose.yml'), name)
}
