// PageScriptTests runs each scene on a fresh page, whose source is `html`. A scene changes the seed node's response, waits for a poll, and checks the page.
const numbers = Array.from({ length: 12 }, (_, i) => i + 1), each = value => numbers.map(() => value);
const site = (client, name, examples, seconds) => ({ client, name, examples, state: 'idle', asked: 12, counted: 12, status: { text: 'idle', attention: 'none' }, taskSeconds: seconds, judged: [[2, 0.5], [4, 0.5]] });
const running = { label: 'Running', colour: 'main' };
const usual = () => ({
  badge: running,
  federation: 'trial', seed: 'seed-1', reader: '', mayWish: true, now: '2026-01-01T12:00:00Z', standing: 'leading', alarms: [], news: [], queued: [], measures: ['accuracy'], measure: 'accuracy', judged: [[4, 0.5]], heard: 1,
  run: { runId: 'trial', wish: 'run', phase: 'collecting', committed: 12, roundsMax: 62, measuredOn: 'test', badge: running },
  rounds: { numbers, seconds: each(2), asked: each(3), counted: each(3), values: each(0.75) },
  delay: { client: 1, seconds: 3.6, share: 0.52, rounds: 12, last: 11 }, siteCount: 3, silentCount: 0, sites: [site(0, 'anna', 47, 0.16), site(1, 'ben', 869, 0.58), site(2, 'carla', 223, 0.28)],
});
let seed, frame, posted, scene, askedAt, asked;
const failures = [], find = selector => frame.contentDocument.querySelector(selector), textOf = selector => find(selector).innerText.replace(/\s+/g, ' ');
const equal = (expected, found) => { if (expected !== found) failures.push(`${scene}: expected ${expected}, found ${found}`); };
const says = (selector, words) => { if (!textOf(selector).includes(words)) equal(words, textOf(selector)); };
const lacks = (selector, words) => { if (textOf(selector).includes(words)) equal(`no "${words}"`, textOf(selector)); };
const press = selector => { find(selector).focus(); find(selector).click(); return look(); };

window.answer = async (path, { body }) => {
  if (!seed) throw new TypeError('no answer');
  askedAt.push(performance.now());
  asked = path;
  if (body) posted = `${path} ${body}`;
  const query = new URLSearchParams(path.split('?')[1]), run = seed.runs?.find(each => each.runId === query.get('show')) ?? seed.run, isKnown = query.get('run') === run.runId;
  if (path === 'v1/catalogue') return { ok: true, text: async () => JSON.stringify(seed.catalogue) };
  if (path.startsWith('v1/page/report')) return { ok: !!seed.files, status: seed.files ? 200 : 503, json: async () => ({ files: seed.files, isOfStudy: seed.run.isStudy, ...seed.downloads }) };
  const told = path.endsWith('next-run') ? { settings: `name = ${seed.run.runId}-2\n` } : { ...seed, run, isInactive: !!run.isInactive, ...(isKnown && { rounds: { numbers: [] } }) };
  return { ok: true, json: async () => structuredClone(told) };
};

async function look() {
  if (!frame) {
    frame = Object.assign(document.createElement('iframe'), { width: 390, srcdoc: html.replace('\'use strict\';', '$& window.fetch = parent.answer; window.confirm = () => true; history.replaceState = () => {};') });
    await new Promise(done => { frame.onload = done; document.body.append(frame); });
  }
  await new Promise(done => setTimeout(done, 2500));
}

// Checks at the widths of a laptop and a phone that nothing is cut off or overlaps, and that names are text.
async function checkLayout() {
  for (const width of [1280, 390]) {
    frame.width = width;
    await look();
    const page = frame.contentDocument, box = node => node.getBoundingClientRect(), chart = find('.timeline');
    for (const node of page.querySelectorAll('html, .scroll')) equal(node.clientWidth, node.scrollWidth);
    const row = box(find('.t-site svg')), lines = box(find('.t-rows > svg'));
    equal(true, row.width > width * 0.4 && row.height >= 16);
    equal([row.left, row.right].join(), [lines.left, lines.right].join());
    for (const axis of chart.querySelectorAll('.t-axis svg')) {
      const labels = [...axis.children].map(box).filter(label => label.width).toSorted((a, b) => a.left - b.left);
      equal(true, labels.length > 1 && labels.every((label, i) => !i || label.left > labels[i - 1].right));
    }
    equal(true, [...chart.querySelectorAll('b')].some(name => name.textContent === hostile && name.title === hostile));
    equal(null, find('img'));
  }
}

