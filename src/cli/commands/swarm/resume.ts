import { verb } from '../../command.js'

export const resume = verb({
  name: 'resume',
  summary: 'Let a swarm that was restored from a backup run its schedules',
  flags: {},
  async run({ context: { api, stdout } }) {
    await api.swarm.resume()
    stdout.write('The swarm runs its schedules.\n')
  },
})
