/* The sizes that the daemon enforces, and that a client can hold a file to before it sends anything. */

/** The JSON of one request, such as a whole deployment. */
export const requestBytesMax = 4 * 1024 * 1024
/** The largest transaction, and so the largest object: one entry of the Raft log must not hold up the next. */
export const transactionBytesMax = 1.5 * 1024 * 1024
/** MAX_ARG_STRLEN of Linux, with the name and the final zero byte. No program starts with a longer variable. */
export const variableBytesMax = 128 * 1024
/** The smallest memory limit or reservation of a task, as in Docker. */
export const memoryBytesMin = 4 * 1024 * 1024
