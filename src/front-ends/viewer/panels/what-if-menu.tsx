import type { JSX } from 'preact'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { Button } from '../controls/button.tsx'
import { PopupMenu } from '../controls/popup-menu.tsx'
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
export function WhatIfMenu(): JSX.Element | null {
  const viewer = useViewer()
  const anchor = viewer.menuAnchor.value
  if (anchor === null) return null
  const { target } = anchor
  const run = viewer.run.value
  const at = getTargetTime(run, target)
  // Changes need the scenario's code, which the page may lack.
  const isLive = viewer.embedded.live !== null
  const optionGroups = isLive ? listChangeOptions(run, target) : []
  const close = () => {
    viewer.menuAnchor.value = null
  }
  const heading = (
    <>
      <b>{formatTime(at)}</b> {describeTarget(run, target)}
    </>
  )
  return (
    <PopupMenu anchor={anchor} name="What else could have happened" heading={heading} close={close}>
      {optionGroups.length > 0 && <h3>What if …</h3>}
      {optionGroups.map(({ subject, options }) => (
        <fieldset key={subject}>
          <legend>{subject}</legend>
          {options.map(({ label, change }) => (
            <Button key={label} onClick={() => viewer.addChange(change)}>
              {label}
            </Button>
          ))}
        </fieldset>
      ))}
      <p class="look">
        <Button
          onClick={() => {
            viewer.display.showsCone.value = true
            close()
          }}
        >
          Highlight its causes
        </Button>
        {viewer.display.panels.includes('state') && (
          <Button
            onClick={() => {
              viewer.display.panel.value = 'state'
              close()
            }}
          >
            See the states
          </Button>
        )}
      </p>
    </PopupMenu>
  )
}

function describeTarget(run: ShownRun, target: MenuTarget): string {
  if (target.type === 'event') return run.timeline.describe(target.entry)
  if (target.type === 'flight') return describeFlight(run.timeline, target.flight).split('\n')[0]!
  return run.recording.nodes[target.node]?.id ?? ''
}
