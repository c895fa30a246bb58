import { useSignalEffect } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import { Diagram } from './diagram/diagram.tsx'
import { Help } from './help.tsx'
import { keepAddress } from './keep-address.ts'
import { listenToKeys } from './keys.ts'
import { OtherFuture } from './other-future.tsx'
import { OfferMenu } from './panels/offer-menu.tsx'
import { SidePanel } from './panels/side-panel.tsx'
import { playAlong } from './playing.ts'
import type { Studio } from './studio.ts'
import { StudioContext } from './studio-context.ts'
import { Tale } from './tale.tsx'
import { TopBar } from './top-bar.tsx'
import { Transport } from './transport.tsx'

/** The page. */
export function Page({ studio }: { studio: Studio }) {
  useEffect(() => {
    const stops = [listenToKeys(studio), playAlong(studio), keepAddress(studio)]
    return () => {
      for (const stop of stops) stop()
    }
  }, [studio])
  useSignalEffect(() => {
    document.documentElement.dataset.size = studio.display.isLarge.value ? 'large' : 'usual'
  })
  return (
    <StudioContext.Provider value={studio}>
      <TopBar />
      <Tale />
      <OtherFuture />
      <main>
        <div class="stage">
          <Diagram />
          <Transport />
        </div>
        <SidePanel />
      </main>
      <OfferMenu />
      <Help />
    </StudioContext.Provider>
  )
}
