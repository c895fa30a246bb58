// A job queue polls its SQLite database on a timer. Of the polls that run the same statements and
// find nothing, only the first after each change is a step of the report. A notice counts the rest.

import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Notice } from '../../../simulator/node/event-describer.ts'
import { type Action, formatAction } from '../../shared/describe/event-notes.ts'

export class IdlePolls {
  readonly notices: Notice[] = []
  private readonly shown = new Set<string>()

  /** Takes each event of a node in turn. Returns whether it only repeats an idle poll. */
  fold(cause: Action | undefined, effects: readonly Action[], at: Micros): boolean {
    if (effects.some(({ idleSql }) => idleSql === undefined)) this.reset()
    else if (cause?.isTimer && effects.length > 0) {
      const timer = formatAction({ ...cause, text: cause.text.replace(/(?: fires|,).*/, '') })
      const key = [timer, ...effects.map(({ idleSql }) => idleSql)].join('\n')
      if (this.shown.has(key)) {
        this.notices.push({ at, text: `${timer} repeats its statements, without a result` })
        return true
      }
      this.shown.add(key)
    }
    return false
  }

  reset(): void {
    this.shown.clear()
  }
}
