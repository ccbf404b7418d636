// The table of nodes. The seed node words it, and sends it only to operators.
const nodeHints = new Map(Object.entries({
  'examples/s': 'The speed of training while the node has its cores',
  training: 'The time in a typical recent task for which the node computed',
  waiting: 'The time in that task for which it waited for a core or a training slot',
  link: 'The time in that task for the transfers and the seed node\'s answer',
}));

function drawNodes() {
  const { heads = [], rows = [], notes = [] } = data.nodes ?? {};
  const side = column => ['node', 'release', 'device', 'doing'].includes(heads[column]) ? { class: 'text' } : {};
  $('nodes').hidden = !rows.length;
  $('nodes').querySelector('thead tr').replaceChildren(...heads.map((head, column) =>
    element('th', capitalised(head), { scope: 'col', title: nodeHints.get(head) ?? '', ...side(column) })));
  $('nodes').querySelector('tbody').replaceChildren(...rows.map(row =>
    holding(element('tr'), ...row.map((cell, column) => element('td', cell === '-' ? '–' : cell, side(column))))));
  $('node-notes').replaceChildren(...notes.map(note => holding(element('p', null, { class: 'soft' }), ...richText(note))));
}
