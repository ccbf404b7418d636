// The chart of a metric by round.
const plot = { left: 58, top: 10, bottom: 270, right: 0 }, labelsMax = 6;
const widthOf = id => Math.max(280, $(id).clientWidth || 800);
const firstShown = () => Math.max(1, +$('range').value ? (rounds.numbers.at(-1) ?? 1) - $('range').value : 1);

function ticks(low, high, count) {
  const rough = (high - low) / count || 1, power = 10 ** Math.floor(Math.log10(rough)), found = [];
  const step = [1, 2, 2.5, 5, 10].find(each => each * power >= rough) * power;
  for (let tick = Math.ceil(low / step - 1e-6) * step; tick <= high + step / 1e6; tick += step) {
    found.push(Math.abs(tick) < step / 1e6 ? 0 : tick);
  }
  return found;
}

// An axis fitted to the data makes one misclassified row look like a collapse. Unless the reader zooms, a score's axis
// therefore spans at least 0.5 to 1, and any other axis includes zero.
function axisRange(values) {
  let low = values.reduce((a, b) => Math.min(a, b), Infinity), high = values.reduce((a, b) => Math.max(a, b), -Infinity);
  if (!$('zoom').checked) {
    [low, high] = isScore(measure) ? [Math.min(0.5, Math.floor(low * 10) / 10), 1] : [Math.min(0, low), Math.max(0, high)];
  }
  return high - low > 1e-6 ? [low, high] : [low - 0.05, high + 0.05];
}

function* axes(x, y, low, high, first, last) {
  const levels = ticks(low, high, 5), factor = isPercentage(measure) ? 100 : 1, step = (levels[1] - levels[0] || 1) * factor;
  const digits = [0, 1, 2, 3, 4, 5].find(each => Math.abs(step * 10 ** each - Math.round(step * 10 ** each)) < 1e-6) ?? 6;
  for (const tick of levels) {
    const label = Math.abs(tick) >= 1e5 ? tick.toExponential(0) : (tick * factor).toFixed(digits) + (factor > 1 ? ' %' : '');
    yield shape('line', { class: 'grid', x1: plot.left, x2: plot.right, y1: y(tick), y2: y(tick) });
    yield shape('text', { class: 'level', x: plot.left - 6, y: y(tick) + 4, 'text-anchor': 'end' }, label);
  }
  yield shape('text', { x: 0, y: 292 }, 'round');
  for (const tick of ticks(first, last, widthOf('chart') / 130).filter(Number.isInteger)) {
    yield shape('text', { x: x(tick), y: 292, 'text-anchor': x(tick) > plot.right - 20 ? 'end' : 'middle' }, grouped(tick));
  }
}

// Labels the ends of lines with site names, moved apart so that they do not overlap.
function* endLabels(lines, y) {
  const labels = lines.map(line => ({ line, at: y(line.points.at(-1)[1]) + 4 })).toSorted((a, b) => a.at - b.at), height = 14;
  labels.forEach((label, i) => {
    const lowest = plot.bottom - (labels.length - 1 - i) * height;
    label.at = Math.min(Math.max(label.at, (labels[i - 1]?.at ?? 0) + height), lowest);
  });
  for (const { line, at } of labels) {
    const name = line.site.name.length > 12 ? `${line.site.name.slice(0, 11)}…` : line.site.name;
    yield shape('text', { class: 'site', x: plot.right + 6, y: at, 'font-weight': line.isPicked ? 700 : 400 }, name);
  }
}

function drawLines(whole, own, first, last) {
  const labelled = own.length <= labelsMax ? own : own.filter(line => line.isPicked);
  plot.right = widthOf('chart') - 10 - 7.5 * Math.max(0, ...labelled.map(line => Math.min(12, line.site.name.length)));
  const [low, high] = axisRange([...whole, ...own].flatMap(line => line.points.map(point => point[1])));
  const x = round => plot.left + (plot.right - plot.left) * (round - first) / Math.max(1, last - first);
  const y = value => plot.bottom - (plot.bottom - plot.top) * (value - low) / (high - low);
  // Keep one point in four pixels. Recent rounds are denser, which would make that end of a line look noisier.
  const column = point => Math.floor(x(point[0]) / 4);
  const thinned = all => all.filter((point, i) => i === 0 || i === all.length - 1 || column(point) > column(all[i - 1]));
  const path = all => all.length === 1 ? `M${x(all[0][0]) - 8} ${y(all[0][1])}h8`
    : thinned(all).map((point, i) => `${i ? 'L' : 'M'}${x(point[0]).toFixed(1)} ${y(point[1]).toFixed(1)}`).join('');
  const opacity = picked.length ? 0.25 : Math.max(0.2, Math.min(0.7, 10 / own.length)), marked = x(rounds.numbers[mark]);
  $('chart').replaceChildren(
    ...axes(x, y, low, high, first, last),
    ...own.filter(line => !line.isPicked).map(line => shape('path', { class: 'line site', opacity, d: path(line.points) })),
    ...whole.toReversed()
      .map(line => shape('path', { class: `line whole${line.isSecond ? ' second' : ''}`, d: path(line.points) })),
    ...own.filter(line => line.isPicked).map(line => shape('path', { class: 'line site picked', d: path(line.points) })),
    ...endLabels(labelled, y),
    ...(marked >= plot.left ? [shape('line', { class: 'mark', x1: marked, x2: marked, y1: plot.top, y2: plot.bottom })] : []));
}

