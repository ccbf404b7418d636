namespace FedActors.Computations.Statistics;

/// <summary>The preliminary rounds in which the sites sum the column statistics of their tables.</summary>
internal static class SumsRun
{
    /// <summary>The trainer kind that nodes announce for the column statistics rounds.</summary>
    public const string Kind = "columns";

    private const string Infix = ".columns-";

    /// <summary>Creates a site's contribution to the rounds.</summary>
    /// <param name="filled">A callback that receives each contribution in readable form before the contribution is sent.</param>
    public static AddingTrainer PartOf(
        ColumnLayout layout, ColumnSums sums, Action<System.Text.Json.Nodes.JsonObject>? filled = null) =>
        new(layout.Length, ColumnLayout.Rounds, sums.Rows, (round, totals, part) =>
        {
            sums.Fill(round, totals, part);
            filled?.Invoke(SumsReading.Of(layout, round, totals, part));
        });

    /// <summary>Returns the name of the statistics run for a main run in a given epoch.</summary>
    /// <param name="restarts">
    /// The number of restarts in the epoch. It is encoded as digits, because nodes of all releases expect only digits after the
    /// infix in the run name.
    /// </param>
    public static string NameFor(string run, Epoch epoch, int restarts = 0) => $"{run}{Infix}{(restarts == 0 ? "" : $"0{restarts:D6}")}{epoch.Value}";

    /// <summary>Given the name of a statistics run, returns the name of its main run. Returns null for any other name.</summary>
    public static string? RunOf(string name) => name.LastIndexOf(Infix, StringComparison.Ordinal) is > 0 and var place
        && name[(place + Infix.Length)..].All(char.IsAsciiDigit) ? name[..place] : null;

    /// <summary>Creates the configuration of the statistics run.</summary>
    /// <param name="draft">The columns to sum.</param>
    /// <param name="sites">The number of participating sites.</param>
    public static FederationOptions For(FederationOptions main, SchemaDraft draft, Epoch epoch, int sites, int restarts = 0)
    {
        int length = new ColumnLayout(draft).Length;
        var adding = new AddingRun(
            NameFor(main.Name, epoch, restarts),
                $"Sums the column statistics of the sites' tables for {main.Name}.", Kind, length, ColumnLayout.Rounds, sites, 64 + (4 * Math.Sqrt(length)));
        FederationOptions run = adding.Of(main);
        return run with { Data = run.Data with { AgreedSchema = draft.Schema }, Run = run.Run with { ExamplesMax = draft.RowsUnit } };
    }
}
