module.exports = ['before', typeof require('node:os').EOL]
