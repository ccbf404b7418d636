// The operator's controls: pause, resume, stop, start another run and cancel a queued one.
// The settings last offered for the next run, and whether the last confirmation is out of date.
let offered = '', isConfirmationStale = () => false;

// For each desired state: the confirmation, and the phases in which it is no longer needed.
const confirmations = {
  run: ['The run is resuming.', ['collecting', 'waiting', 'ended']],
  pause: ['The run will pause after the current round.', ['paused', 'ended']],
  stop: ['The run is stopping.', ['ended']],
};

function drawControls() {
  const isActive = data.run && !hasEnded() && !data.isInactive;
  const focused = $('controls').contains(document.activeElement) && document.activeElement;
  $('controls').hidden = !data.mayWish || data.standing !== 'leading';
  // Only the parent federation starts and stops a region's runs.
  $('next-run').hidden = !!data.regionOf;
  $('stop').hidden = !isActive || !!data.regionOf;
  // One button both pauses and resumes, so that it keeps the focus.
  $('pause').hidden = !isActive;
  [$('pause').dataset.wish, $('pause').textContent] =
    data.run?.wish === 'pause' ? ['run', 'Resume'] : ['pause', 'Pause after this round'];
  drawQueue(data.queued ?? []);
  if (isConfirmationStale()) showMessage('');
  if (focused && !focused.getClientRects().length) $('controls').focus();
}

function drawQueue(names) {
  const list = $('queued'), key = JSON.stringify(names);
  if (list.dataset.names === key) return;
  list.dataset.names = key;
  list.hidden = !names.length;
  list.replaceChildren(...names.map((name, i) => holding(
    element('li', null, { class: 'controls' }),
    holding(element('span', i ? 'Then: ' : 'Next in the queue: '), element('strong', name)),
    element('button', 'Cancel …', { type: 'button', 'data-cancel': name, 'aria-label': `Cancel ${name}` }))));
}

// Shows a message until another run is shown, or until the run reaches one of the given phases.
function showMessage(text, { isError = false, until = [] } = {}) {
  const about = run;
  $('answer').replaceChildren(...richText(text).filter(Boolean));
  $('answer').className = isError ? 'bad' : '';
  isConfirmationStale = () => run !== about || until.includes(data.run?.phase);
}

async function post(path, body, confirmation, until) {
  const about = run;
  try {
    const headers = { 'Content-Type': 'application/json' };
    const response = await fetch(path, { method: 'POST', headers, body: JSON.stringify(body) });
    if (response.ok) showMessage(run === about ? confirmation : '', { until });
    else showMessage((await response.json()).detail, { isError: true });
    return response.ok;
  } catch {
    showMessage('The seed node did not respond. Check the run\'s state before you try again.', { isError: true });
    return false;
  }
}

// Fills the open form with the shown run's settings. It never overwrites the operator's edits.
async function offerSettings() {
  const box = $('settings'), isUntouched = () => box.value === offered || !box.value.trim();
  if (!$('next-run').open || !isUntouched()) return;
  try {
    const query = chosen && chosen === run ? `?${new URLSearchParams({ run })}` : '';
    const response = await fetch(`v1/page/next-run${query}`, { cache: 'no-store' }), body = await response.json();
    if (!response.ok) throw new Error(body.detail);
    if (isUntouched()) box.value = offered = body.settings;
  } catch {
    showMessage('Could not load this run\'s settings. Close the form and open it again.', { isError: true });
  }
}

$('controls').addEventListener('click', event => {
  const { wish, cancel } = event.target.dataset, path = `v1/runs/${encodeURIComponent(cancel ?? run)}/wish`;
  if (cancel && confirm(`Cancel ${cancel}? Its name cannot be reused.`)) post(path, { wish: 'stop' }, `${cancel} was cancelled.`);
  if (!wish || (wish === 'stop' && !confirm(`Stop ${run}? A stopped run cannot be resumed.`))) return;
  post(path, { wish }, ...confirmations[wish]);
});
$('next-run').addEventListener('toggle', offerSettings);
$('next').addEventListener('submit', async event => {
  event.preventDefault();
  const [path, confirmation] = event.submitter?.value === 'now'
    ? ['v1/concurrent-runs', 'The run is starting. Select it in the list of runs.']
    : ['v1/runs', 'The run is queued. It begins when the runs ahead of it have ended.'];
  if (!await post(path, { settings: $('settings').value }, confirmation)) return;
  $('settings').value = '';
  $('next-run').open = false;
  $('next-run').querySelector('summary').focus();
});
