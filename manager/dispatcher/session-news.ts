import { currentRelease } from '#model/release.js'
import type { SessionMessage } from '#wire/services/dispatcher-service.js'
import type { Store } from '../store/store.js'
import { isCleanupOn, managersOf, rootCaOf } from './cluster-info.js'
import type { NodeQuestions } from './node-questions.js'
import type { Session, Sessions } from './sessions.js'

/** The objects about which a session message may have news. */
type News = { node: boolean; managers: boolean; cluster: boolean; isFirst: boolean }

/** The changes that each node's session stream has yet to send. */
export class SessionNews {
  private readonly byNode = new Map<string, News>()

  constructor(private readonly deps: { store: Store; sessions: Sessions; questions: NodeQuestions }) {}

  /** The news of a new stream, which replaces the node's earlier one. Its first message has all fields. */
  begin(nodeId: string): News {
    const news = { node: true, managers: true, cluster: true, isFirst: true }
    this.byNode.set(nodeId, news)
    return news
  }

  isCurrent(nodeId: string, news: News): boolean {
    return this.byNode.get(nodeId) === news
  }

  queue(nodeId: string, fields: Partial<News>): void {
    const news = this.byNode.get(nodeId)
    if (!news) return
    Object.assign(news, fields)
    this.deps.sessions.streamOf(nodeId, 'session')?.notify()
  }

  queueForAll(fields: Partial<News>): void {
    for (const nodeId of this.deps.sessions.nodeIds()) this.queue(nodeId, fields)
  }

  /** The fields that have changed, with their current values. */
  takeMessage(session: Session, news: News): SessionMessage | undefined {
    const view = this.deps.store.view()
    const { node: sendsNode, managers: sendsManagers, cluster: sendsCluster, isFirst } = news
    if (!sendsNode && !sendsManagers && !sendsCluster && !this.deps.questions.hasUnsent(session.nodeId))
      return undefined
    Object.assign(news, { node: false, managers: false, cluster: false, isFirst: false })
    const node = view.get('node', session.nodeId)
    return {
      sessionId: session.id,
      ...(sendsNode && node && { node }),
      managers: sendsManagers ? managersOf(view) : [],
      ...(sendsCluster && { rootCaPem: rootCaOf(view), cleanup: isCleanupOn(view), release: currentRelease }),
      ...(isFirst && { descriptionVersion: session.descriptionVersion }),
      questions: this.deps.questions.take(session.nodeId),
    }
  }

  forget(nodeId: string): void {
    this.byNode.delete(nodeId)
  }

  clear(): void {
    this.byNode.clear()
  }
}
