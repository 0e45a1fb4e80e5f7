import { flag } from '#base/flags.js'

/** The flags of commands that can show their changes first. */
export const planFlags = {
  'if-plan': flag.string('Go on only if this is still the plan with this id'),
  plan: flag.bool('Show what would change and what that does, and change nothing'),
}
