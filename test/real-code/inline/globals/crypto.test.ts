import nodeCrypto, { type webcrypto } from 'node:crypto'
import { promisify, types } from 'node:util'
import { crash, ms } from 'lightcone'
import { expect, it } from 'vitest'
import { runOnce } from '../run-once.ts'

const { subtle } = nodeCrypto
const data = Buffer.from('data')
const block = Buffer.alloc(16, 1)
const hmac = { name: 'HMAC', hash: 'SHA-256' }
const gcm = { name: 'AES-GCM', iv: block, length: 256 }
const ecdsa = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' }
const rsa = { modulusLength: 768, publicExponent: Uint8Array.of(1, 0, 1), hash: 'SHA-256' }
const derivation = { hash: 'SHA-256', salt: data, info: data, iterations: 3 }

type Algorithm = webcrypto.AlgorithmIdentifier
const importRaw = (algorithm: Algorithm, ...usages: webcrypto.KeyUsage[]) =>
  subtle.importKey('raw', Buffer.alloc(32, 7), algorithm, !/DF/.test(`${algorithm}`), usages)
const generatePair = (algorithm: object, ...usages: webcrypto.KeyUsage[]) =>
  subtle.generateKey(algorithm as Algorithm, true, usages) as Promise<webcrypto.CryptoKeyPair>
const describeKey = (key: webcrypto.CryptoKey) => [
  types.isCryptoKey(key),
  key.type,
  key.algorithm,
  key.usages,
  key.extractable,
]
const encryptWith = async (algorithm: { name: string; [parameter: string]: unknown }) =>
  subtle.encrypt(algorithm, await importRaw(algorithm.name, 'encrypt'), Buffer.alloc(40))

async function signAndVerify(algorithm: { readonly name: string }) {
  const { privateKey, publicKey } = await generatePair(algorithm, 'sign', 'verify')
  const signature = await subtle.sign(algorithm, privateKey, data)
  const verify = (signed: Buffer) => subtle.verify(algorithm, publicKey, signature, signed)
  return [await verify(data), await verify(block), describeKey(privateKey), describeKey(publicKey)]
}

const outerPair = await generatePair(ecdsa, 'sign', 'verify')

const probes: Record<string, () => Promise<unknown>> = {
  digest: () => subtle.digest('SHA-256', data),
  HMAC: async () => subtle.sign('HMAC', await importRaw(hmac, 'sign'), data),
  'AES-GCM': () => encryptWith(gcm),
  'AES-CBC': () => encryptWith({ name: 'AES-CBC', iv: block }),
  'AES-CTR': () => encryptWith({ name: 'AES-CTR', counter: block, length: 64 }),
  ECDSA: () => signAndVerify(ecdsa),
  RSA: () => signAndVerify({ name: 'RSASSA-PKCS1-v1_5', ...rsa }),
  Ed25519: () => signAndVerify({ name: 'Ed25519' }),
  'a new secret': async () => describeKey(await subtle.generateKey(hmac, false, ['sign'])),
  deriveBits: async () =>
    subtle.deriveBits({ name: 'HKDF', ...derivation }, await importRaw('HKDF', 'deriveBits'), 64),
  async deriveKey() {
    const base = await importRaw('PBKDF2', 'deriveKey')
    const key = await subtle.deriveKey({ name: 'PBKDF2', ...derivation }, base, gcm, true, [
      'encrypt',
    ])
    return subtle.exportKey('jwk', key)
  },
  async unwrapKey() {
    const key = await importRaw('AES-KW', 'wrapKey', 'unwrapKey')
    const wrapped = await subtle.wrapKey('raw', key, key, 'AES-KW')
    return subtle.exportKey(
      'raw',
      await subtle.unwrapKey('raw', wrapped, key, 'AES-KW', gcm, true, ['encrypt']),
    )
  },
  'a public key from outside the run': () => subtle.exportKey('spki', outerPair.publicKey),
  'a private key from outside the run': () => subtle.exportKey('pkcs8', outerPair.privateKey),
  scrypt: () =>
    new Promise((resolve) =>
      nodeCrypto.scrypt('a', 'b', 16, { N: 16 }, (...results) => resolve(results)),
    ),
  pbkdf2: () => promisify(nodeCrypto.pbkdf2)('a', 'b', 2, 16, 'sha1'),
  hkdf: () => promisify(nodeCrypto.hkdf)('sha256', 'a', 'b', 'c', 16),
  checkPrime: () => promisify(nodeCrypto.checkPrime)(7n),
  async generateKeyPair() {
    const { privateKey, publicKey } = await promisify(nodeCrypto.generateKeyPair)('ed25519')
    return nodeCrypto.verify(null, data, publicKey, nodeCrypto.sign(null, data, privateKey))
  },
}

