import { noun } from '../../command.js'
import { back } from './back.js'
import { check } from './check.js'
import { plan } from './plan.js'
import { stack } from './stack.js'

export const migrate = noun('migrate', 'Migrate stacks from Docker Swarm on the same hosts', [back, check, plan, stack])
