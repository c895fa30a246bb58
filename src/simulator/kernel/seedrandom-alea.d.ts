declare module 'seedrandom/lib/alea.js' {
  /** The carry `c` and the last three outputs of the Alea random number generator. */
  interface AleaState {
    c: number
    s0: number
    s1: number
    s2: number
  }
  interface Alea {
    /** A multiple of 2⁻³² in [0, 1). */
    (): number
    state(): AleaState
  }
  export default function alea(seed: string, options: { state: true | AleaState }): Alea
}
