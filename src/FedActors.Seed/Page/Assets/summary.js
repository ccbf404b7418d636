// The list of runs, the heading, the alarms and the headline numbers.

// A run of analyses has no fixed number of rounds.
// A run with a million rounds or more is meant to be stopped, so its limit says nothing about its end.
const hasLimit = each => each?.roundsMax > 0 && each.roundsMax < 1e6;
const roundsOf = each => `${grouped(each.committed)}${hasLimit(each) ? ` of ${grouped(each.roundsMax)}` : ''}`;

function runCard(each) {
  const { label, colour } = each.badge, isActive = !['ended', 'queued'].includes(each.phase);
  const facts = [
    each.phase !== 'queued' && (hasLimit(each) ? `${roundsOf(each)} rounds` : counted(each.committed, 'round')),
    each.isConcurrent && isActive && 'concurrent',
  ];
  const added = each.createdAt && new Date(each.createdAt).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' });
  const badge = element('span', label, { class: `state ${colour}` });
  return holding(
    element('button', null, { type: 'button', 'data-run': each.runId, 'aria-current': each.runId === run }),
    holding(element('span', null, { class: 'top' }), element('strong', each.runId), badge),
    isActive && hasLimit(each) ? element('progress', null, { value: each.committed / each.roundsMax, 'aria-hidden': true }) : '',
    element('small', facts.filter(Boolean).join(', ')), added ? element('small', added) : '');
}

function drawRuns() {
  const all = data.runs ?? [], focused = document.activeElement?.dataset?.run;
  // A site sees only the active runs, so it needs no list if there is just one.
  document.querySelector('nav').hidden = all.length < (data.reader ? 2 : 1);
  $('run-count').textContent = `Runs (${grouped(all.length + (data.moreRuns ?? 0))})`;
  $('runs').replaceChildren(...all.map(runCard));
  $('more-runs').replaceChildren(...(data.moreRuns ? richText(`\`fedactors runs\` lists ${grouped(data.moreRuns)} more.`) : []));
  if (focused) [...$('runs').children].find(card => card.dataset.run === focused)?.focus();
}

function drawBar() {
  const region = data.regionOf ? `, a region of ${data.regionOf}` : '';
  $('where').textContent = `federation ${data.federation}, seed node ${data.seed}${region}`;
  $('viewer').textContent = data.reader ? `Site ${data.reader}` : 'Operator view';
  const isTroubled = data.alarms.length || (data.run?.isFailing && !data.isInactive)
    || data.runs?.some(each => each.isFailing && each.phase !== 'ended') || (data.standing === 'no-leader' && data.mayWish);
  const progress = hasLimit(data.run) ? `${data.run.committed}/${data.run.roundsMax} ` : '';
  const site = data.reader ? ` – site ${data.reader}` : '';
  document.title = `${isTroubled ? '⚠ ' : ''}${progress}${run ?? data.federation}${site}`;
}

// Under automatic pacing, the round's own deadline is only the upper limit run.deadline-max.
function roundEndText(open) {
  if (isAsynchronous()) return '';
  if (!isAutoPaced()) return `; the deadline is in ${duration(open.secondsLeft)}`;
  if (data.pacing.seconds) return `; automatic pacing aims at ${duration(data.pacing.seconds)} for this round`;
  return data.run.isStudy ? '' : '; automatic pacing is still measuring the sites';
}

function openRoundText() {
  const open = data.run?.round, namesOf = test => listed(allSites().filter(test).map(site => site.name));
  const working = namesOf(site => site.state === 'working'), late = namesOf(site => site.isLate && site.status.attention !== 'missing');
  const behind = late ? `Still working for an earlier round: ${late}.` : '';
  if (!open) return behind;
  const waiting = open.counted >= open.wanted || !working ? '' : ` Waiting for ${working}${roundEndText(open)}.`;
  const purpose = data.run.purpose ? ` (${data.run.purpose})` : '';
  const count = isAsynchronous() ? `${open.counted} of ${Math.max(open.counted, open.wanted)} updates have arrived`
    : `${open.counted} of ${open.asked} sites have responded${open.wanted < open.asked ? `, and ${open.wanted} are enough` : ''}`;
  return `Round ${grouped(open.round)}${purpose}: ${count}.${waiting} ${behind}`.trim();
}

