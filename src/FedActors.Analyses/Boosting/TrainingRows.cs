using FedActors.Analyses.TreeModels;

namespace FedActors.Analyses.Boosting;

/// <summary>
/// Divides a site's rows into training and test rows. A hash of a row's values and the random seed decides whether the row is
/// held out, so the choice does not depend on the row's site or position. Identical rows, and the rows of one
/// <c>data.csv.group</c>, stay together. With <c>data.time-column</c>, the site holds out its latest rows instead.
/// </summary>
internal sealed class TrainingRows
{
    public const int TrialFolds = 5;

    private static readonly double[] ValidationShares = [0.2, 0.3, 0.4, 0.5, 0.6, 0.7];

    private TrainingRows(TreeProblem problem, ISiteData data)
    {
        TreeOptions options = problem.Options;
        Training = Enumerable.Range(0, data.Rows).ToArray();
        if (options is { TestShare: 0, RowShare: 1 })
        {
            return;
        }

        ulong[] contents = ContentsOf(problem, data);
        ulong[] keys = NumberRepeats(contents, out int repeated);
        SamplingKeys = options.RowShare < 1 ? keys : null;
        if (options.TestShare > 0)
        {
            (Training, HeldOut) = Divide(problem, Training, options.TestShare, data, contents, problem.Study.Seed + 2);
            (Scored, Repeated) = (MayScore(problem, data, HeldOut) ? HeldOut : [], repeated);
        }
    }

    private TrainingRows(TreeProblem problem, ISiteData data, TrainingRows all, int fold)
    {
        (Training, SamplingKeys) = (all.Training, all.SamplingKeys);
        if (fold > 0 && data.Times is not null && !problem.Options.SplitsByTimeAlone)
        {
            return;
        }

        ulong[] contents = ContentsOf(problem, data);

        // A small site holds out more to reach its threshold. That costs little, because the final model uses these rows too.
        foreach (double share in ValidationShares)
        {
            (int[] rest, int[] held) = Divide(problem, Training, share, data, contents, problem.Study.Seed + 5, fold);
            if (MayScore(problem, data, held) && (data.IsMasked || MayScore(problem, data, rest)))
            {
                (Training, HeldOut, Scored) = (rest, held, held);
                break;
            }
        }
    }

    public int[] Training { get; }

    public int[] HeldOut { get; } = [];

    /// <summary>The held-out rows, or none if the site's policy or disclosure threshold does not allow test scores.</summary>
    public int[] Scored { get; } = [];

    /// <summary>The number of rows that duplicate an earlier row; 0 if no rows are held out.</summary>
    public int Repeated { get; }

    /// <summary>A distinct hash for each row, or null without row sampling.</summary>
    public ulong[]? SamplingKeys { get; }

    public static TrainingRows Of(TreeProblem problem, ISiteData data) =>
        data.Cached((typeof(TrainingRows), problem.Label.Name, problem.Options.TestShare, problem.Options.RowShare),
            () => new TrainingRows(problem, data));

    /// <summary>
    /// Divides the training rows again, for a trial model. A site that may not score the fold holds out no rows. A time split
    /// has only one fold, except that a forecast also holds out earlier blocks.
    /// </summary>
    public static TrainingRows ForTrial(TreeProblem problem, ISiteData data, int fold)
    {
        TrainingRows all = Of(problem, data);
        return data.Cached((all, fold), () => new TrainingRows(problem, data, all, fold));
    }

    /// <summary>
    /// Whether the site may score its test rows. The final scores must use the same rule as the learning curve, because
    /// otherwise the difference between the two would reveal a site's contribution.
    /// </summary>
    private static bool MayScore(TreeProblem problem, ISiteData data, int[] rows) =>
        data.Permits(SitePermissions.TestScores) && data.People.Subset(rows) is var people && people.All >= data.CellMin
        && (data.IsMasked || problem.Classes == 0 || data.CellMin == 1
            || people.CountBy(at => data[problem.Label.Name][rows[at]]).All(level => level.Value >= data.CellMin));

    private static ulong[] ContentsOf(TreeProblem problem, ISiteData data) =>
        FoldDraw.ContentsOf(problem.Study with { Columns = [problem.Label, .. problem.Features] }, data);

    /// <summary>Holds out a share of the rows. Both parts are in ascending order.</summary>
    private static (int[] Kept, int[] Held) Divide(
        TreeProblem problem, int[] rows, double share, ISiteData data, ulong[] contents, ulong seed, int fold = 0)
    {
        if (data.Times is { } times)
        {
            People together = problem.Options.SplitsByTimeAlone ? People.OnePerRow(data.Rows) : data.People;
            var split = new TimeSplit(times, together);
            double skipped = (double)fold / TrialFolds;
            int[] held =
                [.. split.Divide(rows, Math.Min(0.9, skipped + share)).Latest.Except(split.Divide(rows, skipped).Latest).Order()];
            return ([.. rows.Except(held).Order()], held);
        }

        bool[] isHeldOut = Draw(contents, FoldScheme.GroupsOf(data), share, seed, fold);
        return (Array.FindAll(rows, row => !isHeldOut[row]), Array.FindAll(rows, row => isHeldOut[row]));
    }

    private static bool[] Draw(ulong[] contents, int[] groups, double share, ulong seed, int fold)
    {
        var units = new ulong[groups.Length == 0 ? 0 : groups.Max() + 1];
        for (int row = 0; row < groups.Length; row++)
        {
            units[groups[row]] += contents[row];
        }

        ulong salt = RowFingerprints.Mix(seed), limit = (ulong)Math.ScaleB(share, 53);
        ulong start = ulong.MaxValue / TrialFolds * (ulong)fold;
        return Array.ConvertAll(groups, group => (RowFingerprints.Mix(units[group] + salt) - start) >> 11 < limit);
    }

    private static ulong[] NumberRepeats(ulong[] contents, out int repeated)
    {
        var seen = new Dictionary<ulong, uint>(contents.Length);
        ulong[] keys = Array.ConvertAll(
            contents, content => RowFingerprints.Mix(content + CollectionsMarshal.GetValueRefOrAddDefault(seen, content, out _)++));
        repeated = contents.Length - seen.Count;
        return keys;
    }
}
