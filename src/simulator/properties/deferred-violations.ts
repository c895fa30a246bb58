import type { NodeView } from './property.ts'

/**
 * Violations in steps whose write is pending. Another node may end one before the write is durable,
 * so it is kept until then. It is dropped if its node crashes first, since the step is then lost.
 */
export class DeferredViolations {
  private readonly messages = new Map<NodeView | null, string>()

  add(node: NodeView, message: string | null): void {
    if (message !== null)
      this.messages.set(node, `${message || 'violated'}, when ${node.id} began its latest write`)
  }

  /** Removes a node's violation, and returns it if the node is up. */
  take(node: NodeView | null): string | null {
    if (this.messages.size === 0) return null
    const message = node?.up ? this.messages.get(node) : null
    this.messages.delete(node)
    return message ?? null
  }
}
