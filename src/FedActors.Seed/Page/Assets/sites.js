// The table of sites.
const siteRowsMax = 50, searchFrom = 16;
const byName = new Intl.Collator('en', { numeric: true }).compare;
let sort = null;

// The seed node says how much attention a site needs. The most urgent comes first.
const attentionColours = new Map([['missing', 'bad'], ['refusing', 'bad'], ['warning', 'warn'], ['none', '']]);

function nameCell(site) {
  const attributes = { type: 'button', 'data-site': site.client, 'aria-pressed': picked.includes(site.client) };
  return site.judged.length < 2 || data.reader ? element('td', site.name)
    : holding(element('td'), element('button', site.name, { ...attributes, title: 'Highlight this site in the chart' }));
}

function timeCell(site) {
  const cell = element('td', isNumber(site.taskSeconds) ? duration(site.taskSeconds) : '–');
  return site.client !== data.delay?.client ? cell
    : holding(cell, element('small', `others waited ${duration(data.delay.seconds)}`, { class: 'warn' }));
}

// The number of test rows shows how much one row changes a score.
const metricCell = site => holding(element('td', metricText(site.judged.at(-1)?.[1])),
  site.testRows && site.judged.length ? element('small', ` on ${counted(site.testRows, 'row')}`, { class: 'soft' }) : '');

// Returns the columns that have data. `key` sorts a column, and `isText` aligns it left.
function siteColumns() {
  const all = allSites(), hasTasks = all.some(site => isNumber(site.taskSeconds));
  return [
    { id: 'name', title: 'Site', isText: true, key: () => 0, cell: nameCell },
    !data.isInactive && {
      id: 'state', title: 'State', isText: true, key: site => site.status.text,
      cell: site => element('td', site.status.text, { class: `text ${attentionColours.get(site.status.attention)}` }),
    },
    // Sites join a run of analyses with weight 1; their row counts are in the report.
    !data.run?.isStudy && {
      id: 'examples', title: 'Training rows', key: site => -(site.examples ?? 0),
      cell: site => element('td', grouped(site.examples)),
    },
    all.some(site => isNumber(site.asked)) && {
      id: 'counted', title: 'Updates counted', key: site => -(site.counted ?? 0),
      // A late update can count although the attempt that asked for it was never committed.
      cell: site => element('td', `${grouped(site.counted)} of ${grouped(Math.max(site.asked, site.counted))}`),
    },
    all.some(site => site.shares) && {
      id: 'shares', title: 'Share of data / work', key: site => site.shares ? site.shares[1] - site.shares[0] : 0,
      cell: site => element('td', (site.shares ?? []).map(share => isNumber(share) ? `${Math.round(100 * share)} %` : '–').join(' / ')),
    },
    all.some(site => site.judged.length) && {
      id: 'value', title: titleOf(measure), key: site => -(site.judged.at(-1)?.[1] ?? -Infinity), cell: metricCell,
    },
    hasTasks && { id: 'time', title: 'Task time', key: site => -(site.taskSeconds ?? 0), cell: timeCell },
  ].filter(Boolean);
}

function headCell(column) {
  const cell = element('th', null, { scope: 'col', class: column.isText ? 'text' : '' });
  if (column.id === sort?.by) cell.setAttribute('aria-sort', sort.isReversed ? 'ascending' : 'descending');
  return holding(cell, column.key ? element('button', column.title, { type: 'button', 'data-sort': column.id }) : column.title);
}

function sortedSites(columns) {
  const urgency = site => [...attentionColours.keys()].indexOf(site.status.attention);
  const key = columns.find(column => column.id === sort?.by)?.key ?? urgency, sought = $('find').value.toLowerCase();
  const compare = (a, b) => key(a) < key(b) ? -1 : key(a) > key(b) ? 1 : byName(a.name, b.name);
  const found = allSites().filter(site => site.name.toLowerCase().includes(sought)).toSorted(compare);
  return sort?.isReversed ? found.reverse() : found;
}

function drawSites() {
  const columns = siteColumns(), found = sortedSites(columns), body = $('sites').querySelector('tbody');
  const focused = document.activeElement?.dataset ?? {};
  $('sites').hidden = !sites.size;
  $('sites-title').textContent = data.reader ? 'This site' : 'Sites';
  $('events').replaceChildren(...(data.events ?? []).map(line => element('p', sentence(line), { class: 'soft' })));
  $('find').hidden = sites.size < searchFrom;
  $('sites').querySelector('thead tr').replaceChildren(...columns.map(headCell));
  body.replaceChildren(...found.slice(0, siteRowsMax).map(site => holding(element('tr'),
    ...columns.map(column => filled(column.cell(site), null, column.isText ? {} : { 'data-label': column.title })))));
  const more = Math.max($('find').value ? 0 : data.siteCount, found.length) - Math.min(found.length, siteRowsMax);
  if (more > 0) {
    const text = richText(`${grouped(more)} more. Sort or search to see them; \`fedactors members\` lists all sites.`);
    body.append(holding(element('tr'), holding(element('td', null, { colspan: columns.length }), ...text)));
  }
  if (focused.site) body.querySelector(`[data-site="${focused.site}"]`)?.focus();
  if (focused.sort) $('sites').querySelector(`[data-sort="${focused.sort}"]`)?.focus();
}

$('find').addEventListener('input', drawSites);
$('sites').addEventListener('click', event => {
  const { site, sort: by } = event.target.closest('button')?.dataset ?? {};
  if (by) sort = sort?.by !== by ? { by, isReversed: false } : sort.isReversed ? null : { by, isReversed: true };
  else if (site) picked = picked.includes(+site) ? picked.filter(each => each !== +site) : [...picked, +site].slice(-labelsMax);
  else return;
  draw();
});
