import { defineNode } from 'lightcone'

/**
 * A vector clock: the number of changes from each device that a version includes, such as { phone:
 * 2, laptop: 1 }.
 */
export type Clock = Record<string, number>

export interface Version {
  words: string[]
  clock: Clock
}

export type Message =
  | { type: 'open' }
  | { type: 'versions'; versions: Version[] }
  | { type: 'save'; version: Version }
  | { type: 'saved' }

/** Whether the writer of the new version had seen the old one. */
function knows(newer: Clock, older: Clock): boolean {
  // <compare>
  return Object.keys(older).every((device) => (newer[device] ?? 0) >= older[device]!)
  // </compare>
}

/**
 * Stores a note. It may have several versions; a device that opens it gets them all and merges
 * them.
 */
export const cloud = defineNode<{ versions: Version[]; received: string[] }, Message>('cloud', {
  initial: () => ({ versions: [], received: [] }),
  on: {
    open: (state, _message, ctx) => ctx.reply({ type: 'versions', versions: state.versions }),
    save(state, { version }, ctx) {
      const others = state.versions.filter(({ clock }) => !knows(version.clock, clock))
      state.versions = [...others, version]
      for (const word of version.words)
        if (!state.received.includes(word)) state.received.push(word)
      ctx.reply({ type: 'saved' })
    },
  },
})
