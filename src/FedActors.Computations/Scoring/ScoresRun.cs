namespace FedActors.Computations.Scoring;

/// <summary>
/// The round after a run that masks its updates: the sites add up, under the same masks, what the last model answers to the examples that they keep for testing, so that its
/// accuracy over all of them is known, and that of no site.
/// </summary>
internal static class ScoresRun
{
    /// <summary>The kind of trainer that nodes announce for this round.</summary>
    public const string Kind = "scores";

    private const string Infix = ".scores-";

    /// <summary>A site's part in the round.</summary>
    /// <param name="tellsStep">Whether the site adds, without its name, the model's accuracy there to a twentieth.</param>
    public static AddingTrainer PartOf(SiteScores scores, bool tellsStep) =>
        new(LengthFor(scores.Counts?.Classes ?? 0, scores.Counts?.Outputs ?? 0), rounds: 1, examples: 1, (_, _, part) =>
        {
            if (scores.Counts is { } counts)
            {
                ScoreDigits.Write(counts, tellsStep, part);
            }
        })
        {
            Metrics = scores.Metrics,
        };

    /// <summary>Whether a run ends with it: sums without noise would break a promise of privacy.</summary>
    public static bool Follows(FederationOptions main) => main is { Data.Source: DataSource.Declared } or { Run.Local.WantsMetrics: true }
        && main is { DrawsUpdates: false, Run: { Encryption: not null, Privacy: null, Local.ExamplePrivacy: null } };

    /// <summary>Which run's model that one is about, and which round made it; null where it is a run like others.</summary>
    public static (string Run, int Round)? Of(string name) => name.LastIndexOf(Infix, StringComparison.Ordinal) is > 0 and var place
        && name[(place + Infix.Length)..].Split('-') is [var round, var epoch] && epoch.All(char.IsAsciiDigit)
        && int.TryParse(round, NumberStyles.None, CultureInfo.InvariantCulture, out int made) ? (name[..place], made) : null;

    /// <summary>The run as a configuration.</summary>
    /// <param name="round">Its last committed round.</param>
    /// <param name="classes">How many classes the model tells; 0 where it gives values.</param>
    /// <param name="outputs">How many values it gives; 0 where it tells classes.</param>
    /// <param name="sites">How many sites take part.</param>
    public static FederationOptions For(FederationOptions main, int round, Epoch epoch, int classes, int outputs, int sites, int cellMin = DataSetRules.CellMinDefault)
    {
        int length = LengthFor(classes, outputs);
        FederationOptions sum = new AddingRun(
            $"{main.Name}{Infix}{round}-{epoch.Value}", $"Adds up how good the model of round {round} of {main.Name} is.", Kind, length, Rounds: 1, sites,
            ScoreDigits.ElementMax * Math.Sqrt(length)).Of(main);
        return sum with { CellMin = cellMin, Run = sum.Run with { Local = sum.Run.Local with { WantsMetrics = main.Run.Local.WantsMetrics } } };
    }

    /// <summary>The length of a site's part. Named metrics travel beside it as in any masked round, so without answers it is one zero.</summary>
    public static int LengthFor(int classes, int outputs) => classes + outputs == 0 ? 1 : ScoreDigits.LengthFor(classes, outputs);
}
