import { early } from './syntax.node.mjs'

export let count = await new Promise((resolve) => setTimeout(resolve, 1, 10))
export const more = () => (count += early())
export default 'default'
