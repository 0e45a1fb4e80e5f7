import { noun } from '../../command.js'
import { back } from './back.js'
import { check } from './check.js'
import { compose } from './compose.js'
import { plan } from './plan.js'
import { stack } from './stack.js'

export const migrate = noun('migrate', 'Migrate stacks and Compose projects from Docker', [
  back,
  check,
  compose,
  plan,
  stack,
])
