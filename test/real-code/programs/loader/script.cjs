#!/usr/bin/env node
implicit = (typeof implicit === 'undefined' ? 0 : implicit) + 1
exports.isSloppy = (function () {
  return this !== undefined
})()
exports.isMain = require.main === module
exports.hoisted = hoisted()
exports.computed = require(['./script', 'cjs'].join('.')) === exports
exports.dynamic = () => import('./cycle.mjs')
exports.name = require('path').relative(__dirname, __filename)
try {
  require('no-such-package')
} catch (error) {
  exports.missing = error.code
}
async function hoisted() {
  return 'hoisted'
}
