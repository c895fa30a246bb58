import crypto from 'node:crypto'
import { promisify } from 'node:util'
import { each, failure } from '../cases.mjs'

const { subtle } = crypto.webcrypto
const data = Buffer.from('data')
const hex = (bytes) => Buffer.from(bytes).toString('hex')
const importRaw = (algorithm, usages) =>
  subtle.importKey('raw', Buffer.alloc(32, 7), algorithm, !/DF/.test(algorithm), usages)

await each({
  async 'digests and HMAC'(see) {
    const key = await importRaw({ name: 'hmac', hash: 'SHA-256' }, ['sign', 'verify'])
    const mac = await subtle.sign('HMAC', key, data)
    see(hex(await subtle.digest('sha-1', data)), hex(mac), key.type, key.algorithm.hash, `${key}`)
    see(await subtle.verify('HMAC', key, mac, data), await subtle.verify('HMAC', key, data, data))
    see(Object.entries(await subtle.exportKey('jwk', key)).sort())
    return [await failure(() => subtle.digest('MD5', data)), crypto.KeyObject.from(key).type]
  },
  async derivation(see) {
    for (const name of ['PBKDF2', 'HKDF']) {
      const algorithm = { name, hash: 'SHA-256', salt: data, info: data, iterations: 3 }
      const key = await importRaw(name, ['deriveBits'])
      see(hex(await subtle.deriveBits(algorithm, key, 128)))
      see(await failure(() => subtle.deriveKey(algorithm, key, 'HKDF', false, ['deriveBits'])))
    }
    for (const algorithm of [{ name: 'ECDH', namedCurve: 'P-256' }, { name: 'X25519' }]) {
      const generate = () => subtle.generateKey(algorithm, true, ['deriveBits'])
      const [a, b] = [await generate(), await generate()]
      const raw = await subtle.exportKey('raw', b.publicKey)
      const agree = (own, other) => subtle.deriveBits({ ...algorithm, public: other }, own, 256)
      const imported = await subtle.importKey('raw', raw, algorithm, true, [])
      see(hex(await agree(a.privateKey, imported)) === hex(await agree(b.privateKey, a.publicKey)))
    }
  },
  async ciphers(see) {
    const block = Buffer.alloc(16, 1)
    for (const algorithm of [
      { name: 'AES-GCM', iv: block, additionalData: data },
      { name: 'AES-CBC', iv: block },
      { name: 'AES-CTR', counter: block, length: 64 },
    ]) {
      const key = await importRaw(algorithm.name, ['encrypt', 'decrypt'])
      const secret = await subtle.encrypt(algorithm, key, data)
      see(hex(secret), hex(await subtle.decrypt(algorithm, key, secret)))
      see(await failure(() => subtle.decrypt(algorithm, key, block)))
    }
    const wrapper = await importRaw('AES-KW', ['wrapKey'])
    return hex(await subtle.wrapKey('raw', wrapper, wrapper, 'AES-KW'))
  },
  // OpenSSL verifies these, so they check the keys and signatures that come from the seed.
  async signatures(see) {
    const curves = ['P-256', 'P-384', 'P-521', 'secp256k1'].map((namedCurve) => [
      'ec',
      { namedCurve },
    ])
    for (const [type, options] of [...curves, ['rsa', { modulusLength: 768 }], ['ed25519', {}]]) {
      const { privateKey, publicKey } = await promisify(crypto.generateKeyPair)(type, options)
      const hash = type === 'ed25519' ? null : 'sha512'
      const signature = crypto.sign(hash, data, privateKey)
      see(
        crypto.verify(hash, data, publicKey, signature),
        crypto.verify(hash, signature, publicKey, signature),
      )
    }
    const ecdsa = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' }
    const { privateKey, publicKey } = await subtle.generateKey(ecdsa, false, ['sign', 'verify'])
    see(await subtle.verify(ecdsa, publicKey, await subtle.sign(ecdsa, privateKey, data), data))
    return [
      privateKey.usages,
      publicKey.algorithm,
      await failure(() => subtle.exportKey('jwk', privateKey)),
    ]
  },
  async 'the range of randomFillSync'(see) {
    for (const range of [[4], [5], [-1], [2, 2], [2, 3], [0, -1], [Number.NaN], ['1']])
      see(await failure(() => crypto.randomFillSync(new Uint16Array(4), ...range)))
  },
})
