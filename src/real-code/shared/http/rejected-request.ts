// Inline tests load this too, so it may not import `node:http`, which would load undici early.

export const INTERNAL_SERVER_ERROR = 500

/** What the responses of HTTP/1 and HTTP/2 have in common. */
export interface PendingResponse {
  readonly headersSent: boolean
  readonly writableEnded: boolean
  statusCode: number
  getHeaderNames(): string[]
  removeHeader(name: string): void
  end(body: string): unknown
  destroy(): unknown
}

/** Ends a response whose listener has rejected, as Node.js does under `captureRejections`. */
export function failResponse(response: PendingResponse): void {
  if (response.headersSent || response.writableEnded) {
    response.destroy()
    return
  }
  for (const name of response.getHeaderNames()) response.removeHeader(name)
  response.statusCode = INTERNAL_SERVER_ERROR
  response.end('Internal Server Error')
}
