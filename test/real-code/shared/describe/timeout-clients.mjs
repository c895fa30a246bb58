// Calls with a timeout of 77 ms. As a program, it makes the one that TIMEOUT_CLIENT names.

const sleep = (delay) => new Promise((resolve) => setTimeout(resolve, delay))
const expire = () => new Promise((_, reject) => setTimeout(() => reject(new Error('late')), 77))

export const unused = {
  signal: (call) => call(AbortSignal.timeout(77)),
  controller(call) {
    const controller = new AbortController()
    setTimeout(() => controller.abort(), 77)
    return call(controller.signal)
  },
  race: (call) => Promise.race([call(), expire()]),
  'race with a sleep': (call) => Promise.race([call(), sleep(77)]),
}

const peer = { isDown: false }

export const used = {
  'loser that also changes memory'(call) {
    const timeout = new Promise((_, reject) =>
      setTimeout(() => {
        peer.isDown = true
        reject(new Error('late'))
      }, 77),
    )
    return Promise.race([call(), timeout])
  },
  'loser with a callback': (call) => Promise.race([call(), sleep(77).then(String)]),
  'slow work that resumes': (call) => Promise.race([call(), (async () => await sleep(77))()]),
  'race that the timeout wins': () => Promise.race([new Promise(() => {}), sleep(77)]),
  'work that loses against a timer': () => Promise.race([sleep(5), sleep(77)]),
  async 'deadline of a later race'(call) {
    const deadline = sleep(77)
    await Promise.race([call(), deadline])
    await sleep(100)
    await Promise.race([call(), deadline])
  },
  async 'signal that is read later'(call) {
    const signal = AbortSignal.timeout(77)
    await call(signal)
    await sleep(100)
    return signal.aborted
  },
  async 'signal with another listener'(call) {
    const signal = AbortSignal.timeout(77)
    await call(signal)
    signal.addEventListener('abort', () => {})
  },
}

export const callServer = async (signal) => (await fetch('http://server', { signal })).text()

export async function runClient(name, call) {
  await sleep(1)
  await { ...unused, ...used }[name](call)
}

if (process.env.TIMEOUT_CLIENT) {
  setInterval(() => {}, 60_000)
  runClient(process.env.TIMEOUT_CLIENT, callServer)
}
