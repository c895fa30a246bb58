import { DistributionCharts } from '../charts/distribution-charts.tsx'
import { MessagesInFlight } from '../panels/messages-in-flight.tsx'
import { ClusterRing } from './cluster-ring.tsx'
import { ProtocolPanels } from './protocol-panels.tsx'

/** The cluster at the current time: the node ring, protocol views and messages in flight. */
export function ClusterPanel() {
  return (
    <>
      <ClusterRing />
      <ProtocolPanels />
      <h3>In flight</h3>
      <MessagesInFlight />
      <DistributionCharts />
    </>
  )
}
