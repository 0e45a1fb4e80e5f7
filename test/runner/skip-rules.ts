// The only tests that `.ci/run` may skip, and what must be unchanged for that. docs/internals/testing.md states the rule.
import { otherHaproxys } from '../support/http/haproxy.js'
import type { Job } from './suites.js'

export interface SkipRule {
  /** What the tests are about. */
  subject: string
  /** Names of checks and suites, and the beginnings of paths of test files. */
  tests: string[]
  /** Files and directories. A test's own file, the helpers that it uses and what they import count too. */
  inputs: string[]
}

/** The libraries, and the version of Node.js. */
export const inputsOfAll = ['package.json', 'package-lock.json', 'scripts/download-node.mjs']

export const skipRules: SkipRule[] = [
  {
    subject: 'the generated code',
    tests: ['generated'],
    inputs: [
      'proto',
      'src/model',
      'src/wire/gen',
      'src/buildkit/gen',
      'scripts/gen-proto.mjs',
      'scripts/proto-text.ts',
    ],
  },
  {
    subject: 'the test runner',
    tests: ['test/unit/runner/main.', 'test/unit/runner/pool.'],
    inputs: ['test/runner/*.ts', 'scripts/mocha-exit-guard.cjs'],
  },
  { subject: 'the simulation', tests: ['test/sim/planted/'], inputs: ['test/sim', 'manager/raft', 'manager/store'] },
  {
    subject: 'the packages',
    tests: ['test/e2e/clients/release.', 'test/e2e/clients/client-package.', 'test/unit/git-install.'],
    inputs: ['scripts', 'examples/systemd', 'src/client/config', 'src/model/hosts/host-programs.json', '.gitignore'],
  },
  // The tutorial's test takes the product through the same story each time.
  { subject: 'the demo', tests: ['test/e2e/manual/demo.'], inputs: ['examples', 'src/cli', 'src/compose', 'test/lab'] },
  {
    subject: 'the comparison with docker compose',
    tests: ['test/e2e/compose/compose-check.'],
    inputs: ['test/compose-check', 'src/cli', 'src/compose'],
  },
  {
    subject: 'the proxy',
    tests: [...otherHaproxys],
    inputs: ['agent/http', 'src/model/http', 'scripts/fetch-haproxy.sh'],
  },
  {
    subject: 'the code that relies on internals of Node.js',
    tests: ['newest-node'],
    inputs: ['src/api', 'src/base', 'src/client', 'src/sys', 'test/runner/suites.ts'],
  },
  // They repeat tests that run each time, with old versions of Node.js and other programs.
  {
    subject: 'the source',
    tests: ['lowest-node', 'lowest-versions'],
    inputs: ['src', 'agent', 'manager', 'scripts', 'test/runner/suites.ts'],
  },
  {
    subject: 'the migration',
    tests: ['test/e2e/migration/'],
    inputs: [
      'test/e2e/migration',
      'src/cli/migrate',
      'src/cli/commands/migrate',
      'src/cli/stack/takeover',
      'src/cli/progress',
      'src/model/services/lasting.ts',
      'manager/stacks',
      'src/daemon/migration',
      'src/node/beside-docker',
      'src/node/migration-record.ts',
      'docs/guides/from-docker.md',
      'docs/guides/from-compose.md',
    ],
  },
  {
    subject: 'the dashboard',
    tests: ['test/e2e/dashboard/'],
    inputs: ['src/dashboard', 'src/api/access/filters', 'src/model/monitoring', 'scripts/build-dashboard.mjs'],
  },
  {
    subject: 'the commands over ssh',
    tests: ['test/e2e/hosts/hosts-over-ssh.', 'test/e2e/hosts/first-contact.', 'test/e2e/hosts/node-reboot.'],
    inputs: [
      'src/cli/hosts',
      'src/cli/commands/node',
      'src/cli/commands/swarm',
      'src/client/config',
      'scripts/package',
    ],
  },
  {
    subject: 'the formats that releases share',
    tests: [
      'test/e2e/hosts/upgrade.',
      'test/e2e/hosts/downgrade.',
      'test/e2e/hosts/skipped-release.',
      'test/e2e/hosts/copies-across-releases.',
      'test/e2e/hosts/older-commands.',
    ],
    inputs: [
      'proto',
      'src/wire',
      'src/model/release.ts',
      'src/model/questions',
      'src/model/monitoring',
      'src/api/access/filters',
      'manager/monitoring',
      'src/node/lifecycle',
      'src/node/release-check.ts',
      'src/node/release-record.ts',
      'src/node/state-file.ts',
      'manager/raft',
      'manager/store',
      'agent/data',
    ],
  },
]

export function findSkipRule(job: Job): SkipRule | undefined {
  const matches = (test: string): boolean =>
    'suite' in job ? test === job.suite.name || job.files.some((file) => file.startsWith(test)) : test === job.name
  return skipRules.find(({ tests }) => tests.some(matches))
}
