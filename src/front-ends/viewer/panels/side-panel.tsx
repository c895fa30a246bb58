import type { ComponentType, JSX } from 'preact'
import { ClusterPanel } from '../cluster/cluster-panel.tsx'
import { Button } from '../controls/button.tsx'
import { type Panel, panelTitles } from '../display-options.ts'
import { useViewer } from '../viewer-context.ts'
import { EventTable } from './event-table.tsx'
import { HistoryPanel } from './history-panel.tsx'
import { StatePanel } from './state-panel.tsx'
import { WhatIf } from './what-if.tsx'
import { Why } from './why.tsx'

const panelComponents: Readonly<Record<Panel, ComponentType>> = {
  cluster: ClusterPanel,
  state: StatePanel,
  events: EventTable,
  why: Why,
  branch: WhatIf,
  history: HistoryPanel,
}

/** The tabbed panel beside the diagram. */
export function SidePanel(): JSX.Element {
  const { display } = useViewer()
  const active = display.panel.value
  const Content = panelComponents[active]
  return (
    <aside class="side" aria-label="Details">
      <div class="tabs" role="tablist">
        {display.panels.map((panel) => (
          <Button
            key={panel}
            id={`tab-${panel}`}
            role="tab"
            aria-selected={panel === active}
            aria-controls="panel"
            onClick={() => {
              display.panel.value = panel
            }}
          >
            {panelTitles[panel]}
          </Button>
        ))}
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, so the keyboard must reach it */}
      <div id="panel" class="panel" role="tabpanel" aria-label={panelTitles[active]} tabIndex={0}>
        <Content />
      </div>
    </aside>
  )
}
