import { noun } from '../../command.js'
import { back } from './back.js'
import { plan } from './plan.js'
import { stack } from './stack.js'

export const migrate = noun('migrate', 'Migrate stacks from Docker Swarm on the same hosts', [back, plan, stack])
