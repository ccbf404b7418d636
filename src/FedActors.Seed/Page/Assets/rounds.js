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
      : [legendEntry('main', 'all selected sites responded'), legendEntry('warn-fill', 'some were late or missing')]),
    ...(rounds.skipped.includes(true, from) ? [legendEntry('faint', 'without this region')] : []));
}

// Attributes a site's delay to its rows if it has more than the next slowest site and a similar time per row.
function adviceFor(site, paces) {
  const own = paceOf(site).typical;
  const next = paces.filter(pace => pace.site !== site && pace.site.examples).toSorted((a, b) => b.typical - a.typical)[0];
  const larger = site.examples / next?.site.examples, slower = own / next?.typical;
  const cause = site.isRegion ? 'The region\'s own dashboard shows which of its sites is slow.'
    : larger >= 1.2 && slower > 1 && slower <= 1.5 * larger
      ? `It has more training rows: ${grouped(site.examples)} in ${duration(own)}, `
        + `against ${grouped(next.site.examples)} in ${duration(next.typical)} at ${next.site.name}.`
      : 'Check its machine and its network connection.';
  return richText(` ${cause}${data.run?.isStudy || isAsynchronous() ? ''
    : isAutoPaced() ? ' Automatic pacing decides how long each round waits for it.'
    : ' To give slow sites less work in the next run, set `run.task-sizing.enabled = true` and a shorter `run.deadline`.'}`);
}

function slowestText(isAnySilent) {
  const blocks = site => site.tasks.at(-1)?.[0] > data.run.committed && site.tasks.at(-1)[2] !== outcome.counted;
  const blocking = data.run?.isFailing && !data.reader ? allSites().filter(blocks) : [];
  if (blocking.length) {
    const names = element('strong', listed(blocking.map(site => site.name)));
    return [`Round ${grouped(data.run.committed + 1)} cannot complete without `, names, '.'];
  }
  const paces = allSites().map(site => ({ site, ...paceOf(site) })).filter(pace => isNumber(pace.typical));
  const delay = data.delay, slow = delay && sites.get(delay.client);
  if (slow) {
    const finding = ` finished last in ${delay.last} of the last ${delay.rounds} rounds. `
      + `The other sites waited ${duration(delay.seconds)} for it, ${Math.round(delay.share * 100)} % of the time.`;
    return [element('strong', slow.name), finding, ...adviceFor(slow, paces)];
  }
  const late = paces.filter(pace => pace.late > 1 && pace.late * 2 > pace.of).toSorted((a, b) => b.late - a.late)[0];
  if (late) {
    const finding = ` was late in ${late.late} of its last ${late.of} tasks.`;
    return [element('strong', late.site.name), finding, ...adviceFor(late.site, paces)];
  }
  const isKnown = paces.length > 1 && new Set(paces.flatMap(pace => pace.site.tasks.map(task => task[0]))).size > 5;
  return isKnown && !isAnySilent && !data.run?.isFailing ? ['No single site is delaying the rounds.'] : [];
}

function silentText(silent) {
  const [them, machines] = silent.length > 1 ? ['them', 'their machines are'] : ['it', 'its machine is'];
  const continues = data.run?.phase === 'collecting' && !data.run.detail ? `Rounds continue without ${them}. ` : '';
  const commands = new Set(silent.map(site => site.isRegion
    ? '`fedactors seed --kit DIR` restarts a region\'s seed node' : '`fedactors node --kit DIR` restarts a node'));
  return ['Missing: ', element('strong', listed(silent.map(site => `${site.name} (${absence(site)})`))),
    ...richText(`. ${continues}Check that ${machines} running; ${[...commands].join(', and ')}.`)];
}

function drawPace() {
  // A short run of analyses ends before its timing matters.
  $('pace').hidden = rounds.seconds.length < (data.run?.isStudy ? 20 : 1) || (data.run?.isStudy && hasEnded());
  if ($('pace').hidden) return;
  drawDurations();
  const silent = hasEnded() ? [] : allSites().filter(isSilent);
  $('slowest').replaceChildren(...slowestText(silent.length > 0));
  $('silent').replaceChildren(...(silent.length ? silentText(silent) : []));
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
