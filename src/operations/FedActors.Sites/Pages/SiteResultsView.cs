using static FedActors.Sites.Pages.Html;

namespace FedActors.Sites.Pages;

/// <summary>The section of the site's page that shows results that never left the site.</summary>
internal static class SiteResultsView
{
    /// <param name="results">The results, oldest first. The results of the newest run are shown expanded.</param>
    public static Html Section(IReadOnlyList<SiteResult> results) => If(results.Count > 0, $"""
        <section id="results"><h2>Results for this site only</h2>
          <p class="soft">They were computed here and have not left the site.</p>
          {results.Reverse().Select(kept => Result(kept, isOpen: kept.Run == results[^1].Run))}
        </section>
        """);

    public static Html ListModels(IReadOnlyList<ModelFolder> models) => If(models.Count > 0, $"""
        <section id="models"><h2>Models at this site</h2>
          <p class="soft"><code>fedactors predict --model FILE --data TABLE</code> needs no seed node.</p>
          <dl>{models.Reverse().Select(DescribeModel)}</dl>
        </section>
        """);

    private static Html DescribeModel(ModelFolder folder) =>
        $"<dt>{folder.Record.Run}</dt><dd>{ModelFolderText.ListLines(folder).Select(line => Of($"<div>{line}</div>"))}</dd>";

    private static Html Result(SiteResult kept, bool isOpen) => $"""
        <details{If(isOpen, $" open")}><summary><b>{kept.Run}</b>: {kept.Result.Title}
          <span class="soft">{SiteText.Time(kept.Time!.Value)}</span></summary>
          {If(kept.Result.Method is not null, $"<p>{kept.Result.Method}</p>")}
          {(kept.Result.Tables ?? []).Select(Table)}
          {If(kept.Result is { Tables: null or [], Statistics: not null }, $"<dl>{Statistics(kept.Result)}</dl>")}
          {(kept.Result.Warnings ?? []).Select(warning => Of($"""<p class="changed">{warning}</p>"""))}
        </details>
        """;

    private static IEnumerable<Html> Statistics(AnalysisResult result) => result.Statistics?.Select(figure =>
        Of($"<dt>{figure.Key}</dt><dd>{figure.Value.ToString("G6", CultureInfo.InvariantCulture)}</dd>")) ?? [];

    private static Html Table(ResultTable table) => $"""
        <div class="wide scroll"><table aria-label="{table.Title}">
        <thead><tr>{table.Header.Select(name => Of($"""<th scope="col">{name}</th>"""))}</tr></thead>
        <tbody>{table.Rows.Select(row => Of($"<tr>{row.Select(cell => Of($"<td>{cell}</td>"))}</tr>"))}</tbody>
        </table></div>
        {If(table.Note is not null, $"<small>{table.Note}</small>")}
        """;
}
