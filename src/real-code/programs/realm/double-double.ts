/** A 106-bit number represented as the sum of two doubles. `high` is the nearest double. */
export type DoubleDouble = readonly [high: number, low: number]

export const fromDouble = (x: number): DoubleDouble => [x, 0]
export const one = fromDouble(1)

/** Knuth's TwoSum: the rounded sum, and its exact rounding error. */
function twoSum(a: number, b: number): DoubleDouble {
  const high = a + b
  const bVirtual = high - a
  return [high, a - (high - bVirtual) + (b - bVirtual)]
}

/**
 * Veltkamp splitting: returns the upper 26 bits, whose products are exact. Overflows above 2⁹⁹⁶.
 */
function upperHalf(x: number): number {
  // The factor is 2²⁷ + 1.
  const shifted = 134_217_729 * x
  return shifted - (shifted - x)
}

export function plus(a: DoubleDouble, b: DoubleDouble): DoubleDouble {
  const highs = twoSum(a[0], b[0])
  return twoSum(highs[0], highs[1] + (a[1] + b[1]))
}

export function minus(a: DoubleDouble, b: DoubleDouble): DoubleDouble {
  return plus(a, [-b[0], -b[1]])
}

export function times(a: DoubleDouble, b: DoubleDouble): DoubleDouble {
  const high = a[0] * b[0]
  const upperA = upperHalf(a[0])
  const upperB = upperHalf(b[0])
  const lowerA = a[0] - upperA
  const lowerB = b[0] - upperB
  const roundingError = upperA * upperB - high + upperA * lowerB + lowerA * upperB + lowerA * lowerB
  return twoSum(high, roundingError + (a[0] * b[1] + a[1] * b[0]))
}

export function divide(a: DoubleDouble, b: DoubleDouble): DoubleDouble {
  const high = a[0] / b[0]
  return twoSum(high, minus(a, times(b, fromDouble(high)))[0] / b[0])
}

export function sqrt(a: DoubleDouble): DoubleDouble {
  const high = Math.sqrt(a[0])
  return high === 0
    ? a
    : twoSum(high, minus(a, times(fromDouble(high), fromDouble(high)))[0] / (2 * high))
}

const bits = new DataView(new ArrayBuffer(8))

function powerOfTwo(exponent: number): number {
  bits.setUint32(0, (exponent + 1_023) << 20)
  bits.setUint32(4, 0)
  return bits.getFloat64(0)
}

/** Returns `a · 2ⁿ`. Uses two steps, because 2ⁿ may not be representable. */
export function scaleByPowerOfTwo(a: DoubleDouble, n: number): DoubleDouble {
  const first = powerOfTwo(n >> 1)
  const second = powerOfTwo(n - (n >> 1))
  return [a[0] * first * second, a[1] * first * second]
}

/** For x > 0, returns the `n` for which `x / 2ⁿ` is between √½ and √2. */
export function getExponent(x: number): number {
  if (x < 1e-300) return getExponent(x * powerOfTwo(100)) - 100
  bits.setFloat64(0, x * Math.SQRT1_2)
  return (bits.getUint32(0) >>> 20) - 1_022
}

/** Returns the polynomial with these coefficients, lowest degree first. */
export function polynomial(
  coefficients: readonly DoubleDouble[],
): (x: DoubleDouble) => DoubleDouble {
  return (x) => coefficients.reduceRight((total, coefficient) => plus(times(total, x), coefficient))
}
