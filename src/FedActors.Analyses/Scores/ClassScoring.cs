using static FedActors.Core.Metrics.Threshold;

namespace FedActors.Analyses.Scores;

/// <param name="Sizes">The number of rows in each class, or null before the first round.</param>
/// <param name="Losses">
/// The sums of the squared errors, the log losses and the squares of both, followed by the number of correctly classified rows.
/// </param>
/// <param name="Ranks">One table for two classes; otherwise one table for each class against the rest.</param>
/// <param name="Fits">The fits of the calibration slope and intercept. Empty for more than two classes.</param>
internal sealed record ClassScoringState(long[]? Sizes, double[] Losses, RankTable[] Ranks, CalibrationFit[] Fits)
{
    /// <summary>Ends the scoring after its first round. The AUC and the calibration then come from that round's bins.</summary>
    public ClassScoringState Conclude() => this with
    {
        Ranks = Array.ConvertAll(Ranks, table => table with { Next = null }),
        Fits = Array.ConvertAll(Fits, fit => CalibrationFit.FitBins(fit.HasSlope, Ranks[0])),
    };
}

internal sealed record ClassScoringQuery(bool IsFirst, RankQuery?[] Ranks, double[]?[] Fits);

/// <summary>Scores held-out probabilities of two or more classes.</summary>
/// <param name="cellMin">The disclosure threshold for published values.</param>
internal sealed class ClassScoring(PredictionTarget target, int cellMin, Func<ISiteData, HeldOut> heldOut)
    : IComputation<ClassScoringState, ClassScoringQuery>
{
    public const string FewOfAClass = "A class has too few rows for AUC and calibration.";

    private const int RankedClassesMax = 64;

    /// <summary>Whether the scores must be complete after one round.</summary>
    public bool IsBrief { get; init; }

    private bool IsBinary => target.Classes == 0;

    public ClassScoringState Start() => new(
        null, [], target.Width > RankedClassesMax ? [] : [.. Enumerable.Repeat(RankTable.Start(target.Width), target.Width)],
        IsBinary ? [CalibrationFit.Start(hasSlope: true), CalibrationFit.Start(hasSlope: false)] : []);

    public ClassScoringQuery? Ask(ClassScoringState state)
    {
        var query = new ClassScoringQuery(
            state.Sizes is null, [.. state.Ranks.Select(table => table.Next)], [.. state.Fits.Select(fit => fit.Next)]);
        bool isOpen = query.Ranks.Any(each => each is not null) || query.Fits.Any(each => each is not null);
        return state.Sizes is null || (isOpen && CanRank(state.Sizes)) ? query : null;
    }

    public SumLayout Layout(ClassScoringQuery query)
    {
        SumLayout layout = query.IsFirst
            ? new SumLayout().Count(SumTopic.Scores, "classes", Math.Max(2, target.Classes)).Exact(SumTopic.Scores, "losses", 5)
            : new();
        for (int at = 0; at < query.Ranks.Length; at++)
        {
            layout.Count(SumTopic.Scores, $"bins {at}", query.Ranks[at]?.Length ?? 0);
        }

        for (int at = 0; at < query.Fits.Length; at++)
        {
            layout.Exact(SumTopic.Scores, $"calibration {at}", query.Fits[at] is null ? 0 : CalibrationFit.Length);
        }

        return layout;
    }

    public void Answer(ClassScoringQuery query, ISiteData data, SumWriter sum)
    {
        HeldOut rows = heldOut(data);
        if (query.IsFirst)
        {
            AddLosses(rows, sum.Integers("classes"), sum.Values("losses"));
        }

        foreach ((int at, RankQuery? bins) in query.Ranks.Index().Where(each => each.Item is not null))
        {
            RankTable.Answer(bins!, rows, IsBinary ? 1 : at, sum.Integers($"bins {at}"));
        }

        foreach ((int at, double[]? coefficients) in query.Fits.Index().Where(each => each.Item is not null))
        {
            CalibrationFit.Answer(coefficients!, rows, sum.Values($"calibration {at}"));
        }
    }

    public ClassScoringState Update(ClassScoringState state, SumReader total) =>
        IsBrief ? Refine(state, total).Conclude() : Refine(state, total);

    private ClassScoringState Refine(ClassScoringState state, SumReader total) => new(
        state.Sizes ?? total.Integers("classes"), state.Sizes is null ? total.Values("losses") : state.Losses,
        [.. state.Ranks.Select((table, at) => table.Next is null ? table : table.Update(total.Integers($"bins {at}"), cellMin))],
        [.. state.Fits.Select((fit, at) => fit.Next is null ? fit : fit.Update(total.Values($"calibration {at}")))]);

    public AnalysisResult Finish(ClassScoringState state)
    {
        (long[] sizes, double[] losses) = (state.Sizes!, state.Losses);
        long rows = sizes.Sum();
        if (rows < cellMin)
        {
            return HeldOutScoring.Result(HeldOutScoring.TooFew);
        }

        var scores = new HeldOutScores(null, rows)
        {
            Brier = ScoreIntervals.Mean(losses[0], losses[2], rows, min: 0),
            LogLoss = ScoreIntervals.Mean(losses[1], losses[3], rows, min: 0),
        };
        if (!CanRank(sizes))
        {
            return HeldOutScoring.Result(scores with { Note = FewOfAClass });
        }

        scores = scores with { Accuracy = ScoreIntervals.Share(losses[4], rows) };
        return IsBinary ? OfTwoClasses(scores with { Events = sizes[1] }, state) : OfSeveralClasses(scores, state.Ranks);
    }

    private static void AddLosses(HeldOut rows, Span<long> sizes, Span<double> losses)
    {
        for (int row = 0; row < rows.Rows; row++)
        {
            double squared = rows.SquaredError(row), logLoss = rows.LogLoss(row);
            sizes[(int)rows.Outcomes[row]]++;
            losses[0] += squared;
            losses[1] += logLoss;
            losses[2] += squared * squared;
            losses[3] += logLoss * logLoss;
            losses[4] += rows.Correct(row);
        }
    }

    private static AnalysisResult OfSeveralClasses(HeldOutScores scores, RankTable[] ranks)
    {
        double[] aucs = [.. ranks.Select(table => table.Auc()).OfType<Interval>().Select(auc => auc.Estimate)];
        const string Note = "The AUC is the mean of the one-vs-rest AUCs of the classes; the Brier score is summed over the "
            + "classes.";
        return aucs.Length == 0 ? HeldOutScoring.Result(scores) : HeldOutScoring.Result(
            new ValidationResult("", scores with { Auc = new Interval(aucs.Average()) })
            {
                AucErrorMax = ranks.Sum(table => table.ErrorMax()) / aucs.Length, Notes = [Note],
            });
    }

    private AnalysisResult OfTwoClasses(HeldOutScores scores, ClassScoringState state)
    {
        RankTable table = state.Ranks[0];
        (RocPoint[] roc, CalibrationPoint[] calibration) = ScoreCurves.Of(table, cellMin);
        scores = scores with
        {
            Auc = table.Auc(), CalibrationSlope = state.Fits[0].Result, CalibrationIntercept = state.Fits[1].Result,
            Note = state.Fits[0].Result is null ? "The calibration slope cannot be estimated, because the predictions are "
                + "constant or separate the classes perfectly."
                : null,
        };
        return HeldOutScoring.Result(
            new ValidationResult("", scores) { Roc = roc, Calibration = calibration, AucErrorMax = table.ErrorMax() });
    }

    private bool CanRank(long[] sizes) => sizes.Count(size => size > 0) > 1 && !sizes.Any(size => IsFew(size, cellMin));
}
