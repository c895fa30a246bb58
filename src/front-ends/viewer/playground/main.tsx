import { render } from 'preact'
import type { PlayableScenario } from '../../../failures/recording/playable-scenario.ts'
import { Button } from '../controls/button.tsx'
import { keepFocus } from '../controls/focus-keeper.ts'
import { Page } from '../page.tsx'
import { ActionMenu } from './action-menu.tsx'
import { syncAddress } from './address.ts'
import { Clock, Header, handleKey, Requests } from './controls.tsx'
import { LiveCluster } from './live-cluster.tsx'
import { Playground } from './playground.ts'
import { SidePanel } from './side-panel.tsx'

declare global {
  /** Set by the embedded bundle of the scenario and the engine. */
  var lightconePlayable: PlayableScenario
}

/** After a stall, or in a hidden tab, the clock does not catch up by more than this many ms. */
const frameMsMax = 100

const root = document.getElementById('page')!
keepFocus(root)
try {
  const playground = new Playground(globalThis.lightconePlayable)
  syncAddress(playground)
  render(<PlaygroundPage playground={playground} />, root)
  addEventListener('keydown', (event) => handleKey(playground, event))
  addEventListener(
    'pointerdown',
    ({ target }) => {
      // A node stays open while the user steps through its events.
      if (!(target as Element).closest('.offer-menu, .play-clock')) playground.menu.value = null
    },
    { capture: true },
  )
  // A control that kept the focus after a click would take Space and the arrows from the clock.
  let usesPointer = false
  const releaseFocus = ({ target }: Event, selector: string) => {
    if (usesPointer && !playground.viewer.value)
      (target as Element).closest<HTMLElement>(selector)?.blur()
  }
  for (const type of ['pointerdown', 'keydown'])
    addEventListener(type, () => {
      usesPointer = type === 'pointerdown'
    })
  addEventListener('click', (event) => releaseFocus(event, 'button, summary'))
  addEventListener('change', (event) => releaseFocus(event, 'select, input'))
  let previous = performance.now()
  requestAnimationFrame(function onFrame(now) {
    playground.tick(Math.max(0, Math.min(frameMsMax, now - previous)))
    previous = now
    requestAnimationFrame(onFrame)
  })
} catch (error) {
  root.textContent = `This scenario cannot be played: ${(error as Error).message}`
  throw error
}

function PlaygroundPage({ playground }: { playground: Playground }) {
  const viewer = playground.viewer.value
  if (viewer !== null)
    return (
      <>
        <Button class="play-return" onClick={() => history.back()}>
          ← Back to the cluster
        </Button>
        <Page viewer={viewer} ownsUrl={false} />
      </>
    )
  return (
    <div class="playground">
      <Header playground={playground} />
      <div class="play-main">
        <LiveCluster playground={playground} />
        <Requests playground={playground} />
        <Clock playground={playground} />
      </div>
      <SidePanel playground={playground} />
      <ActionMenu playground={playground} />
      {playground.busyText.value && (
        <output class="notice play-busy">{playground.busyText.value}</output>
      )}
    </div>
  )
}
