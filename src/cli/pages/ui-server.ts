import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { UsageError } from '../../kernel/errors.ts'

const host = '127.0.0.1'
const newsPath = '/news'

/** Which page there is: by its digest, and the seed that it shows. */
interface Edition {
  readonly page: string
  readonly seed: string
}

/** Shows one page to browsers on this machine, and tells them when there is another. */
export class UiServer {
  private readonly server: Server
  private html = ''
  private edition: Edition = { page: '', seed: '' }
  private readonly viewers = new Set<ServerResponse>()

  /** @throws UsageError when the port is taken, or not to be had. */
  static async open(port: number): Promise<UiServer> {
    const server = createServer()
    server.listen(port, host)
    try {
      await once(server, 'listening')
    } catch (error) {
      throw new UsageError(
        `Expected --port to be a port that is free, got ${port} (${(error as NodeJS.ErrnoException).code}); without it, a free one is taken.`,
      )
    }
    return new UiServer(server)
  }

  private constructor(server: Server) {
    this.server = server
    server.on('request', (request, response) => this.answer(request, response))
  }

  get address(): string {
    return `http://${host}:${this.port}/`
  }

  /**
   * Shows another page from now on, to those who look already too: they keep their place in the run if it is of the same
   * seed.
   * @param seed the one before, unless told
   */
  show(html: string, seed = this.edition.seed): void {
    this.edition = { page: createHash('sha256').update(html).digest('hex'), seed }
    this.html = `${html}<script type="module">${following(this.edition)}</script>\n`
    for (const viewer of this.viewers) this.tell(viewer)
  }

  async close(): Promise<void> {
    const closed = once(this.server, 'close')
    this.server.close()
    this.server.closeAllConnections()
    await closed
  }

  private get port(): number {
    return (this.server.address() as AddressInfo).port
  }

  private answer({ url, headers }: IncomingMessage, response: ServerResponse): void {
    const end = (status: number, type: string, text: string) =>
      response
        .writeHead(status, { 'content-type': `${type}; charset=utf-8`, 'cache-control': 'no-store' })
        .end(text)
    // A page of somebody else's may have a name that leads here, and would read along.
    const names = [host, 'localhost'].map((name) => `${name}:${this.port}`)
    if (!names.includes(headers.host ?? ''))
      end(403, 'text/plain', `This is only to be had as ${this.address}`)
    else if (url === newsPath) this.follow(response)
    else if (url === '/') end(200, 'text/html', this.html)
    else end(404, 'text/plain', `There is nothing here; the page is at ${this.address}`)
  }

  private follow(viewer: ServerResponse): void {
    viewer.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' })
    this.viewers.add(viewer)
    viewer.on('close', () => this.viewers.delete(viewer))
    this.tell(viewer)
  }

  /** Which page there is now: who has another takes it. */
  private tell(viewer: ServerResponse): void {
    viewer.write(`data: ${JSON.stringify(this.edition)}\n\n`)
  }
}

/** What a page does when there is another: an address within the run of another seed leads nowhere in it. */
function following({ page, seed }: Edition): string {
  return `new EventSource('${newsPath}').onmessage = ({ data }) => {
  const next = JSON.parse(data)
  if (next.page === ${JSON.stringify(page)}) return
  if (!['', next.seed].includes(${JSON.stringify(seed)})) history.replaceState(null, '', '/')
  location.reload()
}`
}
