/**
 * `measure.ts <case> [argument…]`: measures one figure in this process and prints it, in
 * nanoseconds per unit of work or in bytes.
 */
import { Unavailable } from './cases/programs.ts'
import { cases } from './cases.ts'

const [name = '', ...args] = process.argv.slice(2)
const measure = cases[name]
if (!measure) throw new Error(`Expected one of ${Object.keys(cases).join(', ')}, got '${name}'.`)
try {
  console.log(await measure(...args))
} catch (error) {
  if (!(error instanceof Unavailable)) throw error
  console.log(`unavailable: ${error.message}`)
}
