import { flag } from '#base/flags.js'

/** The flags of commands that can show their changes first. */
export const planFlags = {
  'if-plan': flag.string('Apply only if the plan still has this ID, as printed by --plan'),
  plan: flag.bool('Show what would change, without applying it (dry run)'),
}
