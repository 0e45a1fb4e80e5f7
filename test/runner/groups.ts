// The groups of jobs that span suites.
import { basename } from 'node:path'
import { knownNames, listJobs, type Job } from './suites.js'
import { expectedCpuSeconds, expectedSeconds } from './times.js'

/** Each feature in `test/e2e` has a file of this name, which is never long. */
export const mainPathFile = 'main-path.test.ts'
const everydayChecks = ['types', 'lint', 'format']
const everydaySuites = ['unit', 'sim', 'conformance']

/**
 * The files of those suites that `npm test` leaves to the long run. They test tools, or take long over what a main path
 * or another short file also shows. Tests of verdicts, clusters, sign-in and the safety of data do not belong here.
 */
export const longFiles = [
  'conformance/docker-client',
  'conformance/wrong-bodies',
  'sim/cluster/all-operation-pairs',
  'sim/cluster/interrupted-snapshots',
  'sim/cluster/operation-pairs',
  'sim/cluster/lives',
  'sim/key-renewal',
  'sim/planted/planted',
  'sim/raft',
  'unit/agent/engine/build/git',
  'unit/agent/engine/build/layer-copy',
  'unit/agent/engine/image/compression',
  'unit/agent/engine/runtime/seccomp',
  'unit/agent/http/proxy-attempts',
  'unit/agent/http/proxy-configurator',
  'unit/agent/http/proxy-logins',
  'unit/agent/http/proxy-matrix',
  'unit/agent/http/proxy-options',
  'unit/agent/http/proxy-traffic',
  'unit/agent/http/request-meter',
  'unit/api/encode',
  'unit/api/server',
  'unit/base/abort',
  'unit/cli/command-loaders',
  'unit/cli/convergence',
  'unit/cli/fast-start',
  'unit/cli/plan-property',
  'unit/cli/stack-apply',
  'unit/cli/stack-keys',
  'unit/compose/limits',
  'unit/daemon/api-port',
  'unit/daemon/stored-code',
  'unit/debian-package',
  'unit/git-install',
  'unit/licences',
  'unit/manager/activities/one-offs',
  'unit/manager/activities/sleep/sleep',
  'unit/manager/allocator/plugin-addresses',
  'unit/manager/http/acme/acme-loop',
  'unit/manager/http/certificate-loop',
  'unit/manager/monitoring/alerts/senders',
  'unit/manager/monitoring/problems/half-broken',
  'unit/manager/orchestrator/convergence',
  'unit/manager/raft/node',
  'unit/manager/stacks/following-rows',
  'unit/manager/swarm-backup/restore',
  'unit/manager/trust/ca/join',
  'unit/node/forced-cluster',
  'unit/node/swarm-backup',
  'unit/node/swarm-node',
  'unit/node/task-progress-recovery',
  'unit/npm-package',
  'unit/runner/main',
  'unit/runner/pool',
  'unit/text-matches',
  'unit/wire/batches',
  'unit/wire/codec',
  'unit/wire/grpc',
  'unit/wire/leader-proxy',
  'unit/wire/multiplex',
  'unit/wire/peer',
  'unit/wire/tunnel',
  'unit/workflows',
].map((name) => `test/${name}.test.ts`)

function isShort(job: Job): boolean {
  if (!('suite' in job)) return everydayChecks.includes(job.name)
  if (job.suite.name === 'e2e') return job.files.some((file) => basename(file) === mainPathFile)
  return everydaySuites.includes(job.suite.name) && !job.files.some((file) => longFiles.includes(file))
}

/** One short real run each of the tutorial, an undo, a recovery, marked bytes, an upgrade and the comparison with Compose. */
export const gateLabs = [
  'manual/tutorial',
  'backups/data-rollback',
  'backups/recovery',
  'backups/marks',
  'hosts/upgrade',
  'compose/deploy-check',
].map((name) => `test/e2e/${name}.test.ts`)

/**
 * The gate is this fixed list, whatever a commit changes. The planted faults test the simulation, not the product.
 * It has only a share of the pairs of operations.
 */
function isInGate(job: Job): boolean {
  if (!('suite' in job) || isShort(job)) return true
  if (job.suite.name === 'e2e') return job.files.some((file) => gateLabs.includes(file))
  if (job.files.includes('test/sim/cluster/all-operation-pairs.test.ts')) return false
  return [...everydaySuites, 'kernel'].includes(job.suite.name) && !job.name.startsWith('test/sim/planted/')
}

const isLight = (job: Job): boolean => expectedSeconds(job) <= 8 && expectedCpuSeconds(job) <= 3

const isQuick = (job: Job): boolean =>
  isShort(job) && (!('suite' in job) || (job.suite.name === 'unit' && isLight(job)))

/** These run machines in QEMU, and only when they are named. */
const emulated = ['host', 'arm64']
const listAll = (): Job[] => knownNames.filter((name) => !emulated.includes(name)).flatMap(listJobs)

export const groups = {
  quick: (): Job[] => listAll().filter(isQuick),
  short: (): Job[] => listAll().filter(isShort),
  gate: (): Job[] => listAll().filter(isInGate),
  long: (): Job[] => listAll().filter((job) => !isShort(job)),
  all: listAll,
}

export const isGroup = (name: string): name is keyof typeof groups => Object.hasOwn(groups, name)
