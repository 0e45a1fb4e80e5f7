import { testPowerCuts } from './power-cuts.js'

describe('a move of PostgreSQL from Docker under a writer, when all hosts lose power', function () {
  testPowerCuts(this, [
    { step: 'Starting', hosts: [1, 2, 3], first: 'docker' },
    { step: 'Waiting', hosts: [1, 2, 3], first: 'skep' },
  ])
})
