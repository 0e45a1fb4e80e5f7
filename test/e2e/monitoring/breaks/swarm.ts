import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Scope } from '#base/scope.js'
import { joinSwarm } from '../../../lab/swarm.js'
import { Lab, type LabOptions } from '../../../lab/lab.js'
import type { LabDisk } from '../../../lab/lab-disk.js'
import type { LabHost } from '../../../lab/lab-host.js'
import { startAlertReceivers, type AlertReceiver } from '../../../support/alerts/alert-receivers.js'
import { busyboxArchive } from '../../../support/images/busybox-image.js'
import { createRoutedService, waitForRoute } from '../../../support/http/http-lab.js'
import { nginxImage } from '../../../support/images/nginx-image.js'

export interface SwarmShape extends Pick<LabOptions, 'hosts' | 'disks'> {
  managers: number
  /** Its rows follow their alerts to the receivers. Those of other swarms end at the problem that an alert is made of. */
  hasReceivers?: true
}

export const smallDisk: LabDisk = { fileSystem: 'ext4', bytes: 512 * 2 ** 20 }

export interface WatchedSwarm {
  lab: Lab
  /** Empty unless its shape has receivers. */
  receivers: AlertReceiver[]
}

/** Half of the real minute. It outlasts the 20 s in which a node's report may be outdated, so no false alert fires. */
export const alertDelayMs = 30_000

export const startDaemon = (host: LabHost): Promise<void> => host.startDaemon([`--alert-delay=${alertDelayMs}ms`])

/** It fills several packets, so that a wrong MTU shows. */
export const page = 'nginx '.repeat(3_000)

/** A configuration of nginx that writes only below `folder`. */
export const nginxConfig = (folder: string, server: string): string => `daemon off;
user root;
error_log stderr crit;
pid ${folder}/nginx.pid;
events {}
http {
  access_log off;
  ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${folder};`).join(' ')}
  server { ${server} }
}
`

export const siteConfig = nginxConfig('/tmp', 'listen 80; root /www; dav_methods PUT;')

/** Starts a swarm with default settings but for the alerts' delay, and its receivers on the lab's outside machine. `scope` removes both. */
export async function startWatchedSwarm(
  context: Mocha.Context,
  scope: Scope,
  shape: SwarmShape,
): Promise<WatchedSwarm> {
  const lab = scope.use(await Lab.create(shape))
  const receivers = shape.hasReceivers ? scope.use(await startAlertReceivers(context, lab.outside)).all : []
  const archive = join(lab.folder, 'site.tar')
  const files = {
    ...(await nginxImage('site', '1')).files,
    '/etc/nginx/nginx.conf': { content: siteConfig },
    '/www/index.html': { content: page },
  }
  writeFileSync(archive, await busyboxArchive([{ name: 'site', command: ['nginx', '-e', 'stderr'], files }]))
  const first = lab.host(1)
  for (const host of lab.hosts) {
    await startDaemon(host)
    await host.skep('load', '-q', '-i', archive)
    if (host === first) await host.skep('swarm', 'init')
    else await joinSwarm(host, first, host.n <= shape.managers ? 'manager' : 'worker')
  }
  for (const { name, url } of receivers) await first.skep('alert', 'add', name, url)
  // This route keeps the proxies running between two rows.
  await createRoutedService(first, 'other', 'other.test=80', '--constraint', 'node.role==manager', 'site')
  for (const host of lab.hosts) await waitForRoute(lab, host, 'https://other.test/')
  return { lab, receivers }
}
