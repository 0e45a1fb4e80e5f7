import { cpuPercent, usedMemoryBytes } from '#model/containers/container-stats.js'
import { defineCall, defineStream } from '../operation.js'

export interface ContainerSample {
  /** Seconds since 1970. */
  time: number
  /** 1 is a whole CPU. */
  cpus: number
  memoryBytes: number
}

export const containerOperations = {
  /** The facts that the list of containers lacks. */
  'container.inspect': defineCall('read', async ({ api }, { id }: { id: string }) => {
    const { State, RestartCount, HostConfig } = await api.containers.inspect(id, { task: true })
    const { StartedAt, FinishedAt, ExitCode, Error, OOMKilled, Health } = State ?? {}
    return {
      StartedAt,
      FinishedAt,
      ExitCode,
      Error,
      OOMKilled,
      RestartCount,
      RestartPolicy: HostConfig?.RestartPolicy?.Name,
      Health: Health?.Status,
      LastCheck: Health?.Log?.at(-1)?.Output,
      FailedCheck: Health?.Status === 'unhealthy' ? (Health.Log?.at(-1)?.Output ?? '') : undefined,
    }
  }),
  'task.addresses': defineCall('read', async ({ api }, { id }: { id: string }) =>
    ((await api.tasks.inspect(id)).NetworksAttachments ?? []).flatMap(({ Network, Addresses }) =>
      (Addresses ?? []).map((address) => `${address.replace(/\/\d+$/, '')} (${Network?.Spec?.Name ?? ''})`),
    ),
  ),
  'container.usage': defineStream(
    'read',
    async function* ({ api, signal }, { id }: { id: string }): AsyncGenerator<ContainerSample> {
      for await (const sample of await api.containers.stats(id, {}, signal))
        yield {
          time: Date.parse(sample.read ?? '') / 1000,
          cpus: cpuPercent(sample) / 100,
          memoryBytes: usedMemoryBytes(sample),
        }
    },
  ),
}
