/** The files that read skep's own sentences: to convert old rows, to remove private output, and to take a host's name off its problem. */
export const oldTextParsers = [
  'src/model/upgrade/failures.ts',
  'src/model/monitoring/public-text.ts',
  'src/model/monitoring/host-problem.ts',
]

/** For each file, the number of its matches. A new match has to be counted here, under the right heading. */
type Places = Record<string, number>

/** Matches on the text of other programs, by the program. */
export const foreignMatches: Record<string, Places> = {
  // Its clients go by these texts, so skepd has to keep them too.
  "Docker's engine, BuildKit and docker compose": {
    'src/api/remote/task-routes.ts': 1,
    'src/buildkit/progress.ts': 4,
    'src/cli/build/display/build-steps.ts': 1,
    'src/cli/checkout/deploy-checkout.ts': 1,
    'src/cli/commands/container/run.ts': 2,
    'src/cli/compose/watch/sync.ts': 1,
    'src/cli/errors.ts': 1,
    'src/cli/migrate/docker-managers.ts': 1,
    'src/client/docker-errors.ts': 1,
    'src/daemon/sources/output-filter.ts': 1,
    'src/model/engine-api/failures.ts': 3,
  },
  // It only chooses the lines that a message quotes.
  'the programs of a build': { 'src/cli/checkout/output.ts': 1 },
  'crun, runc and conmon': {
    'agent/engine/containers/life/unstarted-checks.ts': 2,
    'agent/engine/runtime/conmon.ts': 1,
    'agent/engine/runtime/runtime-error.ts': 13,
    'src/dashboard/server/operations/terminal.ts': 1,
    'src/model/monitoring/problem-text.ts': 1,
  },
  restic: {
    'agent/data/backups/base-reader.ts': 1,
    'agent/data/backups/dead-locks.ts': 1,
    'agent/data/backups/repository-checks.ts': 5,
    'agent/data/backups/repository.ts': 13,
    'agent/data/backups/restic.ts': 3,
    'agent/data/backups/download.ts': 2,
    'agent/data/backups/snapshots.ts': 1,
    'agent/data/backups/catalog/inventory.ts': 2,
    'agent/data/backups/catalog/rights.ts': 2,
  },
  'rsync, btrfs and cp': {
    'agent/engine/volume/capture/subvolumes.ts': 1,
    'agent/engine/volume/programs.ts': 1,
    'agent/engine/volume/rsync.ts': 2,
    'agent/engine/volume/tree-copy.ts': 3,
    'agent/engine/volume/tree-links.ts': 1,
  },
  'ssh, sudo and shells': {
    'src/cli/hosts/remote-host.ts': 5,
    'src/client/config/contexts/login-error.ts': 3,
    'src/client/config/contexts/shared-ssh.ts': 2,
  },
  git: { 'src/daemon/sources/fetch-tree.ts': 1, 'src/daemon/sources/git.ts': 2 },
  'image scanners': {
    'agent/engine/scan/scanner-run.ts': 3,
    'agent/engine/scan/scanners/grype.ts': 1,
    'agent/engine/scan/scanners/trivy.ts': 1,
  },
  'the kernel and Node.js': {
    'agent/engine/file-processes/file-process.ts': 1,
    'manager/monitoring/problems/half-broken.ts': 2,
    'src/cli/signing/private-key.ts': 1,
    'src/daemon/sources/run-checkout.ts': 1,
    'src/node/images/blob-fetcher.ts': 1,
  },
  'grpc-js': { 'src/wire/grpc/grpc-server.ts': 1, 'src/wire/grpc/error-status.ts': 4 },
  HAProxy: { 'agent/http/proxy-worker.ts': 1 },
  ps: { 'agent/engine/containers/view/top.ts': 1 },
  'credential helpers': { 'src/client/config/credentials/helper.ts': 1 },
  croner: { 'src/model/jobs/cron.ts': 1 },
  yaml: { 'agent/engine/containers/cdi/registry.ts': 1 },
}

/** Phrases of those programs that skep's sentences repeat. No other of skep's phrases may be in their patterns. */
export const sharedPhrases: readonly string[] = [
  // Docker, BuildKit and runc
  ...['does not have a leader', 'layer already exists', 'load build definition', 'no such container', 'not found in'],
  ...['pulling fs layer', 'unable to start container process'],
  ...['due to failure or early termination of task', 'no suitable node'],
  // restic and grype
  ...['does not exist', 'file does not exist', 'found in the', 'repository is already locked', 'unable to remove'],
  // strerror(3) and V8
  ...['is a directory', 'no space left', 'no space left on device', 'no such file', 'no such file or directory'],
  ...['not a directory', 'out of memory'],
]

/** Matches that work whatever the words of the sentence are, by what they look for. */
export const wordlessMatches: Record<string, Places> = {
  'a name, an id or a secret': {
    'agent/engine/image/image-gate.ts': 1,
    'manager/monitoring/problems/node-faults.ts': 1,
    'src/cli/all-nodes.ts': 1,
    'src/cli/commands/image/build.ts': 1,
    'src/cli/commands/node/drain.ts': 1,
    'src/cli/stack/file-warnings.ts': 1,
    'src/cli/stack/mistakes.ts': 1,
    'src/client/config/contexts/job-token.ts': 1,
    'src/dashboard/page/live/state.ts': 1,
  },
  'a placeholder or a command': {
    'src/api/volumes/backups.ts': 1,
    'src/cli/stack/takeover/take-over.ts': 1,
    'src/daemon/doctor/network-findings.ts': 1,
  },
  'the end of the first sentence': { 'src/dashboard/page/overview/problems.tsx': 1 },
  'the text that it is about to write': {
    'manager/activities/sleep/decide-sleep.ts': 1,
    'manager/data/moves/transitions.ts': 1,
    'manager/orchestrator/restart/early-replacement.ts': 1,
    'manager/specs/admit.ts': 1,
    'src/api/services/host-port-warnings.ts': 1,
  },
  'a format, or what a user has typed': {
    'agent/engine/scan/ecosystems.ts': 1,
    'manager/swarm-backup/backup-file.ts': 1,
    'src/api/services/log-handlers.ts': 1,
    'src/model/stacks/stack-hold.ts': 1,
  },
}
