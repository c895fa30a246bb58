import type { Micros, NodeKind, NodeView, Property } from 'lightcone'
import { neverForLong } from '../never-for-long.ts'

/**
 * A failure detector's properties: completeness (a dead node is suspected) and accuracy (a live one
 * is not).
 */
export function suspicions(
  heart: NodeKind<{ beats: number }>,
  watcher: NodeKind<{ suspects: boolean }>,
  within: Micros,
): Property[] {
  const suspects = ({ watcher }: Readonly<Record<string, NodeView>>) =>
    (watcher!.state as { suspects: boolean }).suspects
  // A node that has just started may not have been heard from yet.
  const hasHadTimeToBeHeard = ({ up, state }: NodeView) =>
    up && (state as { beats: number }).beats > 2
  return [
    neverForLong('who is dead is suspected', [heart, watcher], within, (nodes) =>
      nodes.heart?.up === false && nodes.watcher !== undefined && !suspects(nodes)
        ? 'the heart is dead, and nobody suspects it'
        : null,
    ),
    neverForLong('who is alive is not suspected', [heart, watcher], 0, (nodes) =>
      nodes.heart !== undefined &&
      hasHadTimeToBeHeard(nodes.heart) &&
      nodes.watcher !== undefined &&
      suspects(nodes)
        ? 'the heart beats, and is suspected'
        : null,
    ),
  ]
}
