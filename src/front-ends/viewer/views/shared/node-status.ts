import type { RecordedNode } from '../../../../failures/recording/recording.ts'
import {
  getStatusFromFields,
  inferStatus,
  type NodeStatus,
} from '../../../../simulator/trace/node-status.ts'
import { embeddedViews } from './embedded-views.ts'
import { isViewOf } from './protocol-view.ts'

/**
 * A node's role and epoch: from the state fields that its definition names for the diagram
 * (`lane`), else its protocol view, else conventional field names.
 */
export function getNodeStatus(
  node: Omit<RecordedNode, 'client'>,
  state: unknown,
): NodeStatus | null {
  const { id, lane } = node
  if (lane) return getStatusFromFields(lane, state)
  const view = embeddedViews.find((each) => isViewOf(each, node))
  if (!view) return inferStatus(state, id)
  try {
    const status = view.getStatus(state, id)
    return status && { epoch: '', isEmphasized: false, ...status }
  } catch {
    // A variant may put values of its own into the fields of its base.
    return inferStatus(state, id)
  }
}
