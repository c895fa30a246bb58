import { useLayoutEffect, useRef } from 'preact/hooks'
import { formatTime } from '../../simulator/kernel/time.ts'
import { describeEvent } from '../../simulator/trace/transcript.ts'
import { describeFlight } from '../diagram/overlay.tsx'
import type { ShownRun } from '../model/shown-run.ts'
import {
  getTargetTime,
  listChangeOptions,
  type MenuTarget,
} from '../model/what-if/change-options.ts'
import type { Viewer } from '../viewer.ts'
import { useViewer } from '../viewer-context.ts'

/** Opens the what-if menu for the selected event and focuses it. */
export function openMenuAtCursor(viewer: Viewer): void {
  const marker =
    document.querySelector('.track.main .overlay .chosen') ??
    document.querySelector('.track.main .cursor-handle')
  const { right, bottom } = marker?.getBoundingClientRect() ?? { right: 40, bottom: 40 }
  const target: MenuTarget = { type: 'event', entry: viewer.cursor.value }
  viewer.menuAnchor.value = { target, x: right, y: bottom, isFromKeyboard: true }
}

/**
 * A context menu that offers to re-run with a change ("what if") to the clicked event, message
 * (flight) or node.
 */
export function WhatIfMenu() {
  const viewer = useViewer()
  const menu = useRef<HTMLDivElement>(null)
  const anchor = viewer.menuAnchor.value
  useLayoutEffect(() => {
    if (!anchor?.isFromKeyboard) return
    const previousFocus = document.activeElement
    const buttons = [...menu.current!.querySelectorAll('button')]
    ;(buttons[1] ?? buttons[0])?.focus()
    return () => {
      if (previousFocus instanceof HTMLElement) previousFocus.focus()
    }
  }, [anchor])
  if (anchor === null) return null
  const { target, x, y } = anchor
  const run = viewer.run.value
  const at = getTargetTime(run, target)
  // Changes need the scenario's code, which the page may lack.
  const isLive = viewer.embedded.live !== null
  const optionGroups = isLive ? listChangeOptions(run, target, viewer.runs.basePlan) : []
  const close = () => {
    viewer.menuAnchor.value = null
  }
  const onKey = (event: KeyboardEvent) => {
    const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key]
    if (step === undefined) return
    const buttons = [...menu.current!.querySelectorAll('button')]
    const next = buttons.indexOf(document.activeElement as HTMLButtonElement) + step
    buttons[(next + buttons.length) % buttons.length]!.focus()
    event.preventDefault()
  }
  const position = {
    ...(x > innerWidth / 2
      ? { '--right': `${innerWidth - x + 12}px` }
      : { '--left': `${x + 12}px` }),
    ...(y > innerHeight / 2
      ? { '--bottom': `${innerHeight - y + 12}px` }
      : { '--top': `${y + 12}px` }),
  }
  return (
    <div
      ref={menu}
      class="offer-menu"
      role="dialog"
      aria-label="What else could have happened"
      tabIndex={-1}
      style={position}
      onKeyDown={onKey}
    >
      <p class="pointed">
        <span>
          <b>{formatTime(at)}</b> {describeTarget(run, target)}
        </span>
        <button type="button" aria-label="Close" title="Close (Escape)" onClick={close}>
          ✕
        </button>
      </p>
      {optionGroups.length > 0 && <h3>What if …</h3>}
      {optionGroups.map(({ subject, options }) => (
        <fieldset key={subject}>
          <legend>{subject}</legend>
          {options.map(({ label, change }) => (
            <button key={label} type="button" onClick={() => viewer.addChange(change)}>
              {label}
            </button>
          ))}
        </fieldset>
      ))}
      <p class="look">
        <button
          type="button"
          onClick={() => {
            viewer.display.showsCone.value = true
            close()
          }}
        >
          Highlight its causes
        </button>
        <button
          type="button"
          onClick={() => {
            viewer.display.panel.value = 'state'
            close()
          }}
        >
          See the states
        </button>
      </p>
    </div>
  )
}

function describeTarget(run: ShownRun, target: MenuTarget): string {
  if (target.type === 'event') return describeEvent(run.timeline.event(target.entry))
  if (target.type === 'flight') return describeFlight(run.timeline, target.flight).split('\n')[0]!
  return target.node === null ? '' : run.recording.nodes[target.node]!.id
}
