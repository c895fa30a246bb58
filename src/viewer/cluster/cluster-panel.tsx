import { MessagesInFlight } from '../panels/messages-in-flight.tsx'
import { MessageCharts } from '../views/shared/message-charts.tsx'
import { MetricCharts } from '../views/shared/metric-charts.tsx'
import { ClusterRing } from './cluster-ring.tsx'
import { ProtocolPanels } from './protocol-panels.tsx'

/** The cluster at the current time: the node ring, protocol views and message charts. */
export function ClusterPanel() {
  return (
    <>
      <ClusterRing />
      <ProtocolPanels />
      <h3>In flight</h3>
      <MessagesInFlight />
      <h3>Messages over time</h3>
      <MessageCharts />
      <MetricCharts />
    </>
  )
}
