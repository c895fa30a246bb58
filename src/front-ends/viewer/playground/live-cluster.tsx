import { signal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { hashText } from '../../../simulator/kernel/text-hash.ts'
import { getEpoch } from '../../../simulator/trace/epochs.ts'
import { formatMessageLabel } from '../../../simulator/trace/message-text.ts'
import { ClusterDrawing } from '../cluster/cluster-drawing.tsx'
import { getEpochHue, hueCount } from '../model/hues.ts'
import { getNodeStatus } from '../views/shared/node-status.ts'
import type { ViewedNode } from '../views/shared/protocol-view.ts'
import type { LiveStage } from './live-stage.ts'
import { describeMessage } from './protocols/drawings.ts'
import type { MessageAppearance, NodeAppearance } from './protocols/protocol-drawing.ts'
import { layOutStage } from './stage-layout.ts'
import { DirectionMark, NetworkMarks, NodeMarks, OutcomeMark } from './stage-marks.tsx'

const phoneQuery = matchMedia('(max-width: 560px)')
const isPhone = signal(phoneQuery.matches)
phoneQuery.addEventListener('change', ({ matches }) => {
  isPhone.value = matches
})

/** In SVG units. */
const sizes = { wide: [540, 390], phone: [410, 420], phoneRing: [410, 330] } as const

/** The height of a picture with one row of nodes, and what each further row adds. */
const [firstRowHeight, rowHeight, phoneRowHeight] = [140, 150, 105]

/** Replaces parts of the picture that the protocol and the screen would determine. */
export interface StageStyle {
  /** The nodes' ids, row by row. */
  readonly rows?: readonly (readonly string[])[] | undefined
  /** Nodes that are left out, with their messages. */
  readonly hidden?: readonly string[] | undefined
  /** Whether it has only a phone's width, on any screen. */
  readonly isNarrow?: boolean
  /** Timers of this many µs or more are not drawn. */
  readonly timerLimit?: number
  readonly describeNode?: (node: ViewedNode) => NodeAppearance
  readonly describeMessage?: (message: unknown) => MessageAppearance
}

/** The running cluster. It is drawn again in every frame. */
export function LiveCluster({
  playground,
  style = {},
  children,
}: {
  playground: LiveStage
  style?: StageStyle
  /** Shown below the nodes. */
  children?: ComponentChildren
}): JSX.Element {
  const now = playground.now.value
  const { run } = playground.session
  const { hidden = [], timerLimit = Infinity } = style
  const ids = run.simulation.nodes.filter((id) => !hidden.includes(id))
  const drawing = playground.drawing.value
  const size = getSize(style, drawing?.Ring !== undefined)
  const { described, layout, background } = useMemo(
    () => describeStage(playground, size, style),
    [playground.nodes.value, ...size],
  )
  const target = playground.menu.value?.target
  const position = playground.story?.value
  const highlighted =
    target?.type === 'node' ? [target.id] : (position?.story.steps[position.step]?.nodes ?? [])
  const nodes = described.map((node, index) => {
    // The timers of a ring's nodes only resend, and their arcs would look like ranges.
    const timer = drawing?.Ring
      ? undefined
      : run.listTimers(node.id).find(({ after }) => after < timerLimit)
    const decoration = (
      <NodeMarks
        appearance={node.up ? node.appearance : {}}
        radius={layout.positions[index]!.radius}
        timeLeft={timer && timer.left / Math.max(1, timer.after)}
        isHighlighted={highlighted.includes(node.id)}
      />
    )
    return { ...node, isDown: !node.up, isPaused: node.paused, decoration }
  })
  const hasEpochs = nodes.some(({ status }) => status?.epoch)
  const getPosition = (id: string) => layout.positions[ids.indexOf(id)]!
  const flights = run
    .listFlights()
    .filter(({ sent }) => ids.includes(sent.from) && ids.includes(sent.to))
  const messages = flights.map(({ sent: { from, to, nth, at, message }, copy, due, status }) => {
    const typeHue = ((hashText(message.type) >>> 0) % hueCount) + 1
    const {
      label = formatMessageLabel(message),
      hue = hasEpochs ? getEpochHue(getEpoch(message)) : typeHue,
      isGranted,
    } = style.describeMessage?.(message) ?? describeMessage(drawing, message)
    return {
      key: `${from} ${to} ${nth} ${copy}`,
      from: ids.indexOf(from),
      to: ids.indexOf(to),
      progress: (now - at) / (due - at),
      label,
      hue,
      isLost: status === 'lost',
      decoration: (
        <>
          <DirectionMark from={getPosition(from)} to={getPosition(to)} hue={hue} />
          {isGranted !== undefined && <OutcomeMark isGranted={isGranted} hue={hue} />}
        </>
      ),
    }
  })
  return (
    <figure class="cluster-ring play-stage">
      <ClusterDrawing
        label="The running cluster"
        size={size}
        nodes={nodes}
        positions={layout.positions}
        messages={messages}
        onNode={(node, event) => playground.openMenu({ type: 'node', id: ids[node]! }, event)}
        onMessage={(index, event) =>
          playground.openMenu({ type: 'message', flight: flights[index]! }, event)
        }
      >
        {background}
      </ClusterDrawing>
      {children}
      {!style.describeNode && (
        <figcaption>
          {drawing?.legend}
          {!drawing?.Ring && ' Grey arc: the next timer.'}
          {layout.sides.length > 0 && ' No message passes between boxes.'}
        </figcaption>
      )}
    </figure>
  )
}

function getSize(
  { rows, isNarrow, hidden }: StageStyle,
  hasRing: boolean,
): readonly [number, number] {
  const [width, height] = isPhone.value || isNarrow ? sizes.phone : sizes.wide
  const spacing = isPhone.value ? phoneRowHeight : rowHeight
  if (rows) return [width, firstRowHeight + (rows.length - 1) * spacing]
  return isPhone.value && hasRing && hidden ? sizes.phoneRing : [width, height]
}

/** The part of the picture that only an event can change. */
function describeStage(playground: LiveStage, size: readonly [number, number], style: StageStyle) {
  const drawing = playground.drawing.value
  const peers = playground.nodes.value.filter(({ kind }) => drawing?.kinds.includes(kind))
  const Ring = drawing?.Ring
  const isDrawn = (id: string) => !style.hidden?.includes(id)
  const described = playground.nodes.value
    .filter(({ id }) => isDrawn(id))
    .map((node) => {
      const isPeer = peers.includes(node)
      const appearance =
        style.describeNode?.(node) ?? (isPeer ? drawing!.describeNode(node, peers) : {})
      const status = getNodeStatus(node, node.state)
      return {
        ...node,
        appearance,
        hue: appearance.hue,
        status: { role: '', epoch: '', isEmphasized: false, ...status, ...appearance.status },
        client: Ring ? !isPeer : node.client,
      }
    })
  const layout = layOutStage(
    described,
    playground.session.run.listCutLinks().filter((link) => link.every(isDrawn)),
    size,
    drawing?.placeOnRing?.(playground.nodes.value) ?? null,
    style.rows,
  )
  const { ring } = layout
  const background = (
    <>
      {Ring && ring && (
        <g transform={`translate(${ring.x} ${ring.y})`}>
          <Ring
            nodes={playground.nodes.value}
            radius={ring.radius}
            hasNote={ring.hasNote}
            getHue={(id) => described.find((node) => node.id === id)?.hue ?? 0}
          />
        </g>
      )}
      <NetworkMarks nodes={described} layout={layout} height={size[1]} />
    </>
  )
  return { described, layout, background }
}