const scenes = {
  async 'what a node says about its machine stays text, and only a response with nodes has their table'() {
    await look();
    equal(true, find('#nodes').hidden);
    seed.nodes = { heads: ['node', 'device'], rows: [['anna', hostile]], notes: [`straggler ${hostile}: its machine is busy`] };
    await look();
    equal(hostile, find('#nodes td:last-child').textContent);
    says('#node-notes', 'its machine is busy');
    equal(null, find('img'));
  },
  async 'the timeline and the widest table of sites fit a laptop and a phone'() {
    seed.runs = [Object.assign(seed.run, { runId: hostile })];
    for (const one of seed.sites) Object.assign(one, { shares: [0.33, 0.33], testRows: 12345, asked: 1000, counted: 1000 });
    Object.assign(seed.sites[0], { name: hostile, status: { text: 'dropout for 45 s (silent until the run gave it up)', attention: 'missing' } });
    await look();
    for (const { chart } of timelines) {
      seed.timeline = { html: chart, page: 0, pages: 40, isCrowded: true };
      await checkLayout();
    }
    [find('#timeline-range').value, find('#timeline-find').value] = [10, 'a&b'];
    find('#timeline-next').click();
    equal('last=10&page=1&site=a%26b', asked.slice(asked.indexOf('last=')));
  },
  async 'the timeline of a report fits a laptop and a phone, and has a row for each site'() {
    await look();
    for (const { report } of timelines) {
      await new Promise(done => Object.assign(frame, { onload: done, srcdoc: report }));
      await checkLayout();
    }
    equal(1000, new Set([...frame.contentDocument.querySelectorAll('.t-site b')].map(name => name.title)).size);
  },
  async 'automatic pacing has no deadline, and counts late updates apart'() {
    Object.assign(seed, { pacing: { kind: 'automatic', seconds: 1.3 }, timeLeft: 'about 2 min left', news: [{ at: seed.now, text: 'waiting', count: 3 }] });
    Object.assign(seed.rounds, { asked: each(4), counted: each(5), carried: each(1), waits: [900, ...Array(11).fill(1)] });
    seed.run.round = { round: 13, asked: 2, counted: 1, wanted: 2, secondsLeft: 3600 };
    [seed.sites[0].state, seed.sites[1].isLate] = ['working', true];
    await look();
    says('#detail', 'Waiting for anna; automatic pacing aims at 1.3 s for this round. Still working for an earlier round: ben.');
    for (const part of ['#rounds', '#point']) says(part, '4 of 4, plus 1 late');
    says('#facts', 'about 2 min left');
    says('#news', 'waiting (3 times)');
    for (const words of ['deadline', '5 of 4', 'task-sizing']) lacks('main', words);
    seed.pacing = { kind: 'deadline' };
    await look();
    says('#detail', 'the deadline is in 60 min');
    seed.run.roundsMax = 1e6;
    await look();
    lacks('#facts', '12 of');
    seed.pacing = { kind: 'asynchronous' };
    await look();
    lacks('#rounds', 'of 4');
  },
  async 'the catalogue shows what is published, as text, and where sites disagree'() {
    const columns = [{ name: '<b>weight', type: 'number', unit: 'lb' }];
    seed.catalogue = {
      sites: [
        { name: 'anna', isOnline: true, dataSets: [{ name: 'heart', published: seed.now, columns }] },
        { name: 'ben', isOnline: false, dataSets: [] },
      ],
      disagreements: [{ dataSet: 'heart', column: 'weight', kind: 'unit', detail: 'kg or lb' }],
    };
    await look();
    await press('#catalogue-fold summary');
    for (const words of ['anna (online)', 'size withheld', '<b>weight number lb', 'ben (offline): nothing', 'kg or lb']) {
      says('#published', words);
    }
  },
  async 'the slowest site is named, and its table fits a phone'() {
    seed.slowest = '<b>ben finished last. Set `run.deadline = auto`.';
    await look();
    says('#slowest', '<b>ben finished last');
    says('#slowest code', 'run.deadline = auto');
    says('#sites', 'others waited 3.6 s');
    equal(find('#sites .scroll').clientWidth, find('#sites .scroll').scrollWidth);
  },
  async 'a study says for whom it waits, has no training charts, and ends with its report'() {
    Object.assign(seed, { measures: [], measure: null, judged: [], sitesHidden: 'masked', delay: null });
    Object.assign(seed.run, { isStudy: true, roundsMax: 0, purpose: 'glm: iteration 3', round: { round: 13, asked: 3, counted: 2, wanted: 3, secondsLeft: 20 } });
    seed.sites[1].state = 'working';
    await look();
    says('#state', 'Running');
    says('#detail', 'Round 13 (glm: iteration 3): 2 of 3 sites have responded. Waiting for ben');
    lacks('#facts', 'of 0');
    equal('true,true,true,true', ['#curve', '#pace', '#rounds', '#report'].map(id => find(id).hidden).join());
    Object.assign(seed.run, { phase: 'ended', round: null });
    await look();
    equal(true, find('#report').hidden);
    seed.files = { 'coefficients.csv': 'term\nage\n', 'index.html': '<h1>Odds ratios</h1>' };
    await look();
    equal('Odds ratios', find('#report iframe').contentDocument.body.innerText);
    equal('trial-report.html,trial-coefficients.csv', [...find('#files').children].map(link => link.download).join());
    seed.run = { ...usual().run, runId: 'next' };
    await look();
    equal(true, find('#report').hidden);
  },
  async 'an ended network offers its model, its report and its settings'() {
    Object.assign(seed.run, { phase: 'ended', round: null });
    Object.assign(seed, { files: { 'rounds.csv': 'round\n', 'index.html': '<h1>trial</h1>' }, downloads: { hasModel: true, settings: 'name = trial\n' } });
    await look();
    equal('trial-model.safetensors,trial-report.html,trial-settings.conf,trial-rounds.csv', [...find('#files').children].map(link => link.download).join());
    equal('v1/runs/trial/model.safetensors', find('#files a').getAttribute('href'));
    equal('false,true', ['#report', '#report iframe'].map(id => find(id).hidden).join());
  },
  async 'a run of trees shows how many are done and how good they are'() {
    Object.assign(seed, { measures: [], measure: null, judged: [] });
    Object.assign(seed.run, { isStudy: true, roundsMax: 0, trees: 4, treesMax: 20, accuracy: 0.8, loss: null });
    seed.timeLeft = 'about 96 s left';
    await look();
    says('#facts', 'Accuracy 80.0 % 4 trees, on the sites\' test rows Trees 4 of 20 about 96 s left');
    equal(0.2, find('#progress').value);
  },
  async 'automatic trees show their validation curve'() {
    Object.assign(seed, { measures: [], measure: null, judged: [] });
    Object.assign(seed.run, { isStudy: true, roundsMax: 0, trees: 3, treesMax: 1000, trialLosses: [0.7, 0.6, 0.5, 0.55] });
    await look();
    says('#trial', 'after 2 trees');
    says('#facts', 'Trial trees 3 of 1000');
    equal(4, find('#trial-chart path').getAttribute('d').split('L').length);
    Object.assign(seed.run, { trees: 2, treesMax: 2 });
    await look();
    says('#facts', 'Trees 2 of 2');
  },
  async 'the page asks again when the seed says'() {
    seed.askInMillis = 700;
    await look();
    equal('7,7,7', askedAt.slice(1, 4).map((at, i) => Math.round((at - askedAt[i]) / 100)).join());
  },
  async 'a failing run has a readable badge and a warning in its title'() {
    Object.assign(seed, { badge: { label: 'Failing', colour: 'bad' }, run: { ...seed.run, isFailing: true } });
    await look();
    says('#state', 'Failing');
    equal(getComputedStyle(find('#pace')).backgroundColor, getComputedStyle(find('.state')).color);
    equal('⚠ 12/62 trial', frame.contentDocument.title);
  },
  async 'some sites are not called all, and example privacy has its figure'() {
    Object.assign(seed, { judgedBy: 1, spent: { site: 'anna', updates: 12, epsilon: 2.885, delta: 1e-5 } });
    await look();
    says('#lines', 'On the test rows of 1 of 3 sites 50.0 %');
    lacks('#lines', 'All sites, test rows');
    says('#facts', 'for 12 updates from anna, the highest of all sites');
  },
  async 'figures are those of the last round'() {
    await look();
    says('#facts', '75.0 % round 12, on the seed node\'s test rows');
    says('#rounds', '12 2.0 s 3 of 3 75.0 %');
    lacks('#rounds', '–');
  },
  async 'an ended run has the figure of its exported model'() {
    Object.assign(seed, { best: { by: 'accuracy', round: 4, value: 0.5 }, run: { ...seed.run, phase: 'ended' } });
    await look();
    says('#facts', '75.0 % round 4, on the seed node\'s test rows');
    Object.assign(seed, { result: { value: 0.625, basis: 'the model of round 4, on 90 test rows of 3 sites' }, run: { ...seed.run, measuredOn: null } });
    await look();
    says('#facts', '62.5 % the model of round 4, on 90 test rows of 3 sites');
  },
  async 'an ended run says how good its model is'() {
    const tables = [{ title: 'Scores', header: ['score', 'model'], rows: [['AUC', '0.512']] }];
    Object.assign(seed, { quality: { lead: 'It was scored.', warnings: ['the model is weak.'], tables, notes: [] } });
    await look();
    says('#quality', 'Warning: the model is weak.');
    says('#quality', '0.512');
  },
  async 'the next run is offered, queued and cancelled'() {
    await look();
    await press('#next-run summary');
    find('#settings').value += 'seed = 2';
    await press('#next-run summary');
    await press('#next-run summary');
    seed.queued = ['<b>a/b</b>'];
    await press('#next button');
    equal('v1/runs {"settings":"name = trial-2\\nseed = 2"}', posted);
    says('#queued', 'Next in the queue: <b>a/b</b>');
    await press('#queued button');
    equal('v1/runs/%3Cb%3Ea%2Fb%3C%2Fb%3E/wish {"wish":"stop"}', posted);
  },
  async 'each run has a card, and wishes go to the one that is shown'() {
    await look();
    seed.runs = [seed.run, { runId: `quick-${'x'.repeat(80)}`, wish: 'run', phase: 'waiting', committed: 3, roundsMax: 20, isConcurrent: true, badge: { label: 'Waiting', colour: 'warn' } }];
    await press('#run-count');
    says('#runs', 'Waiting 3 of 20 rounds, concurrent');
    equal(frame.contentDocument.documentElement.clientWidth, frame.contentDocument.documentElement.scrollWidth);
    await press('#runs button:last-child');
    equal(seed.runs[1].runId, textOf('#title'));
    equal('true', frame.contentDocument.activeElement.getAttribute('aria-current'));
    await press('#pause');
    equal(`v1/runs/${seed.runs[1].runId}/wish {"wish":"pause"}`, posted);
    seed.runs.pop();
    await look();
    says('#detail', 'is not available, so this page shows run trial');
  },
  async 'finished and queued runs are listed, and a finished one has no controls and no live states'() {
    const past = { wish: 'run', phase: 'ended', committed: 12, roundsMax: 12, isInactive: true }, badge = label => ({ label, colour: '' });
    seed.runs = [{ ...seed.run, isCurrent: true }, { ...past, runId: 'next', phase: 'queued', committed: 0, badge: badge('Queued') },
      { ...past, runId: 'old', badge: badge('Finished') }, { ...past, runId: 'halted', wish: 'stop', badge: badge('Stopped') }];
    seed.moreRuns = 3;
    seed.sites[0].status = { text: 'dropout for 1 h', attention: 'missing' };
    await look();
    await press('#run-count');
    says('nav', 'Runs (7) trial Running 12 of 62 rounds next Queued old Finished 12 of 12 rounds halted Stopped');
    says('#sites', 'dropout for 1 h');
    await press('[data-run=old]');
    equal('old,true,true', [textOf('#title'), find('#pause').hidden, find('#stop').hidden].join());
    lacks('#sites', 'dropout');
    await press('[data-run=trial]');
    seed.run = { ...seed.run, runId: 'next' };
    await look();
    equal('next', textOf('#title'));
  },
  async 'one row of thirty is a small step, unless the reader zooms'() {
    seed.rounds.values = numbers.map(round => round === 6 ? 0.9 : 0.933);
    Object.assign(seed, { judged: [], sites: [{ ...seed.sites[0], judged: [[4, 0.933]], testRows: 30 }] });
    const drop = () => find('#chart .whole').getBBox().height / 260;
    await look();
    equal('0.07', drop().toFixed(2));
    says('#sites', '93.3 % on 30 rows');
    await press('#zoom');
    equal('1.00', drop().toFixed(2));
  },
  async 'the pooled line skips values that mix new and old evaluations'() {
    const long = Array.from({ length: 60 }, (_, i) => i + 1);
    Object.assign(seed, { rounds: { numbers: long, seconds: long.map(() => 1) }, judged: [[1, 0.5], [20, 0.6], [22, 0.8], [40, 0.8], [43, 0.9]] });
    await look();
    equal(3, find('#chart .whole').getAttribute('d').split('L').length);
  },
  async 'a stored run with only final values has no empty chart'() {
    Object.assign(seed, { measures: ['accuracy', 'loss'], rounds: { numbers, seconds: each(2) }, run: { ...seed.run, phase: 'ended', measuredOn: null } });
    for (const one of seed.sites) one.judged = [[12, 0.5]];
    await look();
    equal(true, find('#chart').hasAttribute('hidden'));
    says('#curve', 'Select Loss to see the training curve.');
  },
  async 'the axis of a loss starts at zero'() {
    Object.assign(seed, { measures: ['loss'], measure: 'loss' });
    await look();
    equal(0, +find('#chart .level').textContent);
  },
  async 'sites are named at their lines, whose colour means nothing else'() {
    seed.timeline = { html: timelines[0].chart, page: 0, pages: 1 };
    await look();
    const all = (selector, of) => [...frame.contentDocument.querySelectorAll(selector)].map(of);
    equal('anna,ben,carla', all('#chart text.site', label => label.textContent).join());
    equal(3, new Set(all('#chart text.site', label => label.getAttribute('y'))).size);
    const lines = new Set(all('#chart path.site', line => getComputedStyle(line).stroke));
    equal('1,false', [lines.size, all('.timeline path, #times rect', bar => lines.has(getComputedStyle(bar).fill)).includes(true)].join());
    await press('[data-site="1"]');
    says('#lines', 'ben, test rows 50.0 %');
  },
  async 'a digest is short until it is clicked, and a warning is not coloured as an error'() {
    const digest = '0123456789abcdef'.repeat(4), at = '2026-01-01T12:00:00Z';
    seed.news = [{ at, text: 'slow', isBad: true }, { at, text: `the run has ended; model ${digest}`, isBad: true, isError: true }];
    await look();
    says('#news', 'model 0123456789ab…');
    equal('slow', textOf('#news .warn'));
    find('.digest').click();
    seed.news.push({ at: '2026-01-01T12:00:05Z', text: 'later' });
    await look();
    says('#news .bad', digest);
  },
  async 'a run is started beside the others'() {
    await look();
    await press('#next-run summary');
    await press('#next button[value=now]');
    equal('v1/concurrent-runs {"settings":"name = trial-2\\n"}', posted);
  },
  async 'a wish keeps the focus, and its answer goes with the run'() {
    await look();
    seed.run.wish = 'pause';
    await press('#pause');
    equal('Resume', frame.contentDocument.activeElement.textContent);
    await press('#stop');
    says('#answer', 'The run is stopping.');
    seed.run.runId = 'second';
    await look();
    equal('', textOf('#answer'));
  },
  async 'trouble comes first, a curve that ends says why, and a silent seed node gives a warning'() {
    seed.sites[2].status = { text: 'silent for 12 s', attention: 'missing' };
    seed.alarms = [{ cause: 'Missing: carla: silent for 12 s', concerns: 'Rounds continue without it', next: 'check' }];
    Object.assign(seed, { events: ['silent: carla from round 12'], curveEnds: ['No new values come from carla.'] });
    await look();
    equal('carla', textOf('#sites tbody td'));
    says('#sites td.bad', 'silent for 12 s');
    says('#events', 'Silent: carla from round 12.');
    says('#curve-ends', 'No new values come from carla.');
    equal(true, find('#alarms').getBoundingClientRect().top < find('#facts').getBoundingClientRect().top);
    seed.alarms = [];
    await look();
    seed = null;
    await look();
    await look();
    equal('⚠ 12/62 trial', frame.contentDocument.title);
  },
  async 'the page of a site names it, and shows nothing about the updates of others'() {
    Object.assign(seed, { reader: 'anna', mayWish: false, delay: null, sites: [seed.sites[0]], rounds: { numbers, seconds: each(2) } });
    await look();
    says('#bar', 'Site anna');
    equal('12/62 trial – site anna', frame.contentDocument.title);
    says('#sites', 'This site');
    says('#facts', 'Accuracy at this site 50.0 %');
    lacks('#pace', 'responded');
  },
  async 'rounds without the region count for no time'() {
    Object.assign(seed.rounds, { skipped: numbers.map(round => round < 10), seconds: numbers.map(round => round < 10 ? 0 : 2) });
    await look();
    says('#facts', 'Time per round 2.0 s');
    says('#rounds', '9 without this region');
  },
  async 'a region has no line'() {
    Object.assign(seed.sites[0], { name: 'north', isRegion: true, judged: [] });
    await look();
    says('#hidden-sites', 'No line for north: a region\'s sites are shown on the region\'s own dashboard');
  },
};

(async () => {
  for (scene in scenes) {
    frame?.remove();
    [seed, frame, askedAt] = [usual(), null, []];
    await scenes[scene]().catch(error => failures.push(`${scene}: ${error}`));
  }
  document.body.textContent = [`${failures.length} failed`, ...failures].join('\n');
})();
