import type { ComponentChildren, JSX, RefObject } from 'preact'
import { useEffect, useMemo, useRef, useState } from 'preact/hooks'
import { ProtocolPanels } from '../../../viewer/cluster/protocol-panels.tsx'
import { Button } from '../../../viewer/controls/button.tsx'
import { ActionMenu, OfferButtons } from '../../../viewer/playground/action-menu.tsx'
import { LiveCluster, type StageStyle } from '../../../viewer/playground/live-cluster.tsx'
import { listViews } from '../../../viewer/playground/side-panel.tsx'
import type { PlayableFigure } from '../../chapters/playable-figure.ts'
import {
  GrowingDiagram,
  Narration,
  PropertyList,
  StateTable,
  StepButtons,
  type TextRenderer,
} from './figure-parts.tsx'
import { FigurePlayer } from './figure-player.ts'
import { HistoryBars } from './history-bars.tsx'

const introduction =
  'Press **Start**. At any time, click a node or a message to look inside it, or to make it fail.'
/** After a stall, the clock does not catch up by more than this many ms. */
const frameMsMax = 100

export function LiveFigure({
  figure,
  renderText,
}: {
  figure: PlayableFigure
  renderText: TextRenderer
}): JSX.Element {
  const player = useMemo(() => new FigurePlayer(figure), [figure])
  const texts = useMemo(
    () => [introduction, ...figure.options.steps.map(({ text }) => text)].map(renderText),
    [figure],
  )
  const element = useRef<HTMLDivElement>(null)
  // A phone has room for the nodes or for the diagram.
  const [showsDiagram, setShowsDiagram] = useState(false)
  useAnimation(player, element)
  useMenuDismissal(player)
  const disturbance = player.disturbance.value
  const freePlay = disturbance && (
    <p>
      <b>Your own run:</b> {disturbance}.{' '}
      {player.canPlay.value ? 'Play on, or pick' : 'Nothing more happens. Pick'} a step to return to
      the story.
    </p>
  )
  return (
    <div class={`figure-live ${showsDiagram ? 'shows-diagram' : ''}`} ref={element}>
      <Views player={player} />
      <Narration
        texts={texts}
        current={player.error.value ?? freePlay ?? texts[player.step.value]}
      />
      <Controls player={player}>
        {figure.options.diagram && (
          <Button class="figure-switch" onClick={() => setShowsDiagram(!showsDiagram)}>
            {showsDiagram ? 'Show nodes' : 'Show diagram'}
          </Button>
        )}
      </Controls>
      <Properties player={player} />
      <ActionMenu playground={player} />
    </div>
  )
}

function Views({ player }: { player: FigurePlayer }) {
  const { figure, session } = player
  const { columns, operations, describeNode, describeCluster, diagram } = figure.options
  const nodes = player.nodes.value
  const style = useMemo(() => createStageStyle(figure), [figure])
  return (
    <div class="figure-views">
      <LiveCluster playground={player} style={style}>
        {describeCluster && (
          <p class="figure-cluster-note">
            {describeCluster(session.run.simulation.states).map(({ label, colour }) => (
              <span
                key={label}
                class={colour && 'coloured'}
                style={colour && { background: `var(--hue-${colour})` }}
              >
                {label}
              </span>
            ))}
          </p>
        )}
      </LiveCluster>
      {columns || operations ? (
        <div class="figure-state">
          <StateTable {...figure.createTable(session)} />
          {operations && <HistoryBars {...figure.createHistory(session)} />}
        </div>
      ) : (
        !describeNode && (
          <div class="figure-state play-side">
            <ProtocolPanels nodes={nodes} views={listViews(player.drawing.value)} />
          </div>
        )
      )}
      {diagram && <GrowingDiagram diagram={figure.createDiagram(session)} />}
    </div>
  )
}

function createStageStyle({ options, timeLimit }: PlayableFigure): StageStyle {
  const { layout, hidden, describeNode, describeMessage, diagram, columns, operations } = options
  return {
    rows: layout,
    hidden,
    // A diagram or a protocol's panel takes half of the figure's width.
    isNarrow: layout !== undefined && (diagram || !(columns || operations || describeNode)),
    timerLimit: timeLimit,
    ...(describeNode && {
      describeNode({ state, id }) {
        const { caption = '', colour, isFilled = false } = describeNode(state, id)
        return { status: { role: caption, epoch: '', isEmphasized: isFilled }, hue: colour ?? 0 }
      },
    }),
    ...(describeMessage && {
      describeMessage(message) {
        const { label, colour } = describeMessage(message)
        return { ...(label !== undefined && { label }), hue: colour ?? 0 }
      },
    }),
  }
}

function Controls({ player, children }: { player: FigurePlayer; children: ComponentChildren }) {
  const count = player.figure.options.steps.length
  const step = player.step.value
  const isDisturbed = player.disturbance.value !== null
  const isOver = isDisturbed || step === count
  const offers = useMemo(() => player.playable.listOffers(player.session), [player.nodes.value])
  return (
    <div class="figure-controls">
      <Button
        class="primary"
        onClick={() => (isOver ? player.showStep(0) : player.playStep(step + 1))}
      >
        {isOver ? 'Reset' : step === 0 ? 'Start' : 'Next'}
      </Button>
      {/* A disabled button would lose the focus. */}
      <Button
        class="figure-pause"
        aria-disabled={!player.canPlay.value}
        onClick={() => player.togglePlaying()}
      >
        {player.isPlaying.value || !player.canPlay.value ? 'Pause' : 'Play'}
      </Button>
      <StepButtons
        count={count}
        current={isDisturbed ? 0 : step}
        select={(selected) => player.playStep(selected)}
      />
      <span class="figure-offers">
        <OfferButtons playground={player} offers={offers} />
        {children}
      </span>
    </div>
  )
}

function Properties({ player }: { player: FigurePlayer }) {
  const properties = useMemo(
    () => player.figure.listProperties(player.session),
    [player.nodes.value],
  )
  return <PropertyList properties={properties} />
}

/** Runs the clock while the figure is playing, and pauses once it is scrolled out of view. */
function useAnimation(player: FigurePlayer, element: RefObject<HTMLElement | null>): void {
  const isPlaying = player.isPlaying.value
  useEffect(() => {
    if (!isPlaying) return
    let previous = performance.now()
    let frame = requestAnimationFrame(function onFrame(now) {
      frame = requestAnimationFrame(onFrame)
      const { top, bottom } = element.current!.getBoundingClientRect()
      if (bottom < 0 || top > innerHeight) player.isPlaying.value = false
      player.tick(Math.max(1, Math.min(frameMsMax, now - previous)))
      previous = now
    })
    return () => cancelAnimationFrame(frame)
  }, [player, isPlaying])
}

/** Closes the menu on Escape or a click elsewhere. */
function useMenuDismissal(player: FigurePlayer): void {
  const isOpen = player.menu.value !== null
  useEffect(() => {
    if (!isOpen) return
    const listening = new AbortController()
    const options = { signal: listening.signal, capture: true }
    const close = () => {
      player.menu.value = null
    }
    addEventListener('keydown', ({ key }) => key === 'Escape' && close(), options)
    addEventListener(
      'pointerdown',
      ({ target }) => (target as Element).closest('.offer-menu') || close(),
      options,
    )
    return () => listening.abort()
  }, [player, isOpen])
}
