// A replica of library.mjs as a program: it passes each request on to the server.
import { createServer } from 'node:http'

createServer(async ({ url }, response) => {
  try {
    response.end(await (await fetch(`http://server/${process.env.HOSTNAME}${url}`)).text())
  } catch {
    response.destroy()
  }
}).listen(80)
