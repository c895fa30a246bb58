// Orders ten tickets with axios, retrying each until it succeeds, and listens for announcements.
import { hostname } from 'node:os'
import { setTimeout } from 'node:timers/promises'
import axios from 'axios'
import { expose } from 'lightcone/probe'
import WebSocket from 'ws'

const [bought, announced] = [{}, {}]
expose(() => ({ bought, announced }))
new WebSocket('ws://office')
  .on('error', () => {})
  .on('message', (text) => Object.assign(announced, JSON.parse(text)))

for (let count = 0; count < 10; count = Object.keys(bought).length) {
  const asked = axios.post(
    'http://office/tickets',
    { order: `${hostname()} ${count}` },
    { timeout: 100 },
  )
  await asked.then(
    ({ data }) => Object.assign(bought, data),
    ({ code }) => console.error(code),
  )
  await setTimeout(100)
}
