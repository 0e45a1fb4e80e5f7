export function downloadNode(cache: string, version: string, arch: string): string
export const packageNodeVersion: string
