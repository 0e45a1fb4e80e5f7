export const redirectsMax = 5
export const redirectStatuses: readonly number[] = [301, 302, 303, 307, 308]
