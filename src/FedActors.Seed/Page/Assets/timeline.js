// The timeline. The seed node draws it with the code that draws the reports, and sends only the part that is shown.
let timelinePage = 0, timelineHtml = '';

const timelineQuery = () => ({ last: $('timeline-range').value, page: timelinePage, site: $('timeline-find').value });

function drawTimeline() {
  const timeline = data.timeline;
  $('timeline').hidden = !timeline;
  if (!timeline) return;
  timelinePage = timeline.page;
  $('timeline-range').hidden = timeline.isSecret;
  $('timeline-find').hidden = !timeline.isCrowded && !$('timeline-find').value;
  $('timeline-pages').hidden = timeline.pages < 2;
  $('timeline-previous').disabled = timeline.page === 0;
  $('timeline-next').disabled = timeline.page === timeline.pages - 1;
  // TimelineChart has escaped all names, and the content security policy allows no script in this markup.
  if (timeline.html !== timelineHtml) $('timeline-chart').innerHTML = timelineHtml = timeline.html;
}

function turnTimeline(page) {
  timelinePage = Math.max(0, page);
  poll();
}

$('timeline-range').addEventListener('change', () => poll());
$('timeline-find').addEventListener('input', () => turnTimeline(0));
$('timeline-previous').addEventListener('click', () => turnTimeline(timelinePage - 1));
$('timeline-next').addEventListener('click', () => turnTimeline(timelinePage + 1));
