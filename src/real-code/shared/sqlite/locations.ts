export interface DatabaseLocation {
  /** `null` if the database has no file, or the location is not text. */
  readonly path: string | null
  /** The query and fragment of a URI. */
  readonly parameters: string
}

/** Parses the path, `file:` URI, `URL` or buffer by which a database is opened. */
export function parseLocation(location: unknown): DatabaseLocation {
  const text =
    location instanceof Uint8Array
      ? Buffer.from(location).toString()
      : (Object(location).href ?? location)
  if (typeof text !== 'string') return { path: null, parameters: '' }
  const [, encoded, parameters = ''] = /^file:(?:\/\/(?:localhost)?)?([^?#]*)(.*)/s.exec(text) ?? []
  const path = encoded === undefined ? text : decodeURIComponent(encoded)
  return { path: path === '' || path === ':memory:' ? null : path, parameters }
}
