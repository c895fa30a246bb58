import { useSignal } from '@preact/signals'
import type { RecordedNode } from '../../explore/recording/recording.ts'
import type { PartitionShape } from '../../simulator/network/partition.ts'

/** Partitions the selected nodes from all others, by calling `cut` with the two groups. */
export function PartitionForm({
  nodes,
  cut,
}: {
  nodes: readonly RecordedNode[]
  cut: (shape: PartitionShape) => void
}) {
  const side = useSignal<ReadonlySet<string>>(new Set())
  const ids = nodes.map(({ id }) => id)
  const others = ids.filter((id) => !side.value.has(id))
  const toggle = (id: string) => {
    const next = new Set(side.value)
    if (!next.delete(id)) next.add(id)
    side.value = next
  }
  const isValid = side.value.size > 0 && others.length > 0
  return (
    <div class="partition-form">
      {ids.map((id) => (
        <label key={id}>
          <input type="checkbox" checked={side.value.has(id)} onChange={() => toggle(id)} /> {id}
        </label>
      ))}
      <button
        type="button"
        disabled={!isValid}
        onClick={() => cut({ shape: 'groups', groups: [[...side.value], others] })}
      >
        {isValid
          ? `Cut {${[...side.value].join(' ')} | ${others.join(' ')}}`
          : 'Partition the selected nodes from the rest'}
      </button>
    </div>
  )
}
