import { exp } from '../../../src/simulator/kernel/exponential.ts'
import { ln } from '../../../src/simulator/kernel/logarithm.ts'
import { normalQuantile } from '../../../src/simulator/kernel/normal-quantile.ts'
import { Random } from '../../../src/simulator/kernel/random.ts'
import { TraceHash } from '../../../src/simulator/kernel/trace-hash.ts'

const count = 2_000

/**
 * Samples of all floating-point code in the kernel, which must be bit-identical on every platform.
 */
export function computeKernelSamples(): Record<string, string | number[]> {
  const random = new Random('hello./browser')
  const fractions = Array.from({ length: count }, () => (random.bits() + 0.5) / 4_294_967_296)
  const hash = new TraceHash()
  for (const fraction of fractions)
    hash.add(Math.floor(fraction * 1e15), fraction * 4_294_967_296, 1, -1)
  hash.addText('Ω ≤ 𝛌')
  return {
    fractions,
    integers: fractions.map(() => random.int(-1, 9_000_000_000)),
    shuffled: random.shuffle(fractions.map((_fraction, index) => index)),
    logarithms: fractions.map(ln),
    exponentials: fractions.map((fraction) => exp(fraction * 1_400 - 700)),
    quantiles: fractions.map(normalQuantile),
    hash: hash.digest(),
  }
}
