import { strict as assert } from 'node:assert'
import { first, startFrom } from './states.js'

/** The CPU time that each of these cgroups has had, in microseconds. */
async function readCpuTimes(groups: readonly string[]): Promise<number[]> {
  const files = groups.map((group) => `/sys/fs/cgroup/${group}/cpu.stat`)
  return (await first.output(`awk '$1 == "usage_usec" { print $2 }' ${files.join(' ')}`)).split('\n').map(Number)
}

describe('a host whose containers take all that they can', function () {
  startFrom(this, 'running')

  it('keeps CPU time, memory and process ids for skepd and the supervisors, also after systemd has reloaded', async () => {
    await first.output('systemctl daemon-reload && systemctl restart skepd')
    const supervisors = await first.output('cut -d/ -f2 /proc/$(pgrep -o conmon)/cgroup')
    const [, containers = ''] = /^(skep-\w+)-supervisors$/.exec(supervisors) ?? assert.fail(supervisors)
    const read = (file: string): Promise<string> => first.output(`cat /sys/fs/cgroup/${file}`)
    assert.equal(await read('skepd.service/memory.low'), String(192 * 2 ** 20))
    assert.equal(await read(`${supervisors}/memory.low`), String(64 * 2 ** 20))
    assert.match(await read(`${containers}/pids.max`), /^\d+$/)

    const spin = 'while :; do :; done'
    await first.skep('run', '-d', 'busybox', 'sh', '-c', `for i in $(seq 20); do ${spin} & done; wait`)
    const groups = [containers, 'skepd.service', supervisors]
    // A process that never waits shows all that its group can get.
    for (const group of groups.slice(1)) {
      const script = `echo $$ > /sys/fs/cgroup/${group}/cgroup.procs; ${spin}`
      await first.output(`setsid -f sh -c '${script}' </dev/null >/dev/null 2>&1`)
    }
    const before = await readCpuTimes(groups)
    await first.output('sleep 10')
    const [ofContainers = 0, ...others] = (await readCpuTimes(groups)).map((time, at) => time - (before[at] ?? 0))
    for (const time of others) assert(time > ofContainers, `${time} µs, beside ${ofContainers} µs of the containers`)
  })
})
