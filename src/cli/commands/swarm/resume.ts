import { verb } from '../../command.js'

export const resume = verb({
  name: 'resume',
  summary: 'Resume schedules, following and the cleanup after restoring the swarm from a backup',
  flags: {},
  async run({ context: { api, stdout } }) {
    await api.swarm.resume()
    stdout.write('Schedules resumed.\n')
  },
})
