/** The CPU's architecture as `uname -m` prints it. */
export const machineName = process.arch === 'x64' ? 'x86_64' : process.arch === 'arm64' ? 'aarch64' : process.arch
