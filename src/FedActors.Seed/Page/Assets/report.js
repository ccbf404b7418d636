// The downloads of an ended run, and a study's report in a sandboxed frame.
// The run whose report is shown or has been requested.
let reported = null;

async function drawReport() {
  // A selected run that is too old for the list may still have a report.
  const name = data.reader ? null : chosen && chosen !== run ? chosen : hasEnded() ? run : null;
  if (name === reported) return;
  reported = name;
  $('report').hidden = true;
  if (name === null) return;
  const response = await fetch(`v1/page/report?${new URLSearchParams({ run: name })}`, { cache: 'no-store' }).catch(() => null);
  const report = response?.ok ? await response.json().catch(() => null) : null;
  if (reported !== name) return;
  // After a failure, and while the sites score the model, the next poll retries.
  if (report?.files) showReport(name, report); else if (response?.status !== 404) reported = null;
}

function showReport(name, { files: { 'index.html': page, ...tables }, settings, hasModel, isOfStudy }) {
  for (const link of $('files').children) URL.revokeObjectURL(link.href);
  const link = (file, href) => element('a', file, { href, download: `${name}-${file}` });
  const texts = Object.entries({ 'report.html': page, 'settings.conf': settings, ...tables }).filter(([, text]) => text != null);
  $('files').replaceChildren(
    ...hasModel ? [link('model.safetensors', `v1/runs/${encodeURIComponent(name)}/model.safetensors`)] : [],
    ...texts.map(([file, text]) => link(file, URL.createObjectURL(new Blob([text], { type: 'application/octet-stream' })))));
  // The dashboard already has a network's curves and timeline.
  const frame = $('report').querySelector('iframe');
  const fit = ([{ target }]) => { frame.height = Math.ceil(target.getBoundingClientRect().height); };
  frame.onload = () => new ResizeObserver(fit).observe(frame.contentDocument.body);
  frame.srcdoc = isOfStudy ? page : '';
  frame.hidden = !isOfStudy;
  $('report').hidden = !$('files').children.length;
}
