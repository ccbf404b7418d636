namespace FedActors.Cli.Demo;

/// <summary>Writes the demo's report: the timeline, the story, the comparison and some of each site's images.</summary>
internal static class DemoReport
{
    private const int ImagesPerDigit = 3;

    public static void Write(DemoFolder folder, DemoSummary summary, IReadOnlyList<DemoEvent> events, TimelineView timeline)
    {
        IEnumerable<string>[] table = [.. summary.Table().Select(row => row.Select(SvgCanvas.Escape))];
        string story = string.Concat(events.Select(each => $"<li>Round {each.Round}: {SvgCanvas.Escape(each.Text)}</li>\n"));
        string images =
            ReportPage.Table(["site", "examples"], DemoSite.All.Select(site => new[] { site.Name, Images(folder, site) }));
        string page = ReportPage.Begin(DemoFederation.Run) + $"""
            <header><h1>{DemoFederation.Run}</h1><p>{DemoFederation.Description}</p></header>
            {TimelineSection.Draw(timeline)}
            <section><h2>What happened</h2><ul>{story}</ul></section>
            <div class="pair">
            <section><h2>Images by site</h2>{images}</section>
            <section><h2>{summary.TableTitle}</h2>{ReportPage.Table(table[0], table[1..])}</section>
            </div>
            </main>
            </body>
            </html>

            """;
        ReportWriter.Write(
            folder.Report, [(ReportWriter.SummaryName, summary.Json().ToJsonString()), (ReportWriter.PageName, page)]);
    }

    private static string Images(DemoFolder folder, DemoSite site) => string.Join(' ',
        from digit in site.Digits
        from number in Enumerable.Range(1, ImagesPerDigit)
        let png = Convert.ToBase64String(File.ReadAllBytes(folder.ImageOf(site.Name, digit, number)))
        select $"""<img alt="{digit}" width="28" height="28" src="data:image/png;base64,{png}">""");
}
