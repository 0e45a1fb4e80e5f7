import { writeFileSync } from 'node:fs'
import { Session } from 'node:inspector/promises'

const profiler = new Session()

/** The calls that record a CPU profile of a process of the swarm. */
export const profilerCalls = {
  startProfile: async (): Promise<void> => {
    profiler.connect()
    await profiler.post('Profiler.enable')
    await profiler.post('Profiler.start')
  },

  endProfile: async ({ file }: { file: string }): Promise<void> => {
    const { profile } = await profiler.post('Profiler.stop')
    profiler.disconnect()
    writeFileSync(file, JSON.stringify(profile))
  },
}
