import { useSignalEffect } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import { Diagram } from './diagram/diagram.tsx'
import { Help } from './help.tsx'
import { syncUrl } from './keep-address.ts'
import { listenToKeys } from './keys.ts'
import { BranchBanner } from './other-future.tsx'
import { WhatIfMenu } from './panels/offer-menu.tsx'
import { SidePanel } from './panels/side-panel.tsx'
import { startPlayback } from './playing.ts'
import type { Viewer } from './studio.ts'
import { ViewerContext } from './studio-context.ts'
import { FailureSummary } from './tale.tsx'
import { TopBar } from './top-bar.tsx'
import { PlaybackControls } from './transport.tsx'

/** The viewer's root component. */
export function Page({ viewer }: { viewer: Viewer }) {
  useEffect(() => {
    const disposers = [listenToKeys(viewer), startPlayback(viewer), syncUrl(viewer)]
    return () => {
      for (const dispose of disposers) dispose()
    }
  }, [viewer])
  useSignalEffect(() => {
    document.documentElement.dataset.size = viewer.display.isLarge.value ? 'large' : 'usual'
  })
  return (
    <ViewerContext.Provider value={viewer}>
      <TopBar />
      <FailureSummary />
      <BranchBanner />
      <main>
        <div class="stage">
          <Diagram />
          <PlaybackControls />
        </div>
        <SidePanel />
      </main>
      <WhatIfMenu />
      <Help />
    </ViewerContext.Provider>
  )
}
