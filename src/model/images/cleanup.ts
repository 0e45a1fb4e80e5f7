/** The swarm's switch for the removal of images that services no longer need, and for the rotation of tasks' logs. */
export const cleanupSetting = '--cleanup'
export const cleanupSince = '0.3.0'
