/**
 * Where all distributions mount the cgroups: the one hierarchy of version 2, or the hierarchies of version 1.
 */
export const cgroupRoot = '/sys/fs/cgroup'
