namespace FedActors.Reports.Pages;

/// <summary>Renders a comparison as HTML, CSV and JSON.</summary>
internal static class ComparisonTables
{
    /// <summary>The symbol that marks a run that ended before its last round.</summary>
    public const string EarlyMark = "*";

    public const string EarlyNote = $"{EarlyMark} the run failed before its last round; the value is for its last model.";

    public static string Cell(ComparedRun run) =>
        $"{Figures.Percent(run.Accuracy)}{(RunSummary.IsIncomplete(run.Reason) ? EarlyMark : "")}";

    /// <summary>Returns a CSV table with one row for each run.</summary>
    public static string Csv(Comparison comparison)
    {
        var text = new StringBuilder($"{comparison.RowSetting},{comparison.ColumnSetting},accuracy,loss,committed_rounds,end\n");
        foreach (ComparedRun run in comparison.Runs)
        {
            text.Append(CultureInfo.InvariantCulture,
                $"{run.Row},{run.Column},{run.Accuracy:R},{run.Loss:R},{run.CommittedRounds},{run.EndReason}\n");
        }

        return text.ToString();
    }

    public static string Json(Comparison comparison) => JsonSerializer.Serialize(
        new
        {
            scenario = comparison.Scenario,
            seed = comparison.Seed,
            rows = comparison.RowSetting,
            columns = comparison.ColumnSetting,
            runs = comparison.Runs.Select(run => new
            {
                row = run.Row,
                column = run.Column,
                accuracy = Finite(run.Accuracy),
                loss = Finite(run.Loss),
                committedRounds = run.CommittedRounds,
                endReason = run.EndReason,
            }),
        }, AnonymousJson.Options);

    /// <summary>Returns a self-contained HTML page.</summary>
    public static string Page(Comparison comparison, string command)
    {
        var page = new StringBuilder(ReportPage.Begin(Text(comparison.Scenario))).Append(CultureInfo.InvariantCulture, $"""
            <header><h1>{Text(comparison.Scenario)}</h1><p>{Text(comparison.Description)}</p></header>
            <section><h2>Accuracy of the last model</h2>
            <p class="soft">Rows: {Text(comparison.RowSetting)}. Columns: {Text(comparison.ColumnSetting)}. Random seed {comparison.Seed}.</p>
            <div class="scroll"><table>
            <tr><th class="text"></th>
            """);
        page.AppendJoin("", comparison.Columns.Select(column => $"<th>{Text(column)}</th>")).Append("</tr>\n");
        foreach (IGrouping<string, ComparedRun> row in comparison.Rows)
        {
            page.Append(CultureInfo.InvariantCulture, $"<tr><th class=\"text\">{Text(row.Key)}</th>")
                .AppendJoin("", row.Select(run => $"<td>{Text(Cell(run))}</td>")).Append("</tr>\n");
        }

        string note = comparison.Runs.Any(run => RunSummary.IsIncomplete(run.Reason))
            ? $"<p class=\"soft\">{Text(EarlyNote)}</p>" : "";
        return page.Append($"</table></div>{note}</section>\n<section><h2>Run it "
            + $"again</h2><p><code>{Text(command)}</code></p><p class=\"soft\">Data files in this folder: table.csv, "
            + "summary.json.</p></section>\n</main>\n</body>\n</html>\n").ToString();
    }

    private static double? Finite(double? value) => value is { } number && double.IsFinite(number) ? number : null;

    private static string Text(string text) => ShownText.Escape(text);
}
