// The `Function` that simulated Node.js programs see. The native one creates functions that use the
// host's globals. Programs also reach it as `(() => {}).constructor`, so it replaces that property
// while a program's code runs.

/** Creates a function from the arguments of `Function`, with the running process's globals. */
type FunctionCompiler = (texts: readonly string[]) => object

let compile: FunctionCompiler

/** The compiler depends on the process, which depends on this module, so it is injected. */
export function setFunctionCompiler(compiler: FunctionCompiler): void {
  compile = compiler
}

export const ProgramFunction = new Proxy(Function, {
  apply: (_target, _self, texts) => compile(texts.map(String)),
  construct: (_target, texts, subclass) =>
    Object.setPrototypeOf(compile(texts.map(String)), subclass.prototype),
})
