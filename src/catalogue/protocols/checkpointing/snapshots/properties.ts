import { fingerprint } from '../../../../simulator/data/fingerprint.ts'
import { formatValue } from '../../../../simulator/data/format.ts'
import { always } from '../../../../simulator/properties/always.ts'
import { alwaysWithMemory } from '../../../../simulator/properties/always-with-memory.ts'
import { createKindProperty, type Property } from '../../../../simulator/properties/property.ts'
import { chandyLamport } from './chandy-lamport.ts'
import { checkStableProperty, type StableProperty } from './state.ts'

/**
 * Every snapshot is a consistent cut: on each channel, messages sent = messages received + messages
 * in flight. The snapshot is then reachable from the state in which it began, and the state in
 * which it ended is reachable from the snapshot (Chandy & Lamport 1985, Theorem 1).
 */
export const snapshotsAreConsistent = alwaysWithMemory(
  'snapshots are consistent',
  chandyLamport,
  // `checked` holds the number of each initiator's latest checked snapshot.
  () => ({ checked: {} as Record<string, number> }),
  ({ checked: lastChecked }, { snapshot }, { id }) => {
    if (snapshot === null || lastChecked[id] === snapshot.number) return true
    const { records, number } = snapshot
    lastChecked[id] = number
    for (const [from, { sent }] of Object.entries(records))
      for (const [to, { received, channels }] of Object.entries(records)) {
        const [sentCount = 0, receivedCount = 0, inFlight = 0] = [
          sent[to],
          received[from],
          channels[from]?.length,
        ]
        if (sentCount !== receivedCount + inFlight)
          return `in snapshot ${number} ${from} has sent ${sentCount} messages to ${to}, but ${receivedCount} were received and ${inFlight} are in flight`
      }
    return true
  },
)

/**
 * The process states in a snapshot actually occurred at the same moment. This property is expected
 * to fail: the algorithm guarantees only a state that could have occurred.
 */
export const snapshotsHaveBeen = createKindProperty('snapshots have been', chandyLamport, {
  // `seen` holds the fingerprints of all global states that have occurred.
  memory: () => ({ seen: {} as Record<string, true>, checked: {} as Record<string, number> }),
  observer(processes) {
    return ({ seen, checked: lastChecked }, changed, { id }) => {
      seen[fingerprint(processes.map(({ state }) => state.process))] = true
      const { snapshot } = changed
      if (snapshot === null || lastChecked[id] === snapshot.number) return true
      lastChecked[id] = snapshot.number
      const states = processes.map((node) => snapshot.states[node.id])
      return (
        seen[fingerprint(states)] === true ||
        `the processes have never been in the states ${formatValue(states)}`
      )
    }
  },
})

/**
 * Once a stable property (one that stays true, such as deadlock) is detected in a snapshot, it
 * holds in the actual state from then on.
 */
export function detectionsAreTrue(property: StableProperty): Property {
  const { name, holds } = checkStableProperty(property, 'detectionsAreTrue(property)')
  return always(
    `${name} is detected only where there is one`,
    chandyLamport,
    (processStates, nodes) => {
      if (!processStates.some(({ detected }) => detected === name)) return true
      const states = Object.fromEntries(nodes.map(({ id, state }) => [id, state.process]))
      return (
        holds({ states, messages: [] }) ||
        `${name} was detected, but does not hold in ${formatValue(states)}`
      )
    },
  )
}
