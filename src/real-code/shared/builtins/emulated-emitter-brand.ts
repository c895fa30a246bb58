/** Marks the `EventEmitter` of programs, for code that must not load the whole runtime. */
export const emulatedEmitterBrand: unique symbol = Symbol('lightcone.emulatedEmitter')
