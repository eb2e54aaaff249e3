/**
 * Makes release 0.4 skip only the failing call wherever a dead letter cannot be replayed. One program can have failures of both kinds, and
 * then no release has its result. Each processor catches its own error, and reports it in a unit of work of its own, which rolls nothing back.
 */

/** Returns what `build` returns. Without dead letters, every call fails alone. */
export function withCallsFailingAlone<T>(streams, hasDeadLetters: boolean, build: () => T): T {
  const work = { detached: hasDeadLetters ? 0 : 1 };
  const ofApplication = new WeakSet<object>();
  const { addProcessor } = streams.Topology.prototype;
  const { process } = streams.KStream.prototype;
  streams.KStream.prototype.process = function (supplier, options) {
    const wrapped = failingAlone(supplier, work, () => null);
    ofApplication.add(wrapped);
    return process.call(this, wrapped, options);
  };
  streams.Topology.prototype.addProcessor = function (name, supplier, ...parents) {
    const wrapped = ofApplication.has(supplier) ? supplier : failingAlone(supplier, work, () => this.nodes.get(name));
    return addProcessor.call(this, name, wrapped, ...parents);
  };
  try {
    return build();
  } finally {
    streams.Topology.prototype.addProcessor = addProcessor;
    streams.KStream.prototype.process = process;
  }
}

function failingAlone(supplier, work: { detached: number }, nodeOf) {
  return (context) => {
    const { name = '', stores = [] } = nodeOf() ?? {};
    const isSuppress = name.startsWith('KTABLE-SUPPRESS');
    let isCalled = false;
    const detached = (run) => {
      work.detached++;
      run();
      work.detached--;
    };
    const forwardRow = (record) => {
      const key = isSuppress ? record.key : (record.key.key ?? record.key);
      const bytes = () => context.bytesOf([...stores][0], key, record.value.newValue);
      context.recordContext = { ...context.recordContext, stored: { timestamp: record.timestamp, bytes } };
      detached(() => context.forward(record));
    };
    const forward = (record, child) => {
      const isChange = record.value?.isLatest !== undefined;
      if (isChange && (isSuppress || !isCalled)) forwardRow(record);
      else if (name.startsWith('KTABLE-SOURCE') || processor.keepsWrites === true) detached(() => context.forward(record, child));
      else context.forward(record, child);
    };
    const unit = (recordContext, run) => detached(() => context.unit(recordContext, run));
    const processor = supplier(Object.create(context, { forward: { value: forward }, unit: { value: unit } }));
    return {
      ...processor,
      process(record) {
        isCalled = true;
        try {
          return processor.process(record);
        } catch (error) {
          if (work.detached === 0) throw error;
          return context.unit(context.recordContext, () => {
            throw error;
          });
        } finally {
          isCalled = false;
        }
      },
    };
  };
}
