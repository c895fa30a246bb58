// `FormData`, and its encoding as `multipart/form-data` (RFC 7578).

import { randomInt } from '../crypto/random.ts'
import { Blob, File, getBlobBytes } from './blob.ts'

type Field = [name: string, value: string | File]

function createField(name: unknown, value: unknown, filename?: string): Field {
  if (!(value instanceof Blob)) return [String(name), String(value)]
  if (value instanceof File && filename === undefined) return [String(name), value]
  return [String(name), new File([value], filename ?? 'blob', { type: value.type })]
}

export class FormData {
  #fields: Field[] = []

  get [Symbol.toStringTag](): string {
    return 'FormData'
  }

  append(name: string, value: unknown, filename?: string): void {
    this.#fields.push(createField(name, value, filename))
  }

  set(name: string, value: unknown, filename?: string): void {
    const index = this.#fields.findIndex(([other]) => other === String(name))
    this.delete(name)
    this.#fields.splice(
      index < 0 ? this.#fields.length : index,
      0,
      createField(name, value, filename),
    )
  }

  delete(name: string): void {
    this.#fields = this.#fields.filter(([other]) => other !== String(name))
  }

  getAll(name: string): Field[1][] {
    return this.#fields.filter(([other]) => other === String(name)).map(([, value]) => value)
  }

  get(name: string): Field[1] | null {
    return this.getAll(name)[0] ?? null
  }

  has(name: string): boolean {
    return this.get(name) !== null
  }

  forEach(visit: (value: Field[1], name: string, form: this) => void, receiver?: unknown): void {
    for (const [name, value] of this) visit.call(receiver, value, name, this)
  }

  keys(): Iterable<string> {
    return this.#fields.map(([name]) => name).values()
  }

  values(): Iterable<Field[1]> {
    return this.#fields.map(([, value]) => value).values()
  }

  entries(): IterableIterator<Field> {
    return this.#fields.map((field): Field => [...field]).values()
  }

  [Symbol.iterator](): IterableIterator<Field> {
    return this.entries()
  }
}

const quote = (name: string) => `"${name.replace(/["\r\n]/g, encodeURIComponent)}"`
const normalizeLineBreaks = (text: string) => text.replace(/\r\n?|\n/g, '\r\n')

/** Returns a form as a request body, and the body's content type. */
export function encodeFormData(form: FormData): { bytes: Buffer; type: string } {
  const boundary = `----formdata-undici-0${String(randomInt(1e11)).padStart(11, '0')}`
  const parts = [...form].flatMap(([name, value]) => {
    const head = `--${boundary}\r\nContent-Disposition: form-data; name=${quote(name)}`
    if (typeof value === 'string') return [`${head}\r\n\r\n${normalizeLineBreaks(value)}\r\n`]
    const type = value.type || 'application/octet-stream'
    return [
      `${head}; filename=${quote(value.name)}\r\nContent-Type: ${type}\r\n\r\n`,
      value,
      '\r\n',
    ]
  })
  const bytes = getBlobBytes(new Blob([...parts, `--${boundary}--\r\n`]))
  return { bytes, type: `multipart/form-data; boundary=${boundary}` }
}

/** @throws TypeError if the body is not a form. */
export function parseFormData(body: Buffer, contentType: string): FormData {
  const form = new FormData()
  if (/^application\/x-www-form-urlencoded/i.test(contentType)) {
    for (const [name, value] of new URLSearchParams(body.toString())) form.append(name, value)
    return form
  }
  const boundary = /^multipart\/form-data.*boundary="?([^";]+)/i.exec(contentType)?.[1]
  const parts = `\r\n${body.toString('latin1')}`.split(`\r\n--${boundary}`).slice(1)
  if (boundary === undefined || !parts.pop()?.startsWith('--'))
    throw new TypeError('Failed to parse body as FormData.')
  for (const part of parts) {
    const headEnd = part.indexOf('\r\n\r\n')
    const head = Buffer.from(part.slice(0, headEnd), 'latin1').toString()
    const bytes = Buffer.from(part.slice(headEnd + 4), 'latin1')
    const [name, filename] = [/; *name="([^"]*)"/i, /; *filename="([^"]*)"/i].map((pattern) =>
      pattern.exec(head)?.[1]?.replace(/%(22|0D|0A)/g, decodeURIComponent),
    )
    if (name === undefined || headEnd < 0) throw new TypeError('Failed to parse body as FormData.')
    const type = /^content-type: *(.*)/im.exec(head)?.[1] ?? 'text/plain'
    form.append(
      name,
      filename === undefined ? bytes.toString() : new File([bytes], filename, { type }),
    )
  }
  return form
}
