import { preferenceList } from '../../../../protocols/consistent-hashing/preference-list.ts'
import type { StoreMessage } from '../../../../protocols/consistent-hashing/store-messages.ts'
import type { StoreNode } from '../../../../protocols/consistent-hashing/store-state.ts'
import { listInvolvedNodes } from '../../../../protocols/consistent-hashing/view.ts'
import { shortJson } from '../../../../simulator/trace/short-json.ts'
import type { PanelProps } from '../../views/shared/protocol-view.ts'
import { type GridCell, StateGrid } from '../../views/shared/state-grid.tsx'
import { findLatestView, getStoreHue, listKeys } from '../../views/shared/store-ring.ts'
import type { ProtocolDrawing } from './protocol-drawing.ts'
import { placeOnRing, Ring } from './ring-picture.tsx'

export const hashRingDrawing: ProtocolDrawing<StoreNode, StoreMessage> = {
  kinds: ['store-node'],
  legend: 'A key is stored at the next points, clockwise. Arrow: the walk of one key.',
  describeNode({ id, state: { view, admitted, transferred } }, peers) {
    const isInside = view !== null && admitted && listInvolvedNodes(view).includes(id)
    const role = !isInside
      ? 'outside'
      : view.complete || transferred
        ? `view ${view.number}`
        : 'pulling'
    return { hue: getStoreHue(peers, id), status: { role, epoch: '', isEmphasized: isInside } }
  },
  // Colours stand for nodes here, so messages have none.
  describeMessage: (message) => ({
    hue: 0,
    ...('key' in message && { label: `${message.type} ${message.key}` }),
  }),
  Ring,
  placeOnRing,
  Panel: Replicas,
}

/** Each key's value at each node, with the key's replicas marked. */
function Replicas({ nodes }: PanelProps<StoreNode>) {
  const view = findLatestView(nodes)
  const rows = listKeys(nodes).map((key) => {
    const replicas = view ? preferenceList(nodes[0]!.state.settings, view.members, key) : []
    const cells = nodes.map(({ id, state }): GridCell => {
      const cell = state.cells[key]
      const text = cell ? shortJson(cell.value, 12) : ''
      return replicas.includes(id) ? [text || '–', cell ? 'good' : 'open'] : text
    })
    return { id: key, cells }
  })
  return (
    <figure class="hash-ring">
      <svg class="play-ring" viewBox="-170 -120 340 240" role="img" aria-label="The hash ring">
        <Ring nodes={nodes} radius={90} getHue={(id) => getStoreHue(nodes, id)} hasNote />
      </svg>
      <StateGrid headings={['Key', ...nodes.map(({ id }) => id)]} rows={rows} />
      <figcaption>
        {rows.length > 0
          ? "Each node's value for the key. Shaded: its replicas. A dash: the value has not arrived."
          : 'No key has been written.'}
      </figcaption>
    </figure>
  )
}
