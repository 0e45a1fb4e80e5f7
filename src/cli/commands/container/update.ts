import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { parseBytes } from '#base/values.js'
import { verb } from '../../command.js'
import { forEachArgument } from '../../each.js'
import { parseCpus } from '../../options/formats.js'
import { restartPolicy } from './create-flags.js'

export const update = verb({
  name: 'update',
  topLevel: 'update',
  summary: 'Change the limits or the restart policy of containers',
  usage: 'CONTAINER [CONTAINER...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {
    'blkio-weight': flag.int('Weight against other containers when disks are busy, from 10 to 1000 (default 0, none)', {
      valueName: 'uint16',
    }),
    'cpu-period': flag.int('Length of the period that --cpu-quota refers to, in microseconds'),
    'cpu-quota': flag.int('Microseconds of CPU time allowed in each --cpu-period'),
    'cpu-rt-period': flag.int('Length of the period that --cpu-rt-runtime refers to, in microseconds'),
    'cpu-rt-runtime': flag.int('Microseconds of real-time scheduling allowed in each --cpu-rt-period'),
    'cpu-shares': flag.int('Weight against other containers when the CPUs are busy', { short: 'c' }),
    cpus: flag.string('Most CPUs that the container may use, such as 0.5', { valueName: 'decimal' }),
    'cpuset-cpus': flag.string('Run only on these CPUs, such as 0-2 or 1,3'),
    'cpuset-mems': flag.string('Use only the memory of these NUMA nodes, such as 0-2 or 1,3'),
    memory: flag.bytes('Most memory that a container may use, such as 512M', { short: 'm' }),
    'memory-reservation': flag.bytes('Memory that the container may keep when the host runs short'),
    'memory-swap': flag.string('Most memory and swap together; -1 allows any amount of swap', {
      valueName: 'bytes',
    }),
    'pids-limit': flag.int('Most processes and threads that the container may have (-1 for no limit)'),
    restart: flag.string('When to start it again ("no", "on-failure[:TRIES]", "unless-stopped", "always")'),
  },
  async run({ context, args, flags, given }) {
    if (given.size === 0) throw invalid('you must provide one or more flags when using this command')
    const swap = flags['memory-swap']
    const swapBytes = swap === undefined ? undefined : swap === '-1' ? -1 : parseBytes(swap)
    if (swap !== undefined && swapBytes === undefined)
      throw invalid(`invalid argument "${swap}" for "--memory-swap" flag: invalid size: '${swap}'`)
    const changes = {
      ...(flags['blkio-weight'] !== undefined && { BlkioWeight: flags['blkio-weight'] }),
      ...(flags['cpu-period'] !== undefined && { CpuPeriod: flags['cpu-period'] }),
      ...(flags['cpu-quota'] !== undefined && { CpuQuota: flags['cpu-quota'] }),
      ...(flags['cpu-rt-period'] !== undefined && { CpuRealtimePeriod: flags['cpu-rt-period'] }),
      ...(flags['cpu-rt-runtime'] !== undefined && { CpuRealtimeRuntime: flags['cpu-rt-runtime'] }),
      ...(flags['cpu-shares'] !== undefined && { CpuShares: flags['cpu-shares'] }),
      ...(flags.cpus !== undefined && { NanoCpus: parseCpus(flags.cpus) }),
      ...(flags['cpuset-cpus'] !== undefined && { CpusetCpus: flags['cpuset-cpus'] }),
      ...(flags['cpuset-mems'] !== undefined && { CpusetMems: flags['cpuset-mems'] }),
      ...(flags.memory !== undefined && { Memory: flags.memory }),
      ...(flags['memory-reservation'] !== undefined && { MemoryReservation: flags['memory-reservation'] }),
      ...(swapBytes !== undefined && { MemorySwap: swapBytes }),
      ...(flags['pids-limit'] !== undefined && { PidsLimit: flags['pids-limit'] }),
      ...(flags.restart !== undefined && { RestartPolicy: restartPolicy(flags.restart) }),
    }
    return forEachArgument(context, args, async (ref) => {
      const { Warnings: warnings } = await context.api.containers.update(ref, changes)
      for (const warning of warnings ?? []) context.stderr.write(`${warning}\n`)
      return ref
    })
  },
})
