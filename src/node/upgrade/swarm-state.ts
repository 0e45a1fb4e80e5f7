import type { ChosenState, SwarmState } from '../state-file.js'

/**
 * Converts the swarm's state file as it is read, because a copy of a manager's directory may be put in place after the
 * pass. 0.1.0 noted neither the interfaces of its addresses nor its daemon, so `follow` notes the present ones.
 */
export function upgradeSwarmState(
  stored: ChosenState | SwarmState,
  follow: (state: ChosenState) => SwarmState,
): SwarmState {
  return 'followed' in stored ? stored : follow(stored)
}
