/**
 * The ports of FTP, SSH, mail, SQL Server, Oracle, MySQL, PostgreSQL, VNC and MongoDB. Their clients have sessions of many
 * requests, and their servers log a client that says nothing, or ban it: MySQL does after 100 such connections
 * (https://dev.mysql.com/doc/refman/8.4/en/host-cache.html).
 */
export const sessionPorts: ReadonlySet<number> = new Set([
  21, 22, 25, 110, 143, 465, 587, 993, 995, 1433, 1521, 3306, 5432, 5900, 27017,
])

/** Debuggers listen before the program does, or not at all: those of Node.js, Java, Delve, Xdebug and Ruby. */
export const debuggerPorts: ReadonlySet<number> = new Set([9229, 5858, 5005, 2345, 9003, 12345])
