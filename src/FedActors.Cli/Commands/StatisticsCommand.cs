namespace FedActors.Cli.Commands;

/// <summary>
/// <c>fedactors data statistics</c>: prints the pooled column statistics that a cluster's sites have disclosed.
/// </summary>
internal static class StatisticsCommand
{
    private const int WordsShown = 4;

    public static Command Build() => new DocumentedCommand("statistics", "Show row counts, missing values, means, standard "
        + "deviations, quantiles and classes, pooled over all sites' tables. Sites send only sums, never rows.",
        "fedactors data statistics --kit kits/olga") { Options.Run }.Asks((connection, parsed) =>
    {
        string name = connection.Attach(parsed).Name;
        FederationStatistics found = Ask(connection, name);
        if (parsed.WantsJson)
        {
            JsonAnswer.Print(found, AgreementJson.Default.FederationStatistics);
        }
        else
        {
            Print(name, found);
        }
    });

    private static FederationStatistics Ask(ClusterConnection connection, string run)
    {
        try
        {
            return connection.Ask(client => client.StatisticsAsync(run, AgreementJson.Default.FederationStatistics));
        }
        catch (ProblemException error) when (error.Problem.Reason == Reasons.NotFound)
        {
            throw new ProblemException(error.Problem with
            {
                Detail = $"run {run} has no statistics. Statistics become available once the sites have agreed on the columns, "
                    + "before the first round; \"fedactors status\" shows what the run is waiting for. They are not collected "
                    + "if the run declares its schema, uses differential privacy or does not use tables.",
            });
        }
    }

    private static void Print(string run, FederationStatistics found)
    {
        var table = new FittedTable(("column", 0), ("missing", 1), ("mean", 0), ("deviation", 1), ("5 %", 4), ("25 %", 3), ("median", 2), ("75 %", 3), ("95 %", 4), ("values", 2));
        foreach (ColumnStatistics column in found.Columns)
        {
            string[] quantiles = [.. (column.Quantiles ?? []).Select(value => Number(value))];
            bool mayHide = found.CellMin > 1 && column.Missing > 0;
            string At(int i) => i < quantiles.Length ? quantiles[i] : "-";
            table.Add(column.Name, $"{(mayHide ? "<= " : "")}{column.Missing}", Number(column.Mean), Number(column.Deviation), At(0), At(1), At(2), At(3), At(4), column.Categories is { } words ? Words(words, column.Suppressed ?? [], mayHide) : "-");
        }

        table.Write(Screen.For(wantsJson: false).Out);
        Console.Out.WriteLine(Screen.Printable($"run {run}: {found.Rows} rows from "
            + $"{(found.Sites is { } sites ? $"{sites} site{(sites == 1 ? "" : "s")}" : "all sites")}; the last column is the "
            + "label, and quantiles are estimated from a histogram"));
        if (found.CellMin > 1)
        {
            Console.Out.WriteLine($"No statistic is based on fewer than {found.CellMin} rows (node.policy.cell-min). To protect "
                + "individuals, withheld values are counted as missing, rare high or low values are moved towards the middle "
                + "of the distribution, and outliers that would dominate a standard deviation are omitted. A count is also "
                + "withheld if it differs from an earlier run's count by less than this threshold.");
        }
    }

    private static string Words(IReadOnlyList<CategoryCount> counted, IReadOnlyList<string> withheld, bool areLowerBounds)
    {
        string[] all = [.. counted.OrderByDescending(word => word.Count).Select(word => $"{word.Value} {(areLowerBounds ? ">= " : "")}{word.Count}"), .. withheld.Select(word => $"{word} withheld")];
        return string.Join(", ", all.Take(WordsShown)) + (all.Length > WordsShown ? $" and {all.Length - WordsShown} more" : "");
    }

    private static string Number(double? value) => value is { } number ? Figures.Value(number) : "-";
}
