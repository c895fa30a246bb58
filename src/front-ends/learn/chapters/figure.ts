import type { NodeId } from '../../../simulator/node/context.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { type FigureOptions, parseFigureOptions } from './figure-options.ts'
import { PlayableFigure } from './playable-figure.ts'

/** A live figure. Markdown shows it as an image: `![Caption](figures.ts#exportName)`. */
export interface Figure {
  readonly scenario: Scenario
}

/**
 * A run of a scenario in narrated steps, which the reader of a course can play and disturb. A timer
 * of a minute or more fires only when a script or the reader fires it.
 * @throws UsageError for unknown or invalid options.
 */
export function figure<States = Record<NodeId, unknown>, Message = { type: string }>(
  options: FigureOptions<States, Message>,
): Figure {
  return new PlayableFigure(parseFigureOptions(options))
}
