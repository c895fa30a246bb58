// Implements the transcendental `Math` functions so that results are the same on every machine.

import { jobs } from '../loop/jobs.ts'
import {
  type DoubleDouble,
  divide,
  fromDouble,
  getExponent,
  minus,
  one,
  plus,
  polynomial,
  scaleByPowerOfTwo,
  sqrt,
  times,
} from './double-double.ts'

const { abs, max, min, round, sign } = Math
const two = fromDouble(2)
const ln2: DoubleDouble = [Math.LN2, 2.3190468138462996e-17]
const halfPi: DoubleDouble = [Math.PI / 2, 6.123233995736766e-17]
/** The part of π/2 that `halfPi` is too coarse to hold. */
const halfPiRemainder = -1.4973849048591698e-33

const inverseFactorials = [one]
for (let n = 1; n < 22; n++)
  inverseFactorials.push(divide(inverseFactorials[n - 1]!, fromDouble(n)))

// Taylor series: (eˣ − 1) / x in x; cos x and sin x / x in −x²; artanh x / x in x², which equals
// arctan x / x in −x².
const expSeries = polynomial(inverseFactorials.slice(1, 18))
const cosSeries = polynomial(inverseFactorials.filter((_, n) => n % 2 === 0))
const sinSeries = polynomial(inverseFactorials.filter((_, n) => n % 2 === 1))
const artanhSeries = polynomial(
  Array.from({ length: 15 }, (_, n) => divide(one, fromDouble(2 * n + 1))),
)

const square = (x: DoubleDouble) => times(x, x)
const negative = (x: DoubleDouble) => minus(fromDouble(0), x)

function exp(x: DoubleDouble): DoubleDouble {
  const n = round(x[0] / Math.LN2)
  const remainder = minus(x, times(ln2, fromDouble(n)))
  return scaleByPowerOfTwo(plus(one, times(remainder, expSeries(remainder))), n)
}

function log(x: DoubleDouble): DoubleDouble {
  const n = getExponent(x[0])
  const mantissa = scaleByPowerOfTwo(x, -n)
  const z = divide(minus(mantissa, one), plus(mantissa, one))
  return plus(times(ln2, fromDouble(n)), times(plus(z, z), artanhSeries(square(z))))
}

/** Returns sin(x + quarters · π/2). */
function sin(x: number, quarters: number): DoubleDouble {
  if (abs(x) > 1e15) jobs.owner.abortUnsupported(`an angle of ${x}`, 'keep angles below 1e15')
  const n = round(x / halfPi[0])
  const remainder = [...halfPi, halfPiRemainder].reduce(
    (total, part) => minus(total, times(fromDouble(n), fromDouble(part))),
    fromDouble(x),
  )
  const quadrant = ((n % 4) + quarters) & 3
  const negativeSquare = negative(square(remainder))
  const value =
    quadrant & 1 ? cosSeries(negativeSquare) : times(remainder, sinSeries(negativeSquare))
  return quadrant & 2 ? negative(value) : value
}

/** Returns atan2(y, x) for y ≥ 0. */
function angle(y: DoubleDouble, x: DoubleDouble): DoubleDouble {
  if (x[0] < 0) return minus(scaleByPowerOfTwo(halfPi, 1), angle(y, negative(x)))
  if (y[0] > x[0]) return minus(halfPi, angle(x, y))
  const n = -getExponent(x[0])
  let tangent = divide(scaleByPowerOfTwo(y, n), scaleByPowerOfTwo(x, n))
  if (tangent[0] < 1e-20) return tangent
  for (let halved = 0; halved < 3; halved++)
    tangent = divide(tangent, plus(one, sqrt(plus(one, square(tangent)))))
  return scaleByPowerOfTwo(times(tangent, artanhSeries(negative(square(tangent)))), 3)
}

function pow(x: number, y: number): number {
  if (x < 0) return y % 2 === 0 ? pow(-x, y) : -pow(-x, y)
  if (x === 1) return x
  if (!Number.isInteger(y) || abs(y) > 1_000)
    return exp(times(log(fromDouble(x)), fromDouble(y)))[0]
  // Exponentiation by squaring is faster, and rounds correctly when the result is halfway between
  // two doubles, as 10²³ is.
  const n = getExponent(x)
  let product = one
  for (
    let factor = scaleByPowerOfTwo(fromDouble(x), -n), remainingBits = abs(y);
    remainingBits > 0;
    remainingBits >>= 1, factor = square(factor)
  )
    if (remainingBits & 1) product = times(product, factor)
  return scaleByPowerOfTwo(y < 0 ? divide(one, product) : product, n * y)[0]
}

