export function packClient(root: string, work: string, out: string): Promise<string>
