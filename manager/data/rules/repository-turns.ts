/**
 * Says who may write to each repository, because restic cannot create or prune one while another host uses it. The loop
 * for single volumes and the loop for stacks share one of these, since a volume's labels may name the swarm's repository.
 */
export class RepositoryTurns {
  /** The node that backs single volumes up, by repository. */
  private readonly nodeIds = new Map<string, string>()
  private listUsedByStacks: () => readonly string[] = () => []

  /** `list` returns the repositories of the jobs that run for stacks or the swarm. No node gets a turn at those. */
  watchStacks(list: () => readonly string[]): void {
    this.listUsedByStacks = list
  }

  isTakenByNode(repository: string): boolean {
    return this.nodeIds.has(repository)
  }

  /** Returns whether the node has the turn now. It keeps it until `keepOnly`. */
  take(repository: string, nodeId: string): boolean {
    if ((this.nodeIds.get(repository) ?? nodeId) !== nodeId || this.listUsedByStacks().includes(repository))
      return false
    this.nodeIds.set(repository, nodeId)
    return true
  }

  /** Ends the node's turns, except at the repositories to which it is writing. */
  keepOnly(nodeId: string, repositories: readonly string[]): void {
    for (const [repository, holderId] of this.nodeIds) if (holderId === nodeId) this.nodeIds.delete(repository)
    for (const repository of repositories) this.nodeIds.set(repository, nodeId)
  }
}
