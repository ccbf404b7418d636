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

    public static ComparisonPage Page(Comparison comparison, string command)
    {
        string axes = $"Rows: {comparison.RowSetting}. Columns: {comparison.ColumnSetting}. Random seed {comparison.Seed}.";
        var table = new ComparisonTable(
            "Accuracy of the last model", ["", .. comparison.Columns],
            [.. comparison.Rows.Select(row => (string[])[row.Key, .. row.Select(Cell)])],
            comparison.Runs.Any(run => RunSummary.IsIncomplete(run.Reason)) ? [axes, EarlyNote] : [axes]);
        return new ComparisonPage(comparison.Scenario, comparison.Description)
        {
            Tables = [table],
            Files = [(ReportWriter.TableName, Csv(comparison)), (ReportWriter.SummaryName, Json(comparison) + "\n")],
            Command = command,
        };
    }

    private static double? Finite(double? value) => value is { } number && double.IsFinite(number) ? number : null;
}
