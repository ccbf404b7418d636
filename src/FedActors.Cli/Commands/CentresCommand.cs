namespace FedActors.Cli.Commands;

/// <summary><c>fedactors sites</c>: shows each site's scores and participation in a cluster's run.</summary>
internal static class CentresCommand
{
    public static Command Build() => new DocumentedCommand("sites", "Show how often each site took part in a run, and the "
        + "model's scores as reported by the sites.",
        "fedactors sites --kit kits/olga", "fedactors sites --kit kits/olga --json")
    {
        Aliases = { "centres" }, Options = { Options.Run },
    }.Asks((connection, parsed) =>
    {
        string name = connection.Attach(parsed).Name;
        CentresSummary centres = connection.Ask(client => client.CentresAsync(name));
        if (parsed.WantsJson)
        {
            JsonAnswer.Print(centres, AdminJson.Default.CentresSummary);
        }
        else
        {
            Print(name, centres);
        }
    });

    /// <summary>
    /// Prints the sites in order of accuracy, lowest first. Sites without a score come last, ordered by site number.
    /// </summary>
    private static void Print(string run, CentresSummary centres)
    {
        if (centres.Rows.Count > 0)
        {
            var named = new NamedColumns(centres.Rows.Select(row => row.NamedMetrics));
            var table = new FittedTable([("site", 0), ("accuracy", 1), ("loss", 3), .. named.Heads, ("AUC", 1), ("test rows", 1), ("own accuracy", 0), ("own loss", 3), ("of round", 4), ("asked", 2), ("counted", 1), ("missed", 5), ("refused", 6), ("data", 7), ("work", 7), ("events", 5)]);
            Dictionary<int, SiteShare> shares = (centres.Participation ?? []).ToDictionary(site => site.Centre);
            foreach (CentreRow row in centres.Rows.OrderBy(row => row.PersonalAccuracy ?? row.Accuracy ?? 2))
            {
                table.Add([row.Name ?? $"{row.Centre}", Figures.Percent(row.Accuracy), Figures.Loss(row.Loss), .. named.Cells(row.NamedMetrics), MetricText.Auc(row.Metrics),
                    (row.TestRows ?? row.Metrics?.Examples) is { } rows ? $"{rows}" : "-", Figures.Percent(row.PersonalAccuracy), Figures.Loss(row.PersonalLoss),
                    row.Round is { } round ? $"{round}" : "-", $"{row.Asked}", $"{row.Counted}",
                    $"{centres.CountMissed(row)}", $"{row.Refused}",
                    Figures.Percent(shares.GetValueOrDefault(row.Centre)?.DataShare),
                    Figures.Percent(shares.GetValueOrDefault(row.Centre)?.WorkShare),
                    SiteEvents.NameKinds(shares.GetValueOrDefault(row.Centre))]);
            }

            table.Write(Screen.For(wantsJson: false).Out);
        }

        Console.Out.WriteLine(Screen.Printable($"run {run}: {SiteScoreText.Line(centres)}"));
        foreach (string line in ParticipationReport.Lines(centres.Participation).Concat(centres.Missing?.Describe() ?? []))
        {
            Console.Out.WriteLine(Screen.Printable(line));
        }

        if (centres.Metrics is { } all)
        {
            string accuracy = all.Accuracy is { } share ? $"accuracy {Figures.Percent(share)} " : "";
            string worst = MetricText.Worst(centres.WorstFrom, all.MeanAbsoluteError is null);
            Console.Out.WriteLine(Screen.Printable($"{accuracy}on {SiteScoreText.JudgedOn(centres, all)}; {MetricText.Line(all)}{worst}"));
        }
        else if (centres.Summary is { Unavailable: null } summary)
        {
            Console.Out.WriteLine(Screen.Printable($"{SummaryText.Headline(summary)} on {SummaryText.Basis(summary)}"));
        }

        if (MetricText.Named(centres) is { } pooled)
        {
            Console.Out.WriteLine(Screen.Printable(pooled));
        }

        foreach (object warning in new object?[] { centres.Leak, centres.CodeWarning, centres.SeriesWarning }.OfType<object>())
        {
            Console.Out.WriteLine(Screen.Printable($"warning: {warning}"));
        }

        if (centres is { MeasuredOn: null, Metrics: null, NamedMetrics: null, Summary: not { Unavailable: null } })
        {
            Console.Out.WriteLine("No site has reported test scores. A site reports them only if it has at least "
                + "node.policy.cell-min test rows and its policy allows the metric \"test-accuracy\".");
        }
    }
}