function hypot(...sides: number[]): number {
  const n = getExponent(max(...sides.map(abs)))
  return scaleByPowerOfTwo(
    sqrt(sides.map((side) => square(scaleByPowerOfTwo(fromDouble(side), -n))).reduce(plus)),
    n,
  )[0]
}

const ln10 = log(fromDouble(10))
const halfExp = (x: number) => exp(minus(fromDouble(x), ln2))
const sqrtOneMinusSquare = (x: number) => sqrt(minus(one, square(fromDouble(x))))
/** ln(x + √(x² + shift)): asinh for a shift of 1, and acosh for −1. */
const inverseHyperbolic = (x: number, shift: number) =>
  x > 1e20
    ? plus(log(fromDouble(x)), ln2)
    : log(plus(fromDouble(x), sqrt(plus(square(fromDouble(x)), fromDouble(shift)))))
/** Extends a function to negative x by f(−x) = −f(x). Assumes f(x) ≈ x near zero. */
const extendOdd = (forPositive: (x: number) => DoubleDouble) => (x: number) =>
  abs(x) < 1e-9 ? x : sign(x) * forPositive(abs(x))[0]

/** Valid for finite arguments whose result is finite and non-zero. */
const implementations: Record<string, (...args: number[]) => number> = {
  pow,
  hypot,
  exp: (x) => exp(fromDouble(x))[0],
  expm1: (x) =>
    abs(x) < 0.25
      ? times(fromDouble(x), expSeries(fromDouble(x)))[0]
      : minus(exp(fromDouble(max(x, -50))), one)[0],
  log: (x) => log(fromDouble(x))[0],
  log1p: (x) => (abs(x) < 1e-20 ? x : log(plus(one, fromDouble(x)))[0]),
  log2: (x) => divide(log(fromDouble(x)), ln2)[0],
  log10: (x) => divide(log(fromDouble(x)), ln10)[0],
  cbrt: (x) => sign(x) * exp(divide(log(fromDouble(abs(x))), fromDouble(3)))[0],
  sin: (x) => sin(x, 0)[0],
  cos: (x) => sin(x, 1)[0],
  tan: (x) => divide(sin(x, 0), sin(x, 1))[0],
  asin: extendOdd((x) => angle(fromDouble(x), sqrtOneMinusSquare(x))),
  acos: (x) => angle(sqrtOneMinusSquare(x), fromDouble(x))[0],
  atan: extendOdd((x) => angle(fromDouble(x), one)),
  atan2: (y, x) =>
    sign(y || 1 / y) * (y === 0 ? Math.PI : angle(fromDouble(abs(y)), fromDouble(x))[0]),
  sinh: extendOdd((x) => minus(halfExp(x), halfExp(-x))),
  cosh: (x) => plus(halfExp(x), halfExp(-x))[0],
  tanh: extendOdd((x) => minus(one, divide(two, plus(exp(fromDouble(2 * min(x, 50))), one)))),
  asinh: extendOdd((x) => inverseHyperbolic(x, 1)),
  acosh: (x) => inverseHyperbolic(x, -1)[0],
  atanh: extendOdd((x) =>
    scaleByPowerOfTwo(log(divide(plus(one, fromDouble(x)), minus(one, fromDouble(x)))), -1),
  ),
}

/**
 * Deterministic replacements for the `Math` functions whose rounding depends on the JavaScript
 * engine and CPU. They use only `+ - * /` and `sqrt` in double-double precision, so exact results
 * such as `Math.log2(8)` stay exact.
 */
export const portableMath = Object.fromEntries(
  Object.entries(implementations).map(([name, compute]) => {
    const native: (...args: number[]) => number = Reflect.get(Math, name)
    const portable = (...args: number[]) => {
      const numbers = args.slice(0, compute.length || args.length).map((arg) => +arg)
      const nativeResult = native(...numbers)
      // ECMAScript specifies these results exactly.
      const isSpecial =
        nativeResult === 0 ||
        !Number.isFinite(nativeResult) ||
        !numbers.every(Number.isFinite) ||
        numbers.every((arg) => arg === 0)
      return isSpecial ? nativeResult : compute(...numbers)
    }
    return [name, portable]
  }),
)

/** `base ** exponent`. */
export function power(base: number, exponent: number): number {
  // A fast path for 2ⁿ with an integer n from 0 to 511.
  if (base === 2 && (exponent & 511) === exponent) return scaleByPowerOfTwo(one, exponent)[0]
  return typeof base === 'bigint' ? base ** exponent : portableMath.pow!(base, exponent)
}
