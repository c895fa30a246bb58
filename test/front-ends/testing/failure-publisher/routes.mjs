// The ways in which a credential gets into a run. Each has its own, and gives it a name in one place.

const post = (body, headers = {}) => ({ request: { path: '/session', body, headers } })
const toBase64 = (text) => Buffer.from(text).toString('base64')

const creators = {
  'a JSON body': (password) => post(JSON.stringify({ password })),
  'a long body': (password) =>
    post(JSON.stringify({ a: 'a'.repeat(40), password, z: 'z'.repeat(9000) })),
  'a form': (password) => post(`${new URLSearchParams({ user: 'ann', password })}`),
  'a multipart form': (value) =>
    post(`--b\r\nContent-Disposition: form-data; name="password"\r\n\r\n${value}\r\n--b--\r\n`),
  'a query string': (value) => ({
    request: { path: `/session?${new URLSearchParams({ api_key: value })}`, body: '', headers: {} },
  }),
  'a header': (value) => post('', { authorization: `Basic ${toBase64(`ann:${value}`)}` }),
  'a URL': (value) => ({
    message: { type: 'use', url: `redis://app:${encodeURIComponent(value)}@cache` },
  }),
  'a typed message': (password) => ({ message: { type: 'use', password } }),
  'a long message': (password) => ({
    message: { type: 'use', password, copy: `${password}${'-'.repeat(3000)}${password}` },
  }),
  state: (clientSecret) => ({ state: { clientSecret } }),
  'a log line': (password) => ({ log: JSON.stringify({ password }) }),
}

/** Each credential has characters that need escapes, and repeats a mark that occurs nowhere else. */
export const routes = Object.entries(creators).map(([name, create], index) => {
  const mark = `Zq${'abcdefghijklmnop'[index]}`
  const credential = `${mark}7"${mark}é&${mark}/${mark}`
  return { name, mark, credential, ...create(credential) }
})

export const select = (field) => routes.flatMap((route) => route[field] ?? [])

/** It has a credential that equals a number, and another that equals the name of a node. */
export const ordinaryMessage = {
  type: 'use',
  fencingToken: 'fence-0034',
  key: 'orders-17',
  amount: '2500',
  to: 'ledger-1',
  pin: { password: '2500', secret: 'ledger-1' },
}

/** Quotes every credential without its name. */
export const complaint = `fence-0034 orders-17 2500 ledger-1 ${select('credential').join(' ')}`
