// The catalogue of the sites' data sets. It is fetched only while it is open.
let catalogueText = '', catalogueDue = 0;

function textTable(heads, rows) {
  const row = (name, cells) => holding(element('tr'), ...cells.map(cell => element(name, cell, { class: 'text' })));
  const table = holding(element('table'), row('th', heads));
  for (const cells of rows) table.append(row('td', cells));
  return holding(element('div', null, { class: 'scroll' }), table);
}

function catalogueSite({ name, isOnline, dataSets }) {
  const state = isOnline === undefined ? '' : isOnline ? ' (online)' : ' (offline)';
  const size = people => people ? `${grouped(people.min)} to ${grouped(people.max)} people` : 'size withheld';
  return holding(element('div'), element('h3', `${name}${state}${dataSets.length ? '' : ': nothing published'}`),
    ...dataSets.flatMap(set => [
      element('p', `Data set ${set.name}: ${size(set.people)}, published ${new Date(set.published).toLocaleString()}`),
      textTable(['Column', 'Type', 'Unit', 'Frequent levels'],
        set.columns.map(column => [column.name, column.type ?? 'withheld', column.unit, column.levels?.join(', ')]))]));
}

async function drawCatalogue() {
  $('catalogue').hidden = !!data.reader;
  if (!$('catalogue-fold').open || performance.now() < catalogueDue) return;
  catalogueDue = performance.now() + 10000;
  try {
    const response = await fetch('v1/catalogue', { cache: 'no-store', signal: AbortSignal.timeout(10000) });
    const text = await response.text(), { sites, disagreements, detail } = JSON.parse(text);
    if (!response.ok) throw new Error(detail);
    if (text === catalogueText) return;
    catalogueText = text;
    const rows = disagreements.map(each => [each.dataSet, each.column, each.kind, each.detail]);
    $('published').replaceChildren(
      ...rows.length ? [element('h3', 'Where sites disagree'), textTable(['Data set', 'Column', 'Kind', 'Detail'], rows)] : [],
      ...sites.map(catalogueSite));
  } catch (error) {
    catalogueText = '';
    $('published').textContent = `The catalogue is unavailable: ${error.message}`;
  }
}

$('catalogue-fold').addEventListener('toggle', drawCatalogue);
