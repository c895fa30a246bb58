import { formatTime } from '../kernel/time.ts'

/** Formats a value with its unit: `12.35 ms`, `12,500 B/s`, `0.8`. */
export function formatQuantity(value: number, unit: string, significantDigits = 4): string {
  const rounded = Number(value.toPrecision(significantDigits))
  if (unit === 'µs') return formatTime(rounded)
  const [integerPart, fraction] = String(rounded).split('.') as [string, string?]
  const digits = /^-?\d{5,}$/.test(integerPart)
    ? integerPart.replace(/\B(?=(\d{3})+$)/g, ',')
    : integerPart
  const number = fraction === undefined ? digits : `${digits}.${fraction}`
  return unit === '' ? number : `${number} ${unit}`
}
