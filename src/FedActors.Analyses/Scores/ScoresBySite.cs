using static FedActors.Core.Metrics.Threshold;

namespace FedActors.Analyses.Scores;

/// <summary>
/// Sends per-site scores through the summed answer: each site writes the bit patterns of its scores into its own slot, which
/// all other sites leave at zero.
/// </summary>
internal static class ScoresBySite
{
    /// <summary>A site's slot holds a note code, the row count, the event count, and three values for each score.</summary>
    public const int SlotLength = 3 + (9 * 3);

    // The notes, indexed by note code. Code 0 results when a site leaves its slot empty.
    private static readonly string?[] Notes =
    [
        "The site does not release its own scores.", null, HeldOutScoring.TooFew.Note, ClassScoring.FewOfAClass,
        RiskScoring.FewEvents, HeldOutScoring.Diverged.Note,
    ];

    public static void Write(HeldOutScores own, Span<long> slot)
    {
        Interval?[] scores =
        [
            own.Auc, own.Brier, own.CalibrationSlope, own.CalibrationIntercept, own.LogLoss, own.Accuracy, own.Rmse, own.R2,
            own.Concordance,
        ];
        (slot[0], slot[1], slot[2]) = (Math.Max(1, Array.IndexOf(Notes, own.Note)), own.Rows ?? -1, own.Events ?? -1);
        foreach ((int at, double? value) in scores.SelectMany(score => new[] { score?.Estimate, score?.Lower, score?.Upper })
            .Index())
        {
            slot[3 + at] = BitConverter.DoubleToInt64Bits(value ?? double.NaN);
        }
    }

    public static HeldOutScores Read(string site, long[] slot)
    {
        double? Value(int at) =>
            BitConverter.Int64BitsToDouble(slot[3 + at]) is var value && double.IsFinite(value) ? value : null;
        Interval? Score(int at) => Value(3 * at) is { } estimate ? new(estimate, Value((3 * at) + 1), Value((3 * at) + 2)) : null;
        return slot[0] <= 0 || slot[0] >= Notes.Length ? new HeldOutScores(site, null) { Note = Notes[0] }
            : new HeldOutScores(site, slot[1] < 0 ? null : slot[1])
            {
                Note = Notes[slot[0]], Events = slot[2] < 0 ? null : slot[2], Auc = Score(0), Brier = Score(1),
                CalibrationSlope = Score(2), CalibrationIntercept = Score(3), LogLoss = Score(4), Accuracy = Score(5),
                Rmse = Score(6), R2 = Score(7), Concordance = Score(8),
            };
    }

    /// <summary>
    /// Withholds the scores of additional sites if subtracting the published scores from the total would reveal withheld
    /// scores.
    /// </summary>
    /// <param name="unlisted">
    /// The number of sites that contribute to the total but whose policy withholds their per-site scores.
    /// </param>
    public static HeldOutScores[] Protected(HeldOutScores[] sites, HeldOutScores all, long unlisted, int cellMin)
    {
        HeldOutScores[] shown = [.. sites];
        int[] smallestFirst =
            [.. Enumerable.Range(0, sites.Length).Where(at => sites[at].Rows > 0).OrderBy(at => sites[at].Rows)];
        long Rest(long? total, Func<HeldOutScores, long?> count) => total - shown.Sum(count) ?? 0;
        foreach (int at in smallestFirst)
        {
            if (unlisted++ != 1 && !IsFew(Rest(all.Rows, site => site.Rows), cellMin))
            {
                break;
            }

            shown[at] = new(sites[at].Site, null) { Note = "Withheld, because these scores and the total together would reveal "
                + "another site's scores." };
        }

        foreach (int at in smallestFirst.Where(at => shown[at].Events is not null))
        {
            if (IsFew(Rest(all.Events, site => site.Events), cellMin)
                || IsFew(Rest(all.Rows - all.Events, site => site.Rows - site.Events), cellMin))
            {
                shown[at] = shown[at] with { Events = null, Auc = ScoreIntervals.Rounded(shown[at].Auc) };
            }
        }

        return shown;
    }
}
