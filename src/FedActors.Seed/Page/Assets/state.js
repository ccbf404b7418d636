// The data of the run that is shown. Responses carry only new rounds and scores, which are merged here.
const pointsMax = 400, roundsMax = 2000;
const rounds = { numbers: [], seconds: [], skipped: [], asked: [], counted: [], carried: [], values: [] };
const sites = new Map();
// The latest response, the name of its run, the metric that it carries, and that metric pooled over the sites.
let data = null, run = null, measure = null, judged = [];
// The run that the reader has selected; null follows the queue.
let chosen = new URLSearchParams(location.search).get('run');
let wantedMeasure = decodeURIComponent(location.hash.slice(1));
// The client numbers of the highlighted sites, and the index of the round under the pointer.
let picked = [], mark = null;

// Returns which points to keep when downsampling: the last hundred, and an evenly spaced sample of the rest.
function downsampled(numbers, most) {
  const recent = Math.max(1, numbers.length - 100), gap = 2 * (numbers[recent] - numbers[0]) / most;
  let next = -Infinity;
  return numbers.map((round, i) => {
    const stays = numbers.length <= most || i >= recent || round >= next;
    if (stays) next = round + gap;
    return stays;
  });
}

// Merges two series. If a round was evaluated twice, the later value wins.
function merged(known, fresh) {
  if (!fresh.length) return known;
  const all = [...new Map([...known, ...fresh])].toSorted((a, b) => a[0] - b[0]);
  const stays = downsampled(all.map(point => point[0]), pointsMax);
  return all.filter((_, i) => stays[i]);
}

function merge(response) {
  if (response.run?.runId !== run || response.isWhole) {
    if (response.run?.runId !== run) [picked, mark] = [[], null];
    [run, measure, judged] = [response.run?.runId ?? null, response.measure ?? null, []];
    for (const list of Object.values(rounds)) list.length = 0;
    sites.clear();
  }
  for (const name in rounds) rounds[name].push(...(response.rounds[name] ?? response.rounds.numbers.map(() => null)));
  const stays = downsampled(rounds.numbers, roundsMax), before = new Map(sites);
  for (const name in rounds) rounds[name] = rounds[name].filter((_, i) => stays[i]);
  judged = merged(judged, response.judged);
  sites.clear();
  for (const site of response.sites) {
    sites.set(site.client, { ...site, judged: merged(before.get(site.client)?.judged ?? [], site.judged) });
  }
  data = response;
}

const allSites = () => [...sites.values()];
const hasEnded = () => data.run?.phase === 'ended';
const isAutoPaced = () => data.pacing?.kind === 'automatic';
const isAsynchronous = () => data.pacing?.kind === 'asynchronous';

// Late updates come from sites that the round did not select. An asynchronous run expects no particular site in a round.
const onTime = at => rounds.counted[at] - rounds.carried[at];
const updatesText = at => isAsynchronous() ? `${rounds.counted[at]}`
  : `${onTime(at)} of ${rounds.asked[at]}${rounds.carried[at] ? `, plus ${rounds.carried[at]} late` : ''}`;

const sources = {
  seed: 'on the seed node\'s test rows', train: 'on the sites\' training rows', best: 'median of the sites, on their test rows',
  sites: 'on the sites\' test rows', validation: 'on the sites\' validation rows',
};
// The pooled value omits regions and sites whose policy withholds their metrics.
const isPartial = line => line.on === 'sites' && data.judgedBy > 0 && data.judgedBy < data.siteCount;
const sourceOf = line => isPartial(line) ? `on the test rows of ${data.judgedBy} of ${data.siteCount} sites` : sources[line.on];

// Sites evaluate at intervals, and their reports arrive a few rounds apart. Until the last one arrives, the pooled value mixes
// new and old evaluations. Keeping only the end of each burst prevents a staircase below all the sites' own lines.
function burstEnds(points) {
  const kept = points.slice(0, 1);
  for (let i = 1; i < points.length; i++) {
    const start = points[i][0], slack = (start - points[i - 1][0]) / 3;
    while (points[i + 1]?.[0] - start < slack) i++;
    kept.push(points[i]);
  }
  return kept;
}

// Returns the run-level series: the sites' pooled test rows, and either the seed node's test rows or the training rows.
function runLines() {
  const isOfSeed = data.run?.measuredOn === 'test', lines = [];
  const isMedian = data.best?.by === measure && !data.sitesHidden && !data.isPooled;
  const on = measure === validationLoss ? 'validation' : isMedian ? 'best' : 'sites';
  if (judged.length) lines.push({ on, points: isMedian || data.isPooled ? judged : burstEnds(judged) });
  // Sites evaluate the model that a round starts from, which is that of the previous round.
  const lag = isOfSeed || measure?.startsWith('train_') ? 0 : 1;
  const points = rounds.numbers.map((round, i) => [round - lag, rounds.values[i]])
    .filter(([at, value]) => isNumber(value) && at > 0);
  if (points.length) lines.push({ on: isOfSeed ? 'seed' : 'train', points, isSecond: judged.length > 0 });
  return lines;
}
