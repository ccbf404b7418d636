using FedActors.Analyses.Boosting;
using FedActors.Analyses.Features;

namespace FedActors.Analyses.Contests;

/// <summary>Counts the labels, the validation rows and the words, and finds each number's mean and standard deviation.</summary>
internal sealed class CensusStage(ContestProblem problem) : IContestStage
{
    private const string Folds = "validation rows", Moments = "moments";
    private const int RowsMin = 20, ValidationRowsWanted = 2000;

    // Neighbouring rows of a series have similar errors, so one period is too little to choose a forecast.
    private const int ForecastFolds = 3, ForecastRowsWanted = 20_000;

    // Bound the buckets of all text columns, and the weights of all folds, because the seed node's state holds many copies.
    private const int BucketsMax = 30_000, WordWeightsMax = 100_000, FoldWeightsMax = 30_000;

    public string Describe(ContestState state) => "planning the features";

    public ContestQuery Ask(ContestState state) => problem.AskWithPlan(state);

    public SumLayout Layout(ContestQuery query)
    {
        FeaturePlan plan = problem.BasisOf(query).Plan;
        SumLayout layout = LabelCensus.Layout(problem.Raw).Fixed(Folds, 3 * TrainingRows.TrialFolds)
            .Exact(Moments, 3 * (plan.Features.Count + 1));
        return ListTexts(plan).Aggregate(layout, (all, column) => all.Fixed(NameWords(column), HashedWords.Buckets));
    }

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        ContestRows rows = problem.RowsOf(query, data);
        FeaturePlan plan = rows.Basis.Plan;
        LabelCensus.Answer(problem.Raw, rows.Data, rows.Divide(ContestRows.NoFold), sum);
        if (ContestProblem.HidesSmallCells(data) && plan.Label.Classes == 0)
        {
            LabelCensus.WithholdMagnitudes(sum);
        }

        for (int fold = 0; fold < problem.Options.FoldsMax; fold++)
        {
            int[] scored = rows.SelectValidation(fold);
            ReadOnlySpan<long> sizes = [scored.Length, rows.Data.People.Subset(scored).All, Math.Min(1, scored.Length)];
            sizes.CopyTo(sum.Integers(Folds)[(3 * fold)..]);
        }

        foreach ((int at, double[] values) in rows.Planned.Features.Append(rows.Labels).Index())
        {
            bool isNumber = at < plan.Features.Count ? plan.Features[at].Levels == 0 : plan.Label.Classes == 0;
            AddMoments(values, isNumber ? rows.Training : [], data, sum.Values(Moments)[(3 * at)..]);
        }

