// PageScriptTests runs each scene on a fresh page, whose source is `html`. A scene changes the seed's answer, lets the page look, and checks it.
const numbers = Array.from({ length: 12 }, (_, i) => i + 1), each = value => numbers.map(() => value);
const site = (client, name, examples, seconds) => ({ client, name, examples, state: 'idle', asked: 12, counted: 12, tasks: numbers.map(round => [round, seconds, 0]), judged: [[4, 0.5]] });
const usual = () => ({
  federation: 'trial', seed: 'seed-1', reader: '', mayWish: true, now: '2026-01-01T12:00:00Z', standing: 'leading', alarms: [], news: [], queued: [], measures: ['accuracy'], measure: 'accuracy', judged: [[4, 0.5]], heard: 1,
  run: { runId: 'trial', wish: 'run', phase: 'collecting', committed: 12, roundsMax: 62, measuredOn: 'test' },
  rounds: { numbers, seconds: each(2), asked: each(3), counted: each(3), values: each(0.75) },
  delay: { client: 1, seconds: 3.6, share: 0.52, rounds: 12, last: 11 }, siteCount: 3, silentCount: 0, sites: [site(0, 'anna', 47, 0.16), site(1, 'ben', 869, 0.58), site(2, 'carla', 223, 0.28)],
});
let seed, frame, posted, scene, askedAt;
const failures = [], find = selector => frame.contentDocument.querySelector(selector), textOf = selector => find(selector).innerText.replace(/\s+/g, ' ');
const equal = (expected, found) => { if (expected !== found) failures.push(`${scene}: expected ${expected}, found ${found}`); };
const says = (selector, words) => { if (!textOf(selector).includes(words)) equal(words, textOf(selector)); };
const lacks = (selector, words) => { if (textOf(selector).includes(words)) equal(`no "${words}"`, textOf(selector)); };
const press = selector => { find(selector).focus(); find(selector).click(); return look(); };

window.answer = async (path, { body }) => {
  if (!seed) throw new TypeError('no answer');
  askedAt.push(performance.now());
  if (body) posted = `${path} ${body}`;
  const query = new URLSearchParams(path.split('?')[1]), run = seed.runs?.find(each => each.runId === query.get('show')) ?? seed.run, isKnown = query.get('run') === run.runId;
  if (path.startsWith('v1/page/report')) return { ok: !!seed.files, status: seed.files ? 200 : 503, json: async () => ({ files: seed.files }) };
  const told = path.endsWith('next-run') ? { settings: `name = ${seed.run.runId}-2\n` } : { ...seed, run, ...(isKnown && { rounds: { numbers: [] } }) };
  return { ok: true, json: async () => structuredClone(told) };
};

async function look() {
  if (!frame) {
    frame = Object.assign(document.createElement('iframe'), { width: 390, srcdoc: html.replace('\'use strict\';', '$& window.fetch = parent.answer; window.confirm = () => true; history.replaceState = () => {};') });
    await new Promise(done => { frame.onload = done; document.body.append(frame); });
  }
  await new Promise(done => setTimeout(done, 2500));
}

