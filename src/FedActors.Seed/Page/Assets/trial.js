// The validation curve of automatic trees. After the run, the report shows it.
function drawTrial() {
  const losses = data.run?.trialLosses ?? [], last = losses.length - 1;
  $('trial').hidden = last < 1 || data.run.outcome === 'finished';
  if ($('trial').hidden) return;
  const low = Math.min(...losses), high = Math.max(...losses), best = losses.indexOf(low), right = widthOf('trial-chart') - 10;
  const x = tree => plot.left + (right - plot.left) * tree / last, y = loss => 102 - 92 * (loss - low) / (high - low || 1);
  const label = (left, top, anchor, text) => shape('text', { x: left, y: top, 'text-anchor': anchor }, text);
  const points = losses.map((loss, tree) => `${x(tree).toFixed(1)} ${y(loss).toFixed(1)}`);
  $('trial-chart').replaceChildren(
    label(plot.left - 6, 16, 'end', high.toPrecision(3)), label(plot.left - 6, 106, 'end', low.toPrecision(3)),
    label(plot.left, 122, 'start', 'tree 0'), label(right, 122, 'end', grouped(last)),
    shape('path', { class: 'line whole', d: `M${points.join('L')}` }),
    shape('line', { class: 'mark', x1: x(best), x2: x(best), y1: 10, y2: 102 }));
  $('trial-best').textContent = `Lowest so far: ${metricText(low, 'loss')} after ${counted(best, 'tree')}.`;
}
