// Polls the seed node and redraws the page.
const intervalMillis = 2000, hiddenIntervalMillis = 30000;
let timer = 0, failingSince = null;

function draw() {
  const lines = runLines();
  drawBar();
  drawRuns();
  drawHead();
  drawAlarms();
  drawFacts(lines);
  drawQuality();
  drawTimeline();
  drawChart(lines);
  drawSites();
  drawNodes();
  drawTrial();
  drawPace();
  drawRounds(lines);
  drawLog();
  drawControls();
  drawReport();
  drawCatalogue();
}

async function request(known) {
  const selection = { ...(chosen && { show: chosen }), ...(wantedMeasure && { measure: wantedMeasure }) };
  const query = new URLSearchParams({ ...known, ...selection, ...timelineQuery() });
  const response = await fetch(`v1/page?${query}`, { cache: 'no-store', signal: AbortSignal.timeout(15000) });
  const body = await response.json();
  if (!response.ok) throw new Error(body.detail);
  return body;
}

function showFailure(error) {
  failingSince ??= new Date();
  const cause = error instanceof TypeError || error.name === 'TimeoutError' ? 'the seed node is not responding.' : error.message;
  $('away').replaceChildren(`No updates since ${failingSince.toLocaleTimeString()}: ${cause} Retrying. `,
    ...richText('If this persists, check that the seed node and `fedactors page` or `fedactors up` are still running.'));
  $('away').hidden = false;
  document.title = `⚠ ${document.title.replace(/^⚠ /, '')}`;
}

// Returns the time of the next poll, on the clock of performance.now().
async function refresh() {
  try {
    const choice = () => JSON.stringify([chosen, timelineQuery()]), requested = choice(), previous = data, previousRun = run;
    let response = await request(run === null ? {} : { run, after: rounds.numbers.at(-1) ?? 0, heard: data.heard });
    // A different metric needs the whole history. So does a run that has moved between memory, the store or seed nodes.
    const isOutdated = response.measure !== measure || response.isInactive !== data?.isInactive || response.heard < data?.heard
      || response.seed !== data?.seed;
    if (run !== null && response.run?.runId === run && isOutdated) response = { ...await request({}), isWhole: true };
    // Drop the response if the reader has selected something else, or a later request has already been answered.
    if (requested !== choice() || previous !== data) return performance.now();
    const next = performance.now() + (response.askInMillis ?? intervalMillis);
    merge(response);
    if (run !== previousRun) offerSettings();
    failingSince = null;
    $('away').hidden = true;
    draw();
    return next;
  } catch (error) {
    showFailure(error);
    return performance.now() + intervalMillis;
  }
}

async function poll() {
  clearTimeout(timer);
  const next = await refresh();
  clearTimeout(timer);
  timer = setTimeout(poll, document.hidden ? hiddenIntervalMillis : next - performance.now());
}

addEventListener('resize', () => { if (data) draw(); });
document.addEventListener('visibilitychange', () => { if (!document.hidden) poll(); });
poll();
