import { clone } from '../../../simulator/data/clone.ts'

/**
 * The standard globals that answers commonly use and a bare JavaScript realm lacks. They are
 * written in JavaScript because no object of the host may enter the sandbox.
 */
export const webGlobals = {
  structuredClone: clone,

  TextEncoder: class {
    encode(text = ''): Uint8Array {
      const latin1 = unescape(encodeURIComponent(text))
      return new Uint8Array(latin1.length).map((_, index) => latin1.charCodeAt(index))
    }
  },

  TextDecoder: class {
    decode(input: Uint8Array | ArrayBuffer = new Uint8Array()): string {
      let latin1 = ''
      for (const byte of input instanceof Uint8Array ? input : new Uint8Array(input))
        latin1 += String.fromCharCode(byte)
      return latin1.replace(multiByteSequence, decodeSequence)
    }
  },
}

/** A UTF-8 lead byte with its continuation bytes, or any other byte beyond ASCII. */
const multiByteSequence =
  /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{1,2}|[\xf0-\xf4][\x80-\xbf]{1,3}|[\x80-\xff]/g

/** Malformed input, such as the end of a torn write, becomes the replacement character. */
function decodeSequence(latin1: string): string {
  try {
    return decodeURIComponent(escape(latin1))
  } catch {
    return '\uFFFD'
  }
}