function drawLegend(whole, own) {
  const at = Math.min(mark ?? Infinity, rounds.numbers.length - 1), round = rounds.numbers[at];
  const value = points => (data.isApproximate ? '≈ ' : '') + metricText(points.findLast(point => point[0] <= round)?.[1]);
  const entry = (key, name, points) =>
    holding(element('li'), element('i', null, { class: `key ${key}` }), `${name} `, element('b', points ? value(points) : ''));
  const nameOf = line => ['best', 'seed', 'validation'].includes(line.on) || isPartial(line) ? capitalised(sourceOf(line))
    : line.on === 'train' ? 'All sites, training rows' : 'All sites, test rows';
  const named = own.filter(line => line.isPicked || own.length === 1);
  $('lines').replaceChildren(
    ...whole.map(line => entry(line.isSecond ? 'second' : '', nameOf(line), line.points)),
    ...named.map(line => entry(line.isPicked ? 'site picked' : 'site', `${line.site.name}, test rows`, line.site.judged)),
    ...(named.length < own.length ? [entry('site', 'Single sites, test rows (select one in the table to highlight it)')] : []));
  const updates = isNumber(rounds.counted[at]) ? `. Updates counted: ${updatesText(at)}` : '';
  const result = rounds.skipped[at] ? 'ran without this region' : `took ${duration(rounds.seconds[at])}${updates}`;
  const text = `Round ${grouped(round)} ${result}.`;
  // Assigning unchanged text would make screen readers repeat it.
  if ($('point').textContent !== text) $('point').textContent = text;
}

function missingLinesText(hasRunLine) {
  if (data.metricsProblem) return data.metricsProblem;
  if (data.sitesHidden) {
    const cause = data.sitesHidden === 'masked' ? 'Updates are masked' : 'The run uses differential privacy';
    const outlook = hasRunLine || hasEnded() ? '' : ' They are pooled when the run ends.';
    return `${cause}, so sites do not report their own metrics.${outlook}`;
  }
  if (data.reader || !allSites().some(site => site.judged.length)) return '';
  const missing = allSites().filter(site => !site.judged.length && site.counted > 1);
  const explain = (some, reason) => some.length ? `No line for ${listed(some.map(site => site.name))}: ${reason}. ` : '';
  return explain(missing.filter(site => !site.isRegion), 'the site\'s policy withholds its metrics, or it has no test rows')
    + explain(missing.filter(site => site.isRegion), 'a region\'s sites are shown on the region\'s own dashboard');
}

function drawChart(lines) {
  const last = rounds.numbers.at(-1) ?? 0, first = firstShown(), hasMetric = data.measures.length > 0 && last > 1;
  // Masked runs and stored runs may have only one final value, which is not worth a chart.
  const series = [...lines.map(line => line.points), ...allSites().map(site => site.judged)];
  const hasChart = hasMetric && series.some(points => points.length > 1);
  $('curve').hidden = data.run?.isStudy || (!hasMetric && !(data.sitesHidden && last) && !data.metricsProblem);
  for (const id of ['lines', 'choices']) $(id).hidden = !hasMetric;
  for (const id of ['chart', 'range', 'zoom-label', 'point']) $(id).toggleAttribute('hidden', !hasChart);
  $('hidden-sites').textContent = missingLinesText(lines.length > 0)
    + (!hasChart && hasEnded() && measure !== 'loss' && data.measures.includes('loss') && !data.sitesHidden && !data.reader
      ? 'Only the final value of this metric is stored. Select Loss to see the training curve.' : '');
  $('curve-ends').textContent = hasChart ? (data.curveEnds ?? []).join(' ') : '';
  $('curve-title').textContent = !hasMetric ? 'Model quality'
    : `${titleOf(measure)} ${hasChart ? 'by round' : `of the ${hasEnded() ? 'final' : 'latest'} model`}`;
  if (!hasMetric) return;
  if ([...$('measure').options].map(option => option.value).join() !== data.measures.join()) {
    $('measure').replaceChildren(...data.measures.map(name => element('option', titleOf(name), { value: name })));
  }
  $('measure').value = measure;
  const clipped = line => {
    const from = line.points.findIndex(point => point[0] >= first);
    const points = from < 0 ? [] : line.points.slice(Math.max(0, from - 1));
    return points.length ? [{ ...line, points: points.map(([round, value]) => [Math.max(round, first), value]) }] : [];
  };
  const own = allSites()
    .flatMap(site => clipped({ site, isPicked: !!data.reader || picked.includes(site.client), points: site.judged }));
  drawLines(lines.flatMap(clipped), own, first, last);
  drawLegend(lines, hasChart || data.reader ? own : []);
}

function moveMark(to) {
  mark = to;
  drawChart(runLines());
}

$('measure').addEventListener('change', event => {
  wantedMeasure = event.target.value;
  history.replaceState(null, '', `#${wantedMeasure}`);
  poll();
});
for (const id of ['range', 'zoom']) $(id).addEventListener('change', () => moveMark(null));
$('chart').addEventListener('pointermove', event => {
  const share = (event.clientX - $('chart').getBoundingClientRect().left - plot.left) / (plot.right - plot.left);
  const at = firstShown() + share * (rounds.numbers.at(-1) - firstShown()), distance = i => Math.abs(rounds.numbers[i] - at);
  moveMark(rounds.numbers.reduce((best, _, i) => distance(i) < distance(best) ? i : best, 0));
});
$('chart').addEventListener('pointerleave', () => moveMark(null));
$('chart').addEventListener('focus', () => $('point').setAttribute('aria-live', 'polite'));
$('chart').addEventListener('blur', () => { $('point').removeAttribute('aria-live'); moveMark(null); });
$('chart').addEventListener('keydown', event => {
  const step = { ArrowLeft: -1, ArrowRight: 1, PageDown: -10, PageUp: 10, Home: -Infinity, End: Infinity }[event.key];
  if (step === undefined) return;
  event.preventDefault();
  moveMark(Math.min(Math.max((mark ?? rounds.numbers.length - 1) + step, 0), rounds.numbers.length - 1));
});
