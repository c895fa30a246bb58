exports.send = () => 'real'
