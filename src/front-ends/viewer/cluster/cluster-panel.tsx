import type { JSX } from 'preact'
import { DistributionCharts } from '../charts/distribution-charts.tsx'
import { MessagesInFlight } from '../panels/messages-in-flight.tsx'
import { useViewer } from '../viewer-context.ts'
import { ClusterRing } from './cluster-ring.tsx'
import { ProtocolPanels } from './protocol-panels.tsx'

/** The cluster at the current time: the node ring, protocol views and messages in flight. */
export function ClusterPanel(): JSX.Element {
  const viewer = useViewer()
  const { nodes } = viewer.run.value.recording
  const states = viewer.nodeStates.value ?? []
  return (
    <>
      <ClusterRing />
      <ProtocolPanels nodes={states.map((state, index) => ({ ...nodes[index]!, ...state }))} />
      <h3>In flight</h3>
      <MessagesInFlight />
      <DistributionCharts />
    </>
  )
}
