import { useSignalEffect } from '@preact/signals'
import { render } from 'preact'
import { useEffect } from 'preact/hooks'
import { BranchBanner } from './controls/branch-banner.tsx'
import { Help } from './controls/help.tsx'
import { PlaybackControls } from './controls/playback-controls.tsx'
import { TopBar } from './controls/top-bar.tsx'
import { Diagram } from './diagram/diagram.tsx'
import { readEmbeddedData } from './embedded-data.ts'
import { FailureSummary } from './failure/failure-summary.tsx'
import { SourcePane } from './failure/source-pane.tsx'
import { StepList } from './failure/step-list.tsx'
import { listenToKeys } from './key-bindings.ts'
import { SidePanel } from './panels/side-panel.tsx'
import { WhatIfMenu } from './panels/what-if-menu.tsx'
import { startPlayback } from './playback.ts'
import { syncUrl } from './url-sync.ts'
import { Viewer } from './viewer.ts'
import { ViewerContext } from './viewer-context.ts'
import './style/page.css'

const root = document.getElementById('page')!
try {
  const viewer = new Viewer(await readEmbeddedData())
  render(<Page viewer={viewer} />, root)
} catch (error) {
  root.textContent = `This page cannot be shown: ${error instanceof Error ? error.message : String(error)}`
  throw error
}

/** The viewer's root component. */
function Page({ viewer }: { viewer: Viewer }) {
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
        <StepList />
        <div class="stage">
          <Diagram />
          <PlaybackControls />
          <SourcePane />
        </div>
        <SidePanel />
      </main>
      <WhatIfMenu />
      <Help />
    </ViewerContext.Provider>
  )
}
