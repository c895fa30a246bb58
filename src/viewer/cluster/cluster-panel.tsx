import { useErrorBoundary } from 'preact/hooks'
import { DistributionCharts } from '../charts/distribution-charts.tsx'
import { MessagesInFlight } from '../panels/messages-in-flight.tsx'
import { useViewer } from '../viewer-context.ts'
import { embeddedViews } from '../views/shared/embedded-views.ts'
import type { ProtocolView, ViewedNode } from '../views/shared/protocol-view.ts'
import { ClusterRing } from './cluster-ring.tsx'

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

/** Renders the view of each protocol in the run, at the current time. */
function ProtocolPanels() {
  const viewer = useViewer()
  const { nodes } = viewer.run.value.recording
  const states = viewer.nodeStates.value
  if (states === null) return null
  return embeddedViews.map((view) => {
    const matching = states.flatMap((node, index) => {
      const { kind } = nodes[index]!
      return view.kinds.includes(kind) ? [{ ...node, kind }] : []
    })
    return matching.length > 0 && <ProtocolPanel key={view.title} view={view} nodes={matching} />
  })
}

function ProtocolPanel({ view, nodes }: { view: ProtocolView; nodes: readonly ViewedNode[] }) {
  // A user's protocol may reuse a built-in kind name with a different state shape.
  const [error] = useErrorBoundary()
  const { title, Panel } = view
  if (error !== undefined) return null
  return (
    <section class="protocol">
      <h3>{title}</h3>
      <Panel nodes={nodes} />
    </section>
  )
}
