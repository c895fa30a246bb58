/**
 * Returns an operation's kind from the conventional `f` or `type` field of the operation, its
 * `input` or its `request`; an empty string if there is none.
 */
export function getOperationKind(operation: unknown): string {
  const { f, type, input, request } = asRecord(operation)
  for (const name of [f, type, asRecord(input).f, asRecord(input).type, asRecord(request).type])
    if (typeof name === 'string') return name
  return ''
}

function asRecord(value: unknown): Record<string, unknown> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {}
}
