// @platformatic/kafka needs it, and Node.js 20 lacks it.
if (!('withResolvers' in Promise)) {
  const withResolvers = (): object => {
    const deferred = {};
    const promise = new Promise((resolve, reject) => Object.assign(deferred, { resolve, reject }));
    return Object.assign(deferred, { promise });
  };
  Object.assign(Promise, { withResolvers });
}
