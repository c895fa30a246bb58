import type { Playground } from './playground.ts'

/** What the cluster's picture and its menus need, of the playground or of a chapter's figure. */
export type LiveStage = Pick<
  Playground,
  'playable' | 'session' | 'latency' | 'now' | 'nodes' | 'drawing' | 'menu' | 'openMenu' | 'perform'
> &
  Partial<Pick<Playground, 'story'>>
