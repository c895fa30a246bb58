import { createContext } from 'preact'
import { useContext } from 'preact/hooks'
import type { Viewer } from './viewer.ts'

export const ViewerContext = createContext<Viewer | null>(null)

/** The `Viewer` of the enclosing page. */
export function useViewer(): Viewer {
  const viewer = useContext(ViewerContext)
  if (viewer === null) throw new Error('useViewer() must be called inside <Page>.')
  return viewer
}
