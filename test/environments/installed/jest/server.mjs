import { readFileSync } from 'node:fs'
import http from 'node:http'

// This reads a real file, through an `fs` that Jest has patched.
readFileSync(new URL('package.json', import.meta.url))

http.createServer((_, response) => response.end(`${new Date().getUTCFullYear()}`)).listen(80)