const invalidUses: typeof probes = {
  'an unknown hash': () => subtle.digest('MD5', data),
  'text in place of bytes': () => subtle.digest('SHA-256', 'text' as never),
  'a key for another use': async () => subtle.sign('HMAC', await importRaw(hmac, 'verify'), data),
  'a forged message': async () => subtle.decrypt(gcm, await importRaw(gcm, 'decrypt'), block),
  'a missing IV': () => encryptWith({ name: 'AES-GCM' }),
  'a short IV': () => encryptWith({ name: 'AES-CBC', iv: data }),
  'a use that the algorithm lacks': () => subtle.generateKey(hmac, true, ['encrypt']),
  'an invalid length of key': () => subtle.generateKey({ ...gcm, length: 64 }, true, ['encrypt']),
  'an invalid length of AES key': async () =>
    nodeCrypto.generateKey('aes', { length: 100 }, () => {}),
  'an invalid cost': async () => nodeCrypto.scrypt('a', 'b', 16, { N: 3 }, () => {}),
  'a missing callback': async () => Reflect.apply(nodeCrypto.scrypt, null, ['a', 'b', 16]),
}

async function simulate(probe: () => Promise<unknown>, seed = 1): Promise<unknown> {
  let result: unknown
  await runOnce(
    async () => {
      result = await probe()
    },
    { seed, diagnostics: 'off' },
  )
  return result
}

it.each(Object.entries(probes))("%s gives Node's result", async (_, probe) => {
  expect(await simulate(probe)).toStrictEqual(await probe())
})

it.each(Object.entries(invalidUses))("%s gives Node's error", async (_, use) => {
  const error = await simulate(() => use().catch(({ name, code }) => ({ name, code })))
  await expect(use()).rejects.toMatchObject({ name: Object(error).name, code: Object(error).code })
})

it('keys and signatures depend on the seed only', async () => {
  const draw = async () => [
    await subtle.exportKey('jwk', await subtle.generateKey(hmac, true, ['sign'])),
    await subtle.exportKey('jwk', (await generatePair(ecdsa, 'sign')).privateKey),
    Buffer.from(await subtle.sign(ecdsa, outerPair.privateKey, data)),
    nodeCrypto.generateKeySync('aes', { length: 128 }).export(),
  ]
  const [first, other] = [await simulate(draw), await simulate(draw, 2)] as unknown[][]
  expect(await simulate(draw)).toEqual(first)
  for (const [index, value] of first!.entries()) expect(other![index]).not.toEqual(value)
})

it('a crash drops the result of an operation', () =>
  runOnce(async (sim) => {
    const finished: string[] = []
    for (const name of ['a', 'b'])
      sim.node(name, () => subtle.digest('SHA-256', data).then(() => finished.push(name)))
    await sim.sleep(1)
    await sim.inject(crash('a'))
    await sim.sleep(ms(1))
    expect(finished).toEqual(['b'])
  }))

it.each<[string, () => Promise<unknown>]>([
  ['RSA-PSS', () => signAndVerify({ name: 'RSA-PSS', ...rsa, ...{ saltLength: 8 } })],
  [
    'RSA-OAEP',
    async () => {
      const { publicKey } = await generatePair({ name: 'RSA-OAEP', ...rsa }, 'encrypt', 'decrypt')
      return subtle.encrypt('RSA-OAEP', publicKey, data)
    },
  ],
  ['Ed448', () => generatePair({ name: 'Ed448' }, 'sign')],
  ['x448', async () => nodeCrypto.generateKeyPairSync('x448')],
])('%s is refused by name, even if the error is caught', (name, use) =>
  expect(simulate(() => use().catch(() => {}))).rejects.toMatchObject({
    name: 'UsageError',
    message: expect.stringContaining(name),
  }),
)
