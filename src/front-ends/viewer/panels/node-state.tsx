import type { JSX } from 'preact'
import type { RecordedState } from '../../../failures/recording/annotations.ts'
import { StateTree } from './state-tree.tsx'

interface NodeStateProps {
  readonly id: string
  /** `undefined` if it was not recorded. */
  readonly current: RecordedState | undefined
  readonly before: RecordedState | undefined
  /** Set if the node takes part in the selected step or event. */
  readonly badge: string | undefined
  readonly watch?: ((path: readonly string[]) => void) | undefined
}

/** One node's fields, with their differences from an earlier state marked. */
export function NodeState({ id, current, before, badge, watch }: NodeStateProps): JSX.Element {
  return (
    <details class={`node ${badge ? 'here' : ''}`} open>
      <summary>
        <b>{id}</b>
        {current?.up === false && <span class="badge bad">down</span>}
        {current?.paused && <span class="badge">paused</span>}
        {badge && <span class="badge accent">{badge}</span>}
      </summary>
      {current === undefined ? (
        <p class="empty">Not recorded at this event. Select a numbered step.</p>
      ) : (
        <StateTree value={current.state} before={(before ?? current).state} watch={watch} />
      )}
    </details>
  )
}
