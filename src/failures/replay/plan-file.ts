// A plan that is shared by itself, as the viewer copies it. Unlike a saved failure, it need not fail.
// Its JSON is a plan, so `simulate` accepts it as well.

import { isObject } from '../../simulator/data/kind.ts'
import { type BufferClass, deserialize, serialize } from '../../simulator/data/serialize.ts'
import { type Plan, planFormat } from '../../simulator/simulation/scenario/plan.ts'
import { withExactPlans } from '../../simulator/simulation/scenario/plan-json.ts'

/** The prefix of a plan's JSON in base64url, which a command can have in place of a file. */
export const planTokenPrefix = 'lp1_'

export function formatPlanFile(plan: Plan, source: NonNullable<Plan['source']>): string {
  return serialize({ format: planFormat, ...plan, source }, withExactPlans)
}

/** Returns `null` unless the text is the JSON of a plan. It does not validate the fields. */
export function parsePlanFile(text: string, buffers?: BufferClass): Plan | null {
  try {
    const value = deserialize(text, buffers)
    if (!isObject(value)) return null
    const { format, seed } = value as Partial<Plan>
    // The first releases wrote no format.
    const isPlan = format === undefined ? seed !== undefined : format.startsWith('lightcone-plan/')
    return isPlan ? (value as Plan) : null
  } catch {
    return null
  }
}
