// Random combinations of tactics, for bugs that need what no focused strategy combines: pauses,
// wipes, clogs, clock faults, or one family of faults after another.
import { drawRaces } from './focused-tactics.ts'
import type { TacticDrawer } from './tactic-drawer.ts'
import type { Tactics } from './tactics.ts'

/** The main tactic of a phase. It is intense, and the others join it at random. */
type Theme = 'restarts' | 'rare steps' | 'failovers' | 'message rules' | 'stale messages'

/** The percentage of phases of each theme that have outages: faults that outlast a timeout. */
const outagePercent: Readonly<Record<Theme, number>> = {
  restarts: 20,
  'rare steps': 20,
  failovers: 100,
  'message rules': 50,
  'stale messages': 85,
}

/** Draws the tactics for one phase of a run. */
export function drawMixedTactics(drawer: TacticDrawer, allowsStaleMessages: boolean): Tactics {
  const { random } = drawer
  if (random.chance(1, 7)) return drawRaces(drawer)
  const themes: Theme[] = ['restarts', 'rare steps', 'failovers', 'message rules']
  if (allowsStaleMessages) themes.push('stale messages', 'stale messages')
  const theme = random.pick(themes)
  const isEnabled = (mainTheme: Theme, percent: number) =>
    theme === mainTheme || random.chance(percent, 100)
  const hasRestarts = theme === 'rare steps' || isEnabled('restarts', 40)
  const hasOutages = random.chance(outagePercent[theme], 100)
  return {
    nemeses: [
      ...(hasRestarts ? [drawer.drawRestarts(theme === 'restarts' ? 'frequent' : 'rare')] : []),
      ...(hasOutages ? [drawer.drawOutages(theme === 'failovers')] : []),
    ],
    ...(isEnabled('message rules', 40) && { messageRules: drawer.drawMessageRules() }),
    ...(allowsStaleMessages &&
      isEnabled('stale messages', 40) && { staleMessages: drawer.drawStaleMessages() }),
    ...(isEnabled('restarts', 60) && {
      timers: {
        distinctDelays: theme === 'restarts' ? 1 : random.pick([1, 1, 2, 4]),
        unalignedOneIn: random.pick([8, 16]),
      },
    }),
  }
}
