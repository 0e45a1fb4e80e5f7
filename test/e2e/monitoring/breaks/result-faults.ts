import { strict as assert } from 'node:assert'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { mountDisk } from '../../../lab/lab-disk.js'
import { mountConfig, onHost } from './faults.js'
import type { Site, SiteOptions } from './site.js'
import { nginxConfig, page } from './swarm.js'

/* Breaks that leave every task running, and show only in what it achieves. */

/** nginx answers with 500 while the file `broken` is beside its configuration, as a program does without its database. */
export function mountBreakableConfig(site: Site): SiteOptions {
  const options = mountConfig(site)
  const server = 'listen 80; root /www; dav_methods PUT; if (-f /etc/nginx/broken) { return 500; }'
  writeFileSync(join(site.folder, 'etc/nginx.conf'), nginxConfig('/tmp', server))
  return options
}

/**
 * A visitor keeps coming, also after the remedy. A proxy reports two seconds of requests together, so answers that come
 * right after the last failure do not show that the failures are over.
 */
export function failRequests(site: Site): void {
  const { host, name, folder, remedies, visitors } = site
  const marker = join(folder, 'etc/broken')
  writeFileSync(marker, '')
  const timer = setInterval(
    () => void site.request(host, new URL(`https://${name}.test/`)).catch(() => undefined),
    2_000,
  )
  visitors.defer(() => clearInterval(timer))
  remedies.defer(() => rmSync(marker))
}

/** Puts the site's pages on a small disk of their own. */
export function mountDataDisk({ folder }: Site): SiteOptions {
  mountDisk(join(folder, 'disk'), join(folder, 'extra'), { fileSystem: 'ext4', bytes: 8 * 2 ** 20 })
  mkdirSync(join(folder, 'extra/www'))
  writeFileSync(join(folder, 'extra/www/index.html'), page)
  return { flags: ['--mount', `type=bind,source=${folder}/extra/www,target=/www`] }
}

/** Runs a script in a new directory on that disk. The last upload goes first, or the next one would take its room. */
export const fillDataDisk =
  (script: string) =>
  (site: Site): Promise<void> => {
    const ballast = join(site.folder, 'extra/ballast')
    return onHost(`mkdir ${ballast}; cd ${ballast}; rm ../www/upload; ${script}`, `rm -r ${ballast}`)(site)
  }

/** The task needs a memory limit. */
export async function starveChild({ manager, name, remedies }: Site): Promise<void> {
  remedies.defer(() => manager.skep('service', 'update', '-d', '--limit-memory', '512m', name))
  const { code } = await manager.trySkep(
    'service',
    'exec',
    name,
    'dd',
    'if=/dev/zero',
    'of=/dev/null',
    'bs=200M',
    'count=1',
  )
  assert.equal(code, 137)
}

export async function scheduleHangingJob(site: Site): Promise<void> {
  const name = `${site.name}-job`
  await site.createService(name, '--mode', 'replicated-job', '--schedule', '@every 5s', 'site', 'sleep', '1d')
  site.remedies.defer(() => site.manager.skep('service', 'update', '-d', '--schedule', 'off', name))
}
