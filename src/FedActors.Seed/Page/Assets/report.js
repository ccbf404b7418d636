// The report of a finished run of analyses, in a sandboxed frame.
// The run whose report is shown or has been requested.
let reported = null;

async function drawReport() {
  // A selected run that is too old for the list may still have a report.
  const name = data.reader ? null : chosen && chosen !== run ? chosen : data.run?.isStudy && hasEnded() ? run : null;
  if (name === reported) return;
  reported = name;
  $('report').hidden = true;
  if (name === null) return;
  const response = await fetch(`v1/page/report?${new URLSearchParams({ run: name })}`, { cache: 'no-store' }).catch(() => null);
  const files = response?.ok ? await response.json().then(body => body.files, () => null) : null;
  if (reported !== name) return;
  // After a failure, the next poll retries, unless the run has no report.
  if (files) showReport(name, files); else if (response?.status !== 404) reported = null;
}

function showReport(name, { 'index.html': page, ...tables }) {
  for (const link of $('files').children) URL.revokeObjectURL(link.href);
  $('files').replaceChildren(...Object.entries({ 'report.html': page, ...tables }).map(([file, text]) => element('a', file, {
    href: URL.createObjectURL(new Blob([text], { type: 'application/octet-stream' })), download: `${name}-${file}`,
  })));
  const frame = $('report').querySelector('iframe');
  const fit = ([{ target }]) => { frame.height = Math.ceil(target.getBoundingClientRect().height); };
  frame.onload = () => new ResizeObserver(fit).observe(frame.contentDocument.body);
  frame.srcdoc = page;
  $('report').hidden = false;
}
