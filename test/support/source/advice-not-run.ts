/** The advice that no test can run, as `FILE: COMMAND`, with the reason. The command is written as for `followAdvice`. */
export const adviceNotRun: Readonly<Record<string, string>> = {}

/** The commands that only read, and that advice-on-a-host.test.ts leaves to other tests, with the reason. */
export const readingNotRun: Readonly<Record<string, string>> = {
  'backup ls': 'It needs a repository of restic (test/e2e/manual/guide-backups.test.ts).',
  dashboard: 'It serves until it is stopped (test/e2e/dashboard).',
  'image scan': 'It needs a scanner (test/e2e/images/image-scanners.test.ts).',
  'migrate plan': "It needs Docker's engine (test/e2e/migration).",
  'swarm unlock-key': 'It needs a swarm with autolock.',
  'volume backups': 'It needs a repository of restic (test/e2e/backups).',
}
