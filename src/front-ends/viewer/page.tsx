import { useSignalEffect } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import { listStepLocations } from '../../failures/explain/step-locations.ts'
import { BranchBanner } from './controls/branch-banner.tsx'
import { Help } from './controls/help.tsx'
import { PlaybackControls } from './controls/playback-controls.tsx'
import { TopBar } from './controls/top-bar.tsx'
import { Diagram } from './diagram/diagram.tsx'
import { Headline } from './failure/headline.tsx'
import { SourcePane } from './failure/source-pane.tsx'
import { StepList } from './failure/step-list.tsx'
import { listenToKeys } from './key-bindings.ts'
import { SidePanel } from './panels/side-panel.tsx'
import { WhatIfMenu } from './panels/what-if-menu.tsx'
import { startPlayback } from './playback.ts'
import { SummaryScreen } from './summary/summary-screen.tsx'
import { syncUrl } from './url-sync.ts'
import type { Viewer } from './viewer.ts'
import { ViewerContext } from './viewer-context.ts'

/** The viewer's root component. Inside the playground, it leaves the URL alone. */
export function Page({
  viewer,
  ownsUrl = true,
}: {
  viewer: Viewer
  ownsUrl?: boolean
}): JSX.Element {
  useEffect(() => {
    const disposers = [listenToKeys(viewer), startPlayback(viewer)]
    if (ownsUrl) disposers.push(syncUrl(viewer))
    return () => {
      for (const dispose of disposers) dispose()
    }
  }, [viewer, ownsUrl])
  useSignalEffect(() => {
    document.documentElement.dataset.size = viewer.display.isLarge.value ? 'large' : 'usual'
  })
  return (
    <ViewerContext.Provider value={viewer}>
      <TopBar />
      <Headline />
      {viewer.showsSummary.value ? (
        <SummaryScreen failure={viewer.embedded.origin.explained!} />
      ) : (
        <TraceScreen viewer={viewer} />
      )}
      <WhatIfMenu />
      <Help />
    </ViewerContext.Provider>
  )
}

function TraceScreen({ viewer }: { viewer: Viewer }) {
  const { steps, currentStep, summarySteps, summaryIndexes, runs } = viewer
  const index = currentStep.value ?? -1
  const summaryIndex = viewer.summaryStepAtCursor.value ?? summaryIndexes.value.get(index) ?? -1
  const inSummary = summarySteps[summaryIndex]
  const locations = [inSummary ?? [], steps[index] ?? []].flat().flatMap(listStepLocations)
  return (
    <>
      <BranchBanner />
      <main>
        <StepList />
        <div class="stage">
          <Diagram />
          <PlaybackControls />
          {/* The lanes of a branch take the room of the source. */}
          {runs.branchRun.value === null && Math.max(index, summaryIndex) >= 0 && (
            <SourcePane
              key={`${index} ${summaryIndex}`}
              locations={locations}
              summaryIndex={summaryIndex}
            />
          )}
        </div>
        <SidePanel />
      </main>
    </>
  )
}