function detailText() {
  const objection = data.reader && data.sites[0]?.objection;
  return [
    chosen && run && chosen !== run ? `Run ${chosen} is not available, so this page shows run ${run}.` : '',
    data.run?.phase === 'queued' ? 'The run begins when the runs ahead of it have ended.' : sentence(data.run?.detail),
    data.run?.waitsFor ? `Waiting since ${new Date(data.run.since).toLocaleString()}.` : '',
    data.run?.waitEnds ? `The wait runs out at ${new Date(data.run.waitEnds).toLocaleString()}.` : '',
    objection ? sentence(`This site refuses the run: ${objection}`) : '',
    openRoundText(),
    data.run?.isStudy && hasEnded() && !data.run.isFailing && data.reader ? 'Only operators can see the report.' : '',
  ].filter(Boolean).join(' ');
}

function chooseBadge() {
  if (data.run) return [data.badge.label, data.badge.colour];
  if (data.standing === 'following') return ['Standby', ''];
  if (data.standing !== 'leading') return ['No leader', 'bad'];
  return data.isIdle ? ['No run', ''] : ['Starting', 'warn'];
}

function drawHead() {
  const shown = data.run;
  const [label, colour] = chooseBadge();
  $('title').textContent = run ?? data.federation;
  filled($('state'), label, { class: `state ${colour}` }).hidden = false;
  $('as-of').textContent = `Updated ${new Date().toLocaleTimeString()}`;
  $('progress').hidden = !shown || data.isInactive || hasEnded() || (!hasLimit(shown) && !shown.treesMax && shown.phase !== 'collecting');
  const share = hasLimit(shown) ? shown.committed / shown.roundsMax : shown?.treesMax ? shown.trees / shown.treesMax : null;
  if (share === null) $('progress').removeAttribute('value'); else $('progress').value = share;
  $('detail').replaceChildren(...(data.leaderAddress
    ? ['This seed node is a standby. The leader is at ', data.leaderAddress.startsWith('wss:')
      ? data.leaderAddress : element('a', data.leaderAddress, { href: data.leaderAddress }), '.']
    : richText(detailText()).filter(Boolean)));
  const advice = shown?.next ? `${hasEnded() && !shown.isFailing ? 'Next' : 'What to do'}: ${shown.next}.`
    : label !== 'No leader' ? ''
    : 'A standby takes over within seconds. If there is none, start one: `fedactors seed --kit DIR`.';
  $('next-step').replaceChildren(...richText(advice).filter(Boolean));
}

function drawAlarms() {
  $('alarms').hidden = !data.alarms.length;
  $('alarms').querySelector('ul').replaceChildren(...data.alarms.map(alarm => holding(
    element('li'), holding(element('strong'), ...richText(sentence(alarm.cause))),
    element('span', sentence(alarm.concerns), { class: 'soft' }),
    ...alarm.next ? [holding(element('span'), ...richText(sentence(`What to do: ${alarm.next}`)))] : [])));
}

// Each fact is a name, a value, a note and optionally a fraction for a bar.
function* roundFacts() {
  const recent = rounds.seconds.filter((_, i) => !rounds.skipped[i]).slice(-20), left = data.timeLeft ?? '';
  const { trees, treesMax, trialLosses } = data.run;
  // A trial model grows beyond the number of trees that the final model gets.
  if (trialLosses && trees < treesMax) {
    yield ['Trial trees', `${grouped(trees)} of ${grouped(treesMax)}`, 'validation rows choose how many the model keeps'];
  } else if (treesMax) {
    yield [data.run.countsSteps ? 'Steps' : 'Trees', `${grouped(trees)} of ${grouped(treesMax)}`, left];
  }
  yield ['Rounds', roundsOf(data.run), treesMax ? '' : left];
  if (!recent.length) return;
  yield ['Time per round', duration(median(recent)), `longest of the last ${recent.length}: ${duration(Math.max(...recent))}`];
}

