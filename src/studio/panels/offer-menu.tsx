import { useLayoutEffect, useRef } from 'preact/hooks'
import { formatTime } from '../../kernel/time.ts'
import { describeEvent } from '../../trace/transcript.ts'
import { describeFlight } from '../diagram/overlay.tsx'
import { offersAt, type Pointed, timeOf } from '../model/offers.ts'
import type { ShownRun } from '../model/shown-run.ts'
import type { Studio } from '../studio.ts'
import { useStudio } from '../studio-context.ts'

/** Offers what could have been otherwise with the chosen event, and takes the keyboard there. */
export function pointAtCursor(studio: Studio): void {
  const mark =
    document.querySelector('.track.main .overlay .chosen') ??
    document.querySelector('.track.main .cursor-handle')
  const { right, bottom } = mark?.getBoundingClientRect() ?? { right: 40, bottom: 40 }
  const what: Pointed = { type: 'event', entry: studio.cursor.value }
  studio.pointed.value = { what, x: right, y: bottom, isByKey: true }
}

/** Beside what was pointed at: what it is, what could have been otherwise, and how to follow it. */
export function OfferMenu() {
  const studio = useStudio()
  const menu = useRef<HTMLDivElement>(null)
  const pointed = studio.pointed.value
  useLayoutEffect(() => {
    if (!pointed?.isByKey) return
    const before = document.activeElement
    const buttons = [...menu.current!.querySelectorAll('button')]
    ;(buttons[1] ?? buttons[0])?.focus()
    return () => {
      if (before instanceof HTMLElement) before.focus()
    }
  }, [pointed])
  if (pointed === null) return null
  const { what, x, y } = pointed
  const run = studio.run.value
  const at = timeOf(run, what)
  const isLive = studio.carried.live !== null
  const offers = isLive ? offersAt(run, what, studio.runs.begunPlan) : []
  const close = () => {
    studio.pointed.value = null
  }
  const onKey = (event: KeyboardEvent) => {
    const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key]
    if (step === undefined) return
    const buttons = [...menu.current!.querySelectorAll('button')]
    const next = buttons.indexOf(document.activeElement as HTMLButtonElement) + step
    buttons[(next + buttons.length) % buttons.length]!.focus()
    event.preventDefault()
  }
  const place = {
    ...(x > innerWidth / 2 ? { '--right': `${innerWidth - x + 12}px` } : { '--left': `${x + 12}px` }),
    ...(y > innerHeight / 2 ? { '--bottom': `${innerHeight - y + 12}px` } : { '--top': `${y + 12}px` }),
  }
  return (
    <div
      ref={menu}
      class="offer-menu"
      role="dialog"
      aria-label="What else could have happened"
      tabIndex={-1}
      style={place}
      onKeyDown={onKey}
    >
      <p class="pointed">
        <span>
          <b>{formatTime(at)}</b> {describePointed(run, what)}
        </span>
        <button type="button" aria-label="Close" title="Close (Escape)" onClick={close}>
          ✕
        </button>
      </p>
      {offers.length > 0 && <h3>What if …</h3>}
      {offers.map(({ of, offers }) => (
        <fieldset key={of}>
          <legend>{of}</legend>
          {offers.map(({ label, change }) => (
            <button key={label} type="button" onClick={() => studio.change(change)}>
              {label}
            </button>
          ))}
        </fieldset>
      ))}
      <p class="look">
        <button
          type="button"
          onClick={() => {
            studio.display.showsCone.value = true
            close()
          }}
        >
          Light what led here
        </button>
        <button
          type="button"
          onClick={() => {
            studio.display.panel.value = 'state'
            close()
          }}
        >
          See the states
        </button>
      </p>
    </div>
  )
}

function describePointed(run: ShownRun, what: Pointed): string {
  if (what.type === 'event') return describeEvent(run.timeline.event(what.entry))
  if (what.type === 'flight') return describeFlight(run.timeline, what.flight).split('\n')[0]!
  return what.node === null ? '' : run.recording.nodes[what.node]!.id
}
