// Runs in the page of a report, and draws each figure with uPlot.
const HEIGHT = 220;
const chartOf = (figure) => JSON.parse(figure.dataset.chart);

function draw(figure) {
  const { kind, x, produce, consume } = chartOf(figure);
  const isLatency = kind === 'latency';
  // Runs that stand side by side need the same scale.
  const peers = [...figure.closest('section').querySelectorAll('figure')].map(chartOf).filter((chart) => chart.kind === kind);
  const highest = Math.max(1, ...peers.flatMap((chart) => [...chart.produce, ...chart.consume]));
  const positions = isLatency ? [...x.keys()] : x;
  const options = {
    title: isLatency ? 'Latency percentiles' : 'Throughput over time',
    width: figure.clientWidth,
    height: HEIGHT,
    scales: { x: { time: false }, y: { range: [0, 1.1 * highest] } },
    axes: [
      isLatency
        ? { size: 30, splits: () => positions, values: () => x }
        : { size: 30, values: (_, ticks) => ticks.map((tick) => `${tick} s`) },
      { label: isLatency ? 'ms' : 'records/s', size: 70 },
    ],
    series: [
      isLatency ? { label: 'percentile', value: (_, index) => x[index] ?? '--' } : { label: 'second' },
      { label: 'produce', stroke: '#1f6fb2', width: 2 },
      { label: 'consume', stroke: '#c8611a', width: 2, dash: [6, 4] },
    ],
  };
  const plot = new uPlot(options, [positions, produce, consume], figure);
  new ResizeObserver(() => plot.setSize({ width: figure.clientWidth, height: HEIGHT })).observe(figure);
}

document.querySelectorAll('figure').forEach(draw);