function* modelFacts(lines) {
  // Prefer the seed node's series: it evaluates every model, and the sites only some.
  const line = lines.find(each => each.on === 'seed') ?? lines[0], about = data.isApproximate ? '≈ ' : '';
  if (data.result && line?.on !== 'seed') {
    yield [titleOf(measure), about + metricText(data.result.value), data.result.basis];
  } else if (line) {
    // After the run, show the exported model, which may not be the last one.
    // Its validation loss can include sites that scored it later.
    const isRescored = measure === validationLoss && data.best?.by === measure;
    const best = isRescored ? [data.best.round, data.best.value] : line.points.find(each => each[0] === data.best?.round);
    const [round, value] = (hasEnded() && best) || line.points.at(-1);
    const isMixed = line.on === 'sites' && !data.isPooled;
    const note = `${isMixed ? 'up to ' : ''}round ${grouped(round)}, ${sourceOf(line)}`;
    yield [titleOf(measure), (isMixed ? about : '') + metricText(value), note];
  }
  // A run of trees has no series by round, only the metrics of its latest tree.
  for (const metric of data.run.treesMax ? ['accuracy', 'loss'].filter(name => isNumber(data.run[name])) : []) {
    yield [titleOf(metric), metricText(data.run[metric], metric), `${counted(data.run.trees, 'tree')}, ${sources.sites}`];
  }
  const own = data.reader && allSites()[0]?.judged.at(-1);
  if (own) yield [`${titleOf(measure)} at this site`, about + metricText(own[1]), `round ${grouped(own[0])}, on its test rows`];
  if (!data.best) return;
  const { by, round, value } = data.best;
  const source = by === validationLoss ? 'validation'
    : data.run.measuredOn === 'test' ? 'seed' : data.sitesHidden || !metricTitles.has(by) ? 'sites' : 'best';
  yield ['Best model', `round ${grouped(round)}`, `${titleOf(by)} ${metricText(value, by)}, ${sources[source]}`];
}

function* privacyFacts() {
  const { epsilon, epsilonMax, delta } = data.run, spent = data.spent;
  if (isNumber(epsilon)) {
    const share = epsilon / epsilonMax;
    yield ['Privacy budget used', `${Math.round(100 * share)} %`, `ε ${epsilon.toFixed(2)} of ${epsilonMax}, δ ${delta}`, share];
  }
  if (spent) {
    const whose = `${counted(spent.updates, 'update')} from ${spent.site}${data.reader ? '' : ', the highest of all sites'}`;
    yield ['Example-level privacy', `ε ${spent.epsilon.toFixed(2)}`, `δ ${spent.delta}, for ${whose}`];
  }
}

function* siteFacts() {
  if (!data.siteCount) return;
  const refusing = allSites().filter(site => site.objection).length;
  yield hasEnded() ? ['Sites', grouped(data.siteCount)] : [
    'Sites responding', `${grouped(data.siteCount - data.silentCount)} of ${grouped(data.siteCount)}`,
    refusing ? `${refusing} ${refusing > 1 ? 'refuse' : 'refuses'} the run's model` : ''];
}

function drawFacts(lines) {
  const facts = [...(data.run ? [...modelFacts(lines), ...roundFacts(), ...privacyFacts()] : []), ...siteFacts()];
  $('facts').replaceChildren(...facts.map(([name, value, note, share]) => {
    const body = element('dd', value);
    if (share !== undefined) body.append(element('progress', null, { value: Math.min(1, share), 'aria-label': name }));
    if (note) body.append(element('small', note));
    return holding(element('div', null, { class: 'fact' }), element('dt', name), body);
  }));
}

function drawQuality() {
  $('quality').hidden = !data.quality;
  if (!data.quality) return;
  const { lead, warnings, tables, notes } = data.quality, soft = text => text ? element('p', text, { class: 'soft' }) : '';
  const row = (name, cells, attributes) => holding(element('tr'), ...cells.map(cell => element(name, cell, attributes)));
  const grid = table => holding(element('div', null, { class: 'scroll' }), holding(
    element('table', null, { 'aria-label': table.title }), holding(element('thead'), row('th', table.header, { scope: 'col' })),
    holding(element('tbody'), ...table.rows.map(cells => row('td', cells)))));
  $('quality').lastChild.replaceChildren(
    element('p', lead), ...warnings.map(warning => holding(element('p'), element('strong', `Warning: ${warning}`))),
    ...tables.flatMap(table => [grid(table), soft(table.note)]), ...notes.map(soft));
}

// The list is a sidebar on wide screens, and starts collapsed on narrow ones.
const isWide = matchMedia('(min-width: 1000px)');
$('run-list').open = isWide.matches;
isWide.addEventListener('change', () => { $('run-list').open = isWide.matches; });

$('runs').addEventListener('click', event => {
  const clicked = data.runs.find(each => each.runId === event.target.closest('button')?.dataset.run);
  if (!clicked) return;
  chosen = clicked.isCurrent ? null : clicked.runId;
  const query = chosen ? `?${new URLSearchParams({ run: chosen })}` : '';
  history.replaceState(null, '', `${location.pathname}${query}${location.hash}`);
  poll();
});