        foreach (string column in ListTexts(plan))
        {
            CountWords(rows, column, sum.Integers(NameWords(column)));
        }
    }

    public ContestState Update(ContestState state, SumReader total)
    {
        FeaturePlan plan = problem.PlanOf(state);
        RequireHistory(plan, LabelCensus.CountRows(total));
        LabelCensus labels = LabelCensus.Read(problem.Raw, total);
        (float Mean, float Deviation)[] moments = [.. total.Values(Moments).Chunk(3).Select(ReadMoments)];
        int bucketsMax = Math.Min(BucketsMax, WordWeightsMax / plan.Label.Outputs) / Math.Max(1, ListTexts(plan).Count());
        int rowsMin = Math.Max(2, problem.Study.RowsMin);
        plan = plan with
        {
            Label = plan.Label with { Mean = moments[^1].Mean, Deviation = moments[^1].Deviation },
            Features =
                [.. plan.Features.Zip(moments, (feature, own) => feature with { Mean = own.Mean, Deviation = own.Deviation })],
            Words = [.. ListTexts(plan).Select(
                column => WordList.Choose(column, total.Integers(NameWords(column)), labels.Rows, rowsMin, bucketsMax))],
        };
        state = state with { Plan = problem.Store(plan), Labels = labels with { Mean = plan.Label.Mean } };
        return state.EndStage() with { Folds = ChooseFolds(state, total.Integers(Folds)) };
    }

    private static IEnumerable<string> ListTexts(FeaturePlan plan) =>
        plan.Inputs.Where(column => column.IsText).Select(column => column.Name);

    private static string NameWords(string column) => $"words of {column}";

    /// <summary>A site counts with all its rows, so that its number of missing values stays hidden.</summary>
    private static void AddMoments(double[] values, int[] rows, ISiteData data, Span<double> sums)
    {
        (long count, double sum, double squares) = (0, 0, 0);
        foreach (int row in rows)
        {
            if (Math.Abs(values[row]) < 1e30)
            {
                (count, sum, squares) = (count + 1, sum + values[row], squares + (values[row] * values[row]));
            }
        }

        if (count >= (data.IsMasked ? 1 : data.CellMin))
        {
            (sums[0], sums[1], sums[2]) = (rows.Length, sum / count * rows.Length, squares / count * rows.Length);
        }
    }

    /// <summary>Rounds the figures, because the last digits of a sum depend on the order of the rows.</summary>
    private static (float Mean, float Deviation) ReadMoments(double[] sums)
    {
        double mean = sums[0] > 0 ? sums[1] / sums[0] : 0, variance = (sums[2] / sums[0]) - (mean * mean);
        if (!(variance > 1e-13 * mean * mean))
        {
            return ((float)mean, 0);
        }

        double deviation = Math.Sqrt(variance), grain = Math.ScaleB(1, Math.ILogB(deviation) - 12);
        return ((float)(Math.Round(mean / grain) * grain), (float)(Math.Round(deviation / grain) * grain));
    }

    private static void CountWords(ContestRows rows, string column, Span<long> counts)
    {
        foreach (int row in rows.Training)
        {
            foreach (int bucket in HashedWords.Hash(rows.Planned.Texts[column][row]).Distinct())
            {
                counts[bucket]++;
            }
        }

        int rowsMin = ContestProblem.HidesSmallCells(rows.Data) ? rows.Data.People.RowsMin(rows.Data.CellMin) : 1;
        foreach (ref long count in counts)
        {
            count = count < rowsMin ? 0 : count;
        }
    }

    private static void RequireHistory(FeaturePlan plan, long rows)
    {
        if (plan.Series is { Horizon: > 0 } series && rows < RowsMin)
        {
            throw new AnalysisException($"the series are too short. Each row that the model learns from needs "
                + $"{series.Describe(series.Horizon + series.Window)} of history, and fewer than {RowsMin} have that. Add "
                + "earlier rows, or shorten the horizon.");
        }
    }

    /// <summary>Takes folds whose scores may be disclosed, until they have enough rows to tell the candidates apart.</summary>
    private FoldTrial[] ChooseFolds(ContestState state, long[] counts)
    {
        int foldsMax = Math.Max(1, FoldWeightsMax / problem.BasisOf(state).Width / problem.Raw.Outputs);
        int rowsWanted = ValidationRowsWanted;
        if (problem.Options.Horizon is not null)
        {
            (rowsWanted, foldsMax) = (ForecastRowsWanted, Math.Min(foldsMax, ForecastFolds));
        }

        List<FoldTrial> folds = [];
        foreach ((int fold, long[] sizes) in counts.Chunk(3).Index())
        {
            (long rows, long people, long sites) = (sizes[0], sizes[1], sizes[2]);
            bool isExposed = people < problem.Study.CellMin
                || (problem.Study is { IsMasked: true, CellMin: > 1 } && sites < SecAggSetting.CohortMin);
            bool isNeeded = folds.Sum(each => each.Rows) < rowsWanted && folds.Count < foldsMax;
            if (!isExposed && isNeeded && state.Labels!.Rows - rows >= Math.Max(RowsMin, problem.Raw.LeafRowsMin))
            {
                folds.Add(new FoldTrial(fold, rows, (int)sites));
            }
        }

        return folds.Sum(fold => fold.Rows) < RowsMin ? [] : [.. folds];
    }
}
