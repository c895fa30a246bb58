import type { NodeId } from '../../../../simulator/node/context.ts'
import type { NodeSpec } from '../../../../simulator/node/definition.ts'
import { type Property, toViolationMessage } from '../../../../simulator/properties/property.ts'
import type { LocalState, StepViolation } from '../nodes/local-state.ts'
import { ModelNodeView } from './model-node-view.ts'

/** Checks one step of a node against the properties that compare its states before and after. */
export function checkStepProperties(
  properties: readonly Property[],
  id: NodeId,
  spec: NodeSpec,
  before: LocalState,
  after: LocalState,
): StepViolation[] {
  return properties.flatMap(({ name, kinds, rule }) => {
    if (rule?.type !== 'step' || !kinds.includes(spec.kind)) return []
    const view = new ModelNodeView(after.node, id, spec)
    view.update(after.up, after.state, after.now)
    // `rule.view` selects what the property reads; `rule.holds` compares before and after.
    const message = toViolationMessage(
      rule.holds(rule.view(before.state), rule.view(after.state), view),
    )
    return message === null ? [] : [{ property: name, message }]
  })
}
