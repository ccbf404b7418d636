namespace FedActors.Computations.Scoring;

/// <summary>
/// The scoring round that follows a run. The sites' test results for the exported model are summed by secure aggregation, even
/// if the updates were not, so that the total includes the counts that are too small for a site to disclose.
/// </summary>
internal static class ScoresRun
{
    /// <summary>The trainer kind that nodes announce for the scoring round.</summary>
    public const string Kind = "scores";

    private const string Infix = ".scores-";

    /// <summary>Creates a site's contribution to the round.</summary>
    /// <param name="tellsStep">Whether the site also reports its own accuracy, anonymously and in steps of 0.05.</param>
    public static AddingTrainer PartOf(SiteScores scores, bool tellsStep, bool hasPowers) => new(
        LengthFor(scores.Counts?.Classes ?? 0, scores.Counts?.Outputs ?? 0, hasPowers), rounds: 1, examples: 1, (_, _, part) =>
        {
            if (scores.Counts is { } counts)
            {
                ScoreDigits.Write(counts, tellsStep, part);
            }
        })
        {
            Metrics = scores.Metrics,
        };

    /// <summary>
    /// Whether a run ends with a scoring round. Runs with differential privacy have no scoring round, because no noise is added
    /// to the summed scores.
    /// </summary>
    public static bool Follows(FederationOptions main) =>
        main is { Data.Source: DataSource.Declared } or { Run: { Local.WantsMetrics: true, Encryption: not null } }
        && main is { DrawsUpdates: false, Run: { Privacy: null, Local.ExamplePrivacy: null } };

    /// <summary>
    /// Parses the name of a scoring run into the name of the scored run and the round that produced the scored model. Returns
    /// null for any other run.
    /// </summary>
    public static (string Run, int Round)? Of(string name) => name.LastIndexOf(Infix, StringComparison.Ordinal) is > 0 and var place
        && name[(place + Infix.Length)..].Split('-') is [var round, var epoch] && epoch.All(char.IsAsciiDigit)
        && int.TryParse(round, NumberStyles.None, CultureInfo.InvariantCulture, out int made) ? (name[..place], made) : null;

    /// <summary>Creates the configuration of the scoring run.</summary>
    /// <param name="round">The last committed round of the main run.</param>
    /// <param name="classes">The number of classes; 0 for regression.</param>
    /// <param name="outputs">The number of regression outputs; 0 for classification.</param>
    /// <param name="sites">The number of participating sites.</param>
    /// <param name="hasPowers">Whether the sum includes <see cref="ScoreCounts.FourthPowers"/>.</param>
    public static FederationOptions For(
        FederationOptions main, int round, Epoch epoch, int classes, int outputs, int sites, int cellMin, bool hasPowers)
    {
        // In an unmasked run, the sites have already reported their scripts' metrics.
        main = main.Run.Encryption is not null ? main : main with
        {
            Run = main.Run with
            {
                // The smallest cohort cannot lose a site.
                Encryption = sites > SecAggSetting.CohortMin ? new SecAggOptions() : new SecAggOptions { DropoutRate = 0 },
                UploadsMin = Math.Max(main.Run.UploadsMin, SecAggSetting.CohortMin),
                Local = new LocalTraining(), Deadline = TimeSpan.MaxValue,
            },
        };
        int length = LengthFor(classes, outputs, hasPowers);
        FederationOptions sum = new AddingRun(
            $"{main.Name}{Infix}{round}-{epoch.Value}",
                $"Sums the test scores of the model of round {round} of {main.Name}.", Kind, length, Rounds: 1, sites,
            ScoreDigits.ElementMax * Math.Sqrt(length)).Of(main);
        return sum with { CellMin = cellMin, Run = sum.Run with { Local = sum.Run.Local with { WantsMetrics = main.Run.Local.WantsMetrics } } };
    }

    /// <summary>
    /// Returns the length of a site's vector. If there are no predictions to count, the vector is a single zero; named metrics
    /// are not part of the vector, but are sent separately as in any masked round.
    /// </summary>
    private static int LengthFor(int classes, int outputs, bool hasPowers) => classes + outputs == 0 ? 1
        : ScoreDigits.LengthFor(classes, outputs) + (hasPowers ? ScoreDigits.FourthPowersLength : 0);
}
