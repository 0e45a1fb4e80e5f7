/**
 * Makes the README's picture, docs/dashboard.png, from a swarm of three hosts on this machine. It needs root and
 * `scripts/setup.sh --long`. The picture shows the machine's load, so let nothing else run.
 *     node --import tsx scripts/dashboard-picture.ts
 */
import { join } from 'node:path'
import { stackLabel } from '#model/stacks/stack.js'
import { startSwarm } from '#test/lab/swarm.js'
import { repositoryRoot } from '#test/lab/lab-paths.js'
import { openDashboard } from '#test/support/dashboard/dashboard.js'

const idle = 'exec sleep 1d'
const checked = ['--health-cmd=true', '--health-interval=5s']
const services: readonly [name: string, flags: string[], script: string][] = [
  ['shop_web', ['--replicas=4', ...checked], idle],
  ['shop_api', ['--replicas=2', ...checked], idle],
  ['shop_db', ['--mount=type=volume,src=shop_data,dst=/data'], idle],
  [
    'shop_worker',
    ['--restart-delay=1s', '--restart-max-attempts=3'],
    'echo "cannot connect to queue:5672" >&2; exit 3',
  ],
  ['monitoring_agent', ['--mode=global'], idle],
  ['monitoring_charts', [], idle],
  ['wiki_app', checked, idle],
  ['wiki_search', checked, idle],
]

const lab = await startSwarm({ hosts: 3, managers: 3 })
try {
  const manager = lab.host(1)
  for (const [name, flags, script] of services) {
    const stack = `--label=${stackLabel}=${name.split('_')[0]}`
    await manager.skep(
      'service',
      'create',
      '-d',
      '--init',
      `--name=${name}`,
      stack,
      ...flags,
      'busybox',
      'sh',
      '-c',
      script,
    )
  }
  const viewport = { width: 1200, height: 600 }
  await using session = await openDashboard(`unix://${manager.socketPath}`, { viewport })
  const { page } = session
  page.setDefaultTimeout(120_000)
  await page.getByText('13 of 14 tasks running').waitFor()
  await page.locator('.problem', { hasText: 'shop_worker is down' }).waitFor()
  // Each badge has to agree with the problems above it.
  for (const [stack, status] of Object.entries({
    shop: '1 of 4 with problems',
    monitoring: 'running',
    wiki: 'healthy',
  }))
    await page.locator('.stack-name', { hasText: stack }).getByText(status, { exact: true }).waitFor()
  await page.locator('.node-meters', { hasText: '–' }).first().waitFor({ state: 'detached' })
  // The hosts share this machine, which the deployment and the browser's start have kept busy.
  await page
    .locator('.node-meters', { hasText: /([5-9]\d|100)% · load/ })
    .first()
    .waitFor({ state: 'detached' })
  await page.screenshot({ path: join(repositoryRoot, 'docs/dashboard.png'), fullPage: true })
} finally {
  await lab.close()
}
