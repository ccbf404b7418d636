using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>
/// Gives a fitter its training and validation rows. The test rows are those of <see cref="HoldOut"/>, or the latest ones with
/// <c>data.time-column</c>. Without <see cref="Study.SharesHoldOut"/>, they are drawn like a fold.
/// </summary>
internal sealed class TrainingRows
{
    public const int TrialFolds = 5;

    private static readonly double[] ValidationShares = [0.2, 0.3, 0.4, 0.5, 0.6, 0.7];

    // In a refit, the training rows of the tested model and of its trial.
    private readonly int[][] _testedSets = [];

    private TrainingRows(TreeProblem problem, ISiteData data)
    {
        TreeOptions options = problem.Options;
        Side[]? sides = problem.Study.SharesHoldOut && data.Times is null ? data.Sides : null;
        Training = [.. Enumerable.Range(0, data.Rows).Where(row => sides?[row] != Side.Withheld)];
        SamplingKeys = options.RowShare < 1 ? NumberRepeats(ContentsOf(problem, data)) : null;
        if (options.TestedShare > 0)
        {
            // The difference between the sums of both fits is the sum of the test rows, so a few of them stay out.
            TreeOptions earlier = options with { TestShare = options.TestedShare, TestedShare = 0 };
            var tested = new TreeProblem(earlier, problem.Study, growsTrees: false);
            TrainingRows before = Of(tested, data);
            _testedSets = [before.Training, ForTrial(tested, data, fold: 0).Training];
            Training = AreEnough(problem, data, before.HeldOut) ? Training : before.Training;
        }

        if (options.TestShare == 0)
        {
            return;
        }

        if (sides is not null)
        {
            (HeldOut, Training) = HoldOut.Divide(sides);
        }
        else
        {
            ulong[] keys = KeysOf(problem, data);
            (Training, HeldOut) = Divide(problem, Training, options.TestShare, data, keys, problem.Study.Seed + 2);
            Repeated = keys.Length - keys.ToHashSet().Count;
        }

        Scored = MayScore(problem, data, HeldOut) ? HeldOut : [];
    }

    private TrainingRows(TreeProblem problem, ISiteData data, TrainingRows all, int fold)
    {
        (Training, WithValidation, SamplingKeys) = (all.Training, all.Training, all.SamplingKeys);
        if (fold > 0 && data.Times is not null && !problem.Options.SplitsByTimeAlone)
        {
            return;
        }

        ulong[] keys = KeysOf(problem, data);

        // A small site holds out more to reach its threshold. That costs little, because the final model uses these rows too.
        foreach (double share in ValidationShares)
        {
            (int[] rest, int[] held) = Divide(problem, Training, share, data, keys, problem.Study.Seed + 5, fold);
            bool isApart = all._testedSets.SelectMany(set => new[] { set.Except(rest).ToArray(), [.. rest.Except(set)] })
                .All(difference => difference is [] || AreEnough(problem, data, difference));
            if (isApart && MayScore(problem, data, held) && (data.IsMasked || MayScore(problem, data, rest)))
            {
                (Training, HeldOut, Scored) = (rest, held, held);
                break;
            }
        }
    }

    public int[] Training { get; }

    /// <summary>The training rows before a fold was held out.</summary>
    public int[] WithValidation { get => field ?? Training; }

    public int[] HeldOut { get; } = [];

    /// <summary>The held-out rows, or none if the site's policy or disclosure threshold does not allow test scores.</summary>
    public int[] Scored { get; } = [];

    /// <summary>The number of rows that share the side of an earlier row because they equal it.</summary>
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
        data.Permits(SitePermissions.TestScores) && AreEnough(problem, data, rows);

    /// <summary>Whether a sum over these rows meets the site's disclosure threshold.</summary>
    private static bool AreEnough(TreeProblem problem, ISiteData data, int[] rows) =>
        data.People.Subset(rows) is var people && people.All >= data.CellMin
        && (data.IsMasked || problem.Classes == 0 || data.CellMin == 1
            || people.CountBy(at => data[problem.Label.Name][rows[at]]).All(level => level.Value >= data.CellMin));

    /// <summary>Rows with equal keys stay together. Without the shared hold-out, identical rows have equal keys.</summary>
    private static ulong[] KeysOf(TreeProblem problem, ISiteData data) => data.Cached((nameof(KeysOf), problem.Label.Name), () =>
    {
        ulong[] contents = ContentsOf(problem, data);
        return problem.Study.SharesHoldOut ? NumberRepeats(contents) : contents;
    });

    private static ulong[] ContentsOf(TreeProblem problem, ISiteData data) =>
        RowContents.Hash(problem.Study with { Columns = [problem.Label, .. problem.Features] }, data);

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

        ulong salt = ContentHash.Mix(seed), limit = (ulong)Math.ScaleB(share, 53);
        ulong start = ulong.MaxValue / TrialFolds * (ulong)fold;
        return Array.ConvertAll(groups, group => (ContentHash.Mix(units[group] + salt) - start) >> 11 < limit);
    }

    /// <summary>Released models with row sampling depend on these values, which differ from fingerprints.</summary>
    private static ulong[] NumberRepeats(ulong[] contents)
    {
        var seen = new Dictionary<ulong, uint>(contents.Length);
        return Array.ConvertAll(
            contents, content => ContentHash.Mix(content + CollectionsMarshal.GetValueRefOrAddDefault(seen, content, out _)++));
    }
}
