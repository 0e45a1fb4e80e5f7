/** Runs a command, and prints when it began and ended: seconds since the boot, in steps of 10 ms (proc_uptime(5)). */
const timingShell = [
  '/bin/sh',
  '-c',
  'read from _ </proc/uptime; /bin/sh -c "$0"; code=$?; read to _ </proc/uptime; echo bench-command $from $to; exit $code',
]

/** The same Dockerfile, whose RUN commands print their own times. Lists, and stages with their own SHELL, do not. */
export function withCommandTimes(dockerfile: string): string {
  return dockerfile.replace(/^FROM\s.*$/gim, (line) => `${line}\nSHELL ${JSON.stringify(timingShell)}`)
}

/**
 * The time during which at least one command ran, by the output of a build. No builder can save it. Commands of stages
 * that run at the same time count once.
 */
export function commandsMs(output: string): number {
  const spans = [...output.matchAll(/bench-command ([\d.]+) ([\d.]+)/g)]
    .map(([, from, to]) => ({ from: Number(from), to: Number(to) }))
    .sort((a, b) => a.from - b.from)
  let seconds = 0
  let reached = 0
  for (const { from, to } of spans) {
    seconds += Math.max(0, to - Math.max(from, reached))
    reached = Math.max(reached, to)
  }
  return seconds * 1000
}