const scenes = {
  async 'rows explain the slowest site, and its table fits a phone'() {
    await look();
    says('#slowest', 'ben holds the others up: it came last in 11 of the last 12 rounds');
    says('#slowest', 'more rows to train on: 869 in 580 ms, where carla has 223 in 280 ms.');
    says('#sites', 'others waited 3.6 s');
    equal(find('#sites .scroll').clientWidth, find('#sites .scroll').scrollWidth);
    seed.sites[1].examples = 230;
    await look();
    says('#slowest', 'Look at its machine');
  },
  async 'a study says for whom it waits, has no training charts, and ends with its report'() {
    Object.assign(seed, { measures: [], measure: null, judged: [], sitesHidden: 'masked', delay: null });
    Object.assign(seed.run, { isStudy: true, roundsMax: 0, round: { round: 13, counted: 2, wanted: 3, secondsLeft: 20 } });
    seed.sites[1].state = 'working';
    await look();
    says('#state', 'computes');
    says('#detail', '2 of 3 answers are in; it waits for ben');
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
  async 'the page asks again when the seed says'() {
    seed.askInMillis = 700;
    await look();
    equal('7,7,7', askedAt.slice(1, 4).map((at, i) => Math.round((at - askedAt[i]) / 100)).join());
  },
  async 'a site without whose update the round fails is named'() {
    Object.assign(seed, { delay: null, run: { ...seed.run, isFailing: true } });
    seed.sites[2].tasks.push([13, 0.1, 3]);
    await look();
    says('#slowest', 'carla holds the others up: round 13 fails without its update.');
    says('#state', 'fails');
    equal(getComputedStyle(find('#pace')).backgroundColor, getComputedStyle(find('.state')).color);
    lacks('#facts', 'more');
    seed.run.phase = 'ended';
    await look();
    says('#state', 'has failed');
    equal('⚠ 12/62 trial', frame.contentDocument.title);
  },
  async 'some sites are not called all, and example privacy has its figure'() {
    Object.assign(seed, { judgedBy: 1, spent: { site: 'anna', updates: 12, epsilon: 2.885, delta: 1e-5 } });
    await look();
    says('#lines', 'on the test rows of 1 of 3 sites 50.0 %');
    lacks('#lines', 'all together, on the sites');
    says('#facts', 'for 12 counted updates of anna, which spends most');
  },
  async 'figures are those of the last round'() {
    await look();
    says('#facts', '75.0 % round 12, on the seed\'s test rows');
    says('#rounds', '12 2.0 s 3 of 3 75.0 %');
    lacks('#rounds', '–');
  },
  async 'an ended run has the figure of its exported model'() {
    Object.assign(seed, { best: { by: 'accuracy', round: 4, value: 0.5 }, run: { ...seed.run, phase: 'ended' } });
    await look();
    says('#facts', '75.0 % round 4, on the seed\'s test rows');
    Object.assign(seed, { result: { value: 0.625, basis: 'the model of round 4, on 90 test rows of 3 sites' }, run: { ...seed.run, measuredOn: null } });
    await look();
    says('#facts', '62.5 % the model of round 4, on 90 test rows of 3 sites');
  },
  async 'the next run is offered, queued and cancelled'() {
    await look();
    await press('summary');
    find('#settings').value += 'seed = 2';
    await press('summary');
    await press('summary');
    seed.queued = ['<b>a/b</b>'];
    await press('#next button');
    equal('v1/runs {"settings":"name = trial-2\\nseed = 2"}', posted);
    says('#queued', 'Next in the queue: <b>a/b</b>');
    await press('#queued button');
    equal('v1/runs/%3Cb%3Ea%2Fb%3C%2Fb%3E/wish {"wish":"stop"}', posted);
  },
  async 'each run has a card, and wishes go to the one that is shown'() {
    await look();
    equal(true, find('#runs').hidden);
    seed.runs = [seed.run, { runId: `quick-${'x'.repeat(80)}`, wish: 'run', phase: 'waiting', committed: 3, roundsMax: 20, detail: 'it waits for nodes', isConcurrent: true }];
    await look();
    says('#runs', 'waits 3 of 20 rounds. It waits for nodes.');
    equal(frame.contentDocument.documentElement.clientWidth, frame.contentDocument.documentElement.scrollWidth);
    await press('#runs button:last-child');
    equal(seed.runs[1].runId, textOf('#title'));
    equal('true', frame.contentDocument.activeElement.getAttribute('aria-current'));
    await press('#pause');
    equal(`v1/runs/${seed.runs[1].runId}/wish {"wish":"pause"}`, posted);
    seed.runs.pop();
    await look();
    says('#detail', 'is not led now, so this is run trial');
  },
  async 'a run is started beside the others'() {
    await look();
    await press('summary');
    await press('#next button[value=now]');
    equal('v1/concurrent-runs {"settings":"name = trial-2\\n"}', posted);
  },
  async 'a wish keeps the focus, and its answer goes with the run'() {
    await look();
    seed.run.wish = 'pause';
    await press('#pause');
    equal('Go on', frame.contentDocument.activeElement.textContent);
    await press('#stop');
    says('#answer', 'The run stops.');
    seed.run.runId = 'second';
    await look();
    equal('', textOf('#answer'));
  },
  async 'a silent site has its last sign of life, and a silent seed a warning'() {
    Object.assign(seed.sites[0], { state: 'suspected', silentSince: '2026-01-01T11:59:48Z' });
    await look();
    says('#silent', 'anna (silent for 12 s, still connected). Rounds go on without it.');
    seed.run.phase = 'waiting';
    await look();
    lacks('#silent', 'Rounds go on');
    seed = null;
    await look();
    await look();
    equal('⚠ 12/62 trial', frame.contentDocument.title);
  },
  async 'a site hears nothing of the updates of others'() {
    Object.assign(seed, { reader: 'anna', mayWish: false, delay: null, sites: [seed.sites[0]], rounds: { numbers, seconds: each(2) } });
    await look();
    says('#pace', 'How long rounds take');
    lacks('#pace', 'updates came');
  },
  async 'rounds without the region count for no time'() {
    Object.assign(seed.rounds, { skipped: numbers.map(round => round < 10), seconds: numbers.map(round => round < 10 ? 0 : 2) });
    await look();
    says('#facts', 'about 100 s more');
    says('#facts', 'A round takes 2.0 s');
    says('#rounds', '9 without this region');
  },
  async 'a region is no node, and is done when the run is'() {
    Object.assign(seed.sites[0], { name: 'north', isRegion: true, state: 'away', judged: [] });
    await look();
    says('#hidden-sites', 'No line for north: a region\'s sites report to their own seed');
    says('#silent', 'fedactors seed --kit');
    seed.run.phase = 'ended';
    await look();
    says('#sites', 'north done');
    equal(null, find('#sites td.bad'));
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
