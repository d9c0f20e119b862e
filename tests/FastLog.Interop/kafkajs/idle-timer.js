'use strict'
// kafkajs 2.2.4 checks each connection's queue of requests every millisecond, even when it is empty. The scripts that
// run as a background load stop that timer while no request waits. The scenarios use the client as it is released.
const { prototype } = require('kafkajs/src/network/requestQueue')

const schedule = prototype.scheduleCheckPendingRequests
prototype.scheduleCheckPendingRequests = function () {
  if (this.pending.length > 0) schedule.call(this)
}
