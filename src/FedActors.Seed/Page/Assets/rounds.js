// The duration of rounds, the sites that delay them, the table of recent rounds and the log.
function drawDurations() {
  const recent = rounds.seconds.slice(-100), top = Math.max(...recent, 0.001), from = rounds.seconds.length - recent.length;
  const right = widthOf('times') - 10, width = (right - plot.left) / Math.max(recent.length, 20);
  const label = (x, y, anchor, text) => shape('text', { x, y, 'text-anchor': anchor }, text);
  const bars = recent.map((seconds, i) => {
    const at = from + i, isSkipped = rounds.skipped[at], height = isSkipped ? 4 : Math.max(1, 92 * seconds / top);
    const colour = isSkipped ? 'faint' : !isAsynchronous() && onTime(at) < rounds.asked[at] ? 'warn-fill' : 'main';
    const box = { x: plot.left + i * width, y: 102 - height, width: Math.max(1, width - 1), height };
    return holding(
      shape('rect', { fill: `var(--${colour})`, ...box }),
      shape('title', {}, `round ${rounds.numbers[at]}: ${isSkipped ? 'without this region' : duration(seconds)}`));
  });
  $('times').replaceChildren(
    label(plot.left - 6, 16, 'end', duration(top)), label(plot.left - 6, 106, 'end', '0 s'),
    shape('line', { class: 'grid', x1: plot.left, x2: right, y1: 102, y2: 102 }),
    label(plot.left, 122, 'start', `round ${grouped(rounds.numbers[from])}`),
    label(right, 122, 'end', recent.length > 20 ? grouped(rounds.numbers.at(-1)) : ''), ...bars);
  // A site may not learn whether the other sites' updates arrived.
  $('outcomes').replaceChildren(
    ...(data.reader || isAsynchronous() ? []
      : [legendEntry('main', 'all selected sites responded'), legendEntry('warn-fill', 'some gave no update in time')]),
    ...(rounds.skipped.includes(true, from) ? [legendEntry('faint', 'without this region')] : []));
}

function drawPace() {
  // A short run of analyses ends before its timing matters.
  $('pace').hidden = rounds.seconds.length < (data.run?.isStudy ? 20 : 1) || (data.run?.isStudy && hasEnded());
  if ($('pace').hidden) return;
  drawDurations();
  $('slowest').replaceChildren(...richText(data.slowest ?? '').filter(Boolean));
}

function drawRounds(lines) {
  $('rounds').hidden = !rounds.numbers.length || !!data.run?.isStudy;
  const from = Math.max(0, rounds.numbers.length - 10), recent = rounds.numbers.slice(from);
  // Sites evaluate only some models on their test rows, so choose a series that has a value for most rounds.
  const line = lines.find(each => each.on !== 'sites')
    ?? lines.find(each => 2 * each.points.filter(point => point[0] >= recent[0]).length >= recent.length);
  const values = new Map(line?.points);
  const has = { values: recent.some(round => values.has(round)), counted: rounds.counted.slice(from).some(isNumber) };
  $('round-rows').textContent = has.values ? `${titleOf(measure)}: ${sourceOf(line)}.` : '';
  for (const head of $('rounds').querySelectorAll('[data-list]')) head.hidden = !has[head.dataset.list];
  $('round-measure').textContent = titleOf(measure);
  $('rounds').querySelector('tbody').replaceChildren(...recent.map((round, i) => {
    const row = holding(element('tr'), element('td', grouped(round))), at = from + i;
    row.append(rounds.skipped[at] ? element('td', 'without this region', { class: 'soft', colspan: has.counted ? 2 : 1 })
      : element('td', duration(rounds.seconds[at])));
    if (has.counted && !rounds.skipped[at]) row.append(element('td', updatesText(at)));
    if (has.values) row.append(element('td', metricText(values.get(round))));
    return row;
  }).reverse());
}

function drawLog() {
  const list = $('news').querySelector('ol');
  $('news').hidden = !data.news.length;
  if (list.childElementCount === data.news.length && list.dataset.last === data.news.at(-1)?.at) return;
  list.dataset.last = data.news.at(-1)?.at;
  list.replaceChildren(...data.news.map(line => holding(
    element('li'), element('time', timeOf(new Date(line.at)), { datetime: line.at }),
    holding(element('span', null, { class: line.isError ? 'bad' : line.isBad ? 'warn' : '' }), ...richText(line.text),
      line.count > 1 ? element('small', ` (${grouped(line.count)} times)`, { class: 'soft' }) : ''),
  )).reverse());
}
