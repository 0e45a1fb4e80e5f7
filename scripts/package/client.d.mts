import type { Component } from '../licences/components.mjs'

export function packClient(root: string, work: string, out: string): Promise<{ path: string; components: Component[] }>
