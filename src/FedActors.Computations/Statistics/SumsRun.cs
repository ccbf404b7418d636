namespace FedActors.Computations.Statistics;

/// <summary>The rounds before a run in which the sites add up the columns of their tables.</summary>
internal static class SumsRun
{
    /// <summary>The kind of trainer that nodes announce for these rounds.</summary>
    public const string Kind = "columns";

    private const string Infix = ".columns-";

    /// <summary>A site's part in the rounds.</summary>
    /// <param name="filled">Receives each part in readable form, before it leaves.</param>
    public static AddingTrainer PartOf(
        ColumnLayout layout, ColumnSums sums, Action<System.Text.Json.Nodes.JsonObject>? filled = null) =>
        new(layout.Length, ColumnLayout.Rounds, sums.Rows, (round, totals, part) =>
        {
            sums.Fill(round, totals, part);
            filled?.Invoke(SumsReading.Of(layout, round, totals, part));
        });

    /// <summary>What the run is called that adds up columns for another, in an epoch.</summary>
    /// <param name="restarts">How often the sites have begun again in that epoch. Nodes of all releases expect only digits behind the infix.</param>
    public static string NameFor(string run, Epoch epoch, int restarts = 0) => $"{run}{Infix}{(restarts == 0 ? "" : $"0{restarts:D6}")}{epoch.Value}";

    /// <summary>The run for which that one adds up columns; null where it is a run like others.</summary>
    public static string? RunOf(string name) => name.LastIndexOf(Infix, StringComparison.Ordinal) is > 0 and var place
        && name[(place + Infix.Length)..].All(char.IsAsciiDigit) ? name[..place] : null;

    /// <summary>The run as a configuration.</summary>
    /// <param name="draft">What is added up.</param>
    /// <param name="sites">How many sites take part.</param>
    public static FederationOptions For(FederationOptions main, SchemaDraft draft, Epoch epoch, int sites, int restarts = 0)
    {
        int length = new ColumnLayout(draft).Length;
        var adding = new AddingRun(
            NameFor(main.Name, epoch, restarts), $"Adds up the columns of the sites' tables for {main.Name}.", Kind, length, ColumnLayout.Rounds, sites, 64 + (4 * Math.Sqrt(length)));
        FederationOptions run = adding.Of(main);
        return run with { Data = run.Data with { AgreedSchema = draft.Schema }, Run = run.Run with { ExamplesMax = draft.RowsUnit } };
    }
}
