import type { Instance } from '../../../catalogue/systems/redlock/instance.ts'
import { increment } from '../../../simulator/data/collections.ts'
import { formatTime, type Micros, ms } from '../../../simulator/kernel/time.ts'
import { Grid } from './shared/grid.tsx'
import type { ProtocolView, ViewedNode } from './shared/protocol-view.ts'
import { type GridCell, StateRow } from './shared/state-grid.tsx'

/**
 * Redlock: each instance's value for a key, and the client that holds a majority. The style `open`
 * marks a cell as pending.
 */
export default {
  title: 'Keys of Redlock',
  kinds: ['redlock-instance'],
  getStatus(state) {
    const holders = Object.values(state.keys).map(({ value }) => value)
    return {
      role: holders.length === 0 ? 'no key' : `keeps ${holders.join(' ')}`,
    }
  },
  Panel({ nodes }) {
    const names = [...new Set(nodes.flatMap(({ state }) => Object.keys(state.keys)))].sort()
    if (names.length === 0) return <p class="empty">No key is set.</p>
    return names.map((name) => {
      const holder = findHolder(name, nodes)
      return (
        <Grid key={name} titles={[name, 'is set to', 'expires in']}>
          {nodes.map((node) => {
            const [value, remaining] = readKey(name, node)
            const cells: GridCell[] =
              remaining > 0
                ? [
                    [value, value === holder ? 'good' : 'open'],
                    value && formatTime(ms(Math.ceil(remaining / ms(1)))),
                  ]
                : [value, value && 'over']
            return <StateRow key={node.id} {...node} cells={cells} />
          })}
          <tr>
            <th scope="row">majority</th>
            <td colSpan={2}>{holder ?? 'nobody has a majority'}</td>
          </tr>
        </Grid>
      )
    })
  },
} satisfies ProtocolView<Instance>

/** The value held by a majority of instances, if any. */
function findHolder(name: string, nodes: readonly ViewedNode<Instance>[]): string | null {
  const counts = new Map<string, number>()
  for (const node of nodes) {
    const [value, remaining] = readKey(name, node)
    if (node.up && remaining > 0) increment(counts, value)
  }
  return [...counts].find(([, count]) => 2 * count > nodes.length)?.[0] ?? null
}

/** A key's value at an instance and its remaining lifetime in µs. */
function readKey(
  name: string,
  { state, now, steadyNow }: ViewedNode<Instance>,
): [value: string, remaining: Micros] {
  const key = state.keys[name]
  if (key === undefined) return ['', 0]
  const byMonotonicClock = key.until - steadyNow
  const byWallClock = key.until - now
  // The expiry is on the monotonic clock or, with a planted bug, the wall clock. The clocks are
  // minutes apart and keys live for seconds, so the nearer one is the right one.
  return [
    key.value,
    Math.abs(byMonotonicClock) < Math.abs(byWallClock) ? byMonotonicClock : byWallClock,
  ]
}
