const Bluebird = require(process.env.VERSION)

new Bluebird((resolve) => setTimeout(resolve, 1000)).timeout(1001).done()
