import type { History } from '../checkers/history.ts'
import { equal } from '../data/equal.ts'
import { formatValue } from '../data/format.ts'
import { emitDiagnostic } from '../kernel/diagnostics.ts'
import type { Property } from './property.ts'

/** Correct tests often rest on these, so they are only warnings. */
const commonAssumptions = ['samples', 'sessions']

/**
 * @param assumption Follows the property's name in the subject.
 * @param predicate Continues a sentence after the property's name.
 */
export function warnOfAssumption({ name }: Property, assumption: string, predicate: string): void {
  emitDiagnostic({
    code: 'checker-assumption',
    ...(!commonAssumptions.includes(assumption) && { case: 'unsound-check' }),
    subject: `${name}/${assumption}`,
    message: `'${name}' ${predicate}`,
  })
}

/**
 * Reports an output that does not repeat a value that its operation wrote or sent. Checkers read
 * writes from the output, as Jepsen's do, so the test is then undecided.
 */
export function warnOfAlteredWrites(property: Property, history: History): void {
  for (const { input, output, outcome } of history as History<{ value?: string[] }, string[]>)
    input.value?.forEach?.((step, index) => {
      const { 0: f, 1: key, 2: value } = step
      const isEcho = (echo?: string) =>
        equal([f, key, value], [echo?.[0], echo?.[1], f === 'send' ? echo?.[2]?.[1] : echo?.[2]])
      if (
        outcome === 'ok' &&
        output !== undefined &&
        /^(w|append|send)$/.test(f!) &&
        // `null` is a placeholder for a value that the server chooses.
        value != null &&
        !isEcho(output?.[index]) &&
        !output?.some?.(isEcho)
      )
        warnOfAssumption(
          property,
          'writes',
          `may miss a lost write, because the output ${formatValue(output)} omits or alters the step ${formatValue(step)}. Return every step, as ['w', key, value] or ['send', log, [offset, value]].`,
        )
    })
}
