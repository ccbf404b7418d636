using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Contests.Costs;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Pooling;
using FedActors.Analyses.Pooling.Binning;
using FedActors.Analyses.SavedModels.AutoModels;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>Counts the labels, the validation rows and the words, and finds each number's mean and standard deviation.</summary>
internal sealed class CensusStage(ContestProblem problem) : IContestStage<TakingCensus>
{
    private const string Folds = "validation rows", Moments = "moments";
    private const int RowsMin = 20;

    private readonly SlotCensus _slots = new(problem);

    public static void CountLabels(ContestProblem problem, ContestRows rows, SumWriter sum)
    {
        LabelCensus.Answer(problem.Raw, rows.Data, rows.Divide(ContestRows.NoFold), sum, rows.Labels);
        if (PooledQuantiles.HidesSmallCells(rows.Data) && problem.Raw.Classes == 0)
        {
            LabelCensus.WithholdMagnitudes(sum);
        }
    }

    public string Describe(TakingCensus state) => "planning the features";

    public ContestQuery Ask(TakingCensus state) => problem.AskWithPlan(state.Stage, state.Plan, state.Survey);

    public SumLayout Layout(ContestQuery query)
    {
        FeaturePlan plan = problem.BasisOf(query).Plan;
        SumLayout layout = LabelCensus.Layout(problem.Raw).Fixed(SumTopic.Labels, Folds, 3 * TrainingRows.TrialFolds)
            .Exact(SumTopic.Features, Moments, PooledMoments.Length * (plan.Features.Count + 1));
        return ListTexts(plan).Aggregate(
            _slots.AddTo(layout, plan), (all, column) => all.Fixed(SumTopic.Words, NameWords(column), HashedWords.Buckets));
    }

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        ContestRows rows = problem.RowsOf(query, data);
        FeaturePlan plan = rows.Basis.Plan;
        CountLabels(problem, rows, sum);
        _slots.Answer(rows, sum);
        for (int fold = 0; fold < problem.Options.FoldsMax; fold++)
        {
            int[] scored = rows.SelectValidation(fold);
            ReadOnlySpan<long> sizes = [scored.Length, rows.Data.People.Subset(scored).All, Math.Min(1, scored.Length)];
            sizes.CopyTo(sum.Integers(Folds)[(3 * fold)..]);
        }

        Span<double> moments = sum.Values(Moments);
        foreach (int at in plan.SelectNumbers())
        {
            double[] values = rows.PooledFeatures[at].ToArray();
            PooledMoments.AddFeature(values, rows.Training, rows.Data, moments[(PooledMoments.Length * at)..]);
        }

        if (plan.Label.Classes == 0)
        {
            PooledMoments.AddLabel(rows.Labels, rows.Training, rows.Data, moments[^PooledMoments.Length..]);
        }

        foreach (string column in ListTexts(plan))
        {
            CountWords(rows, column, sum.Integers(NameWords(column)));
        }
    }

    public ContestState Update(TakingCensus state, SumReader total)
    {
        FeaturePlan plan = problem.LoadBasis(state.Plan).Plan;
        LabelCensus labels = ReadLabels(plan, total);
        (float Mean, float Deviation)[] moments =
            [.. total.Values(Moments).Chunk(PooledMoments.Length).Select(PooledMoments.Read)];
        CostPlan costs = problem.PlanCosts(labels.Rows);
        int bucketsMax = problem.PlanCosts(plan, labels.Rows).BucketsPerText, rowsMin = Math.Max(2, problem.Study.Fit.RowsMin);
        plan = plan with
        {
            Label = plan.Label with { Mean = moments[^1].Mean, Deviation = moments[^1].Deviation },
            Features =
                [.. plan.Features.Zip(moments, (feature, own) => feature with { Mean = own.Mean, Deviation = own.Deviation })],
            Words = [.. ListTexts(plan).Select(
                column => WordList.Choose(column, total.Integers(NameWords(column)), labels.Rows, rowsMin, bucketsMax))],
        };
        string key = problem.Store(plan);
        FoldTrial[] folds = ChooseFolds(costs, problem.LoadBasis(key).Width, total.Integers(Folds));

        // A wide table needs only the quantiles that stand in for a deviation.
        bool isWide = problem.IsWide;
        Func<int, EdgeSearch> start = problem.PlanCosts(plan, labels.Rows).IsShort ? EdgeSearch.StartCoarsely : EdgeSearch.Start;
        EdgeSearch[] searches = [.. plan.SelectNumbers().Where(at => !isWide || plan.Features[at].Deviation == 0).Select(start)];
        SiteRoll? roll = problem.HasFixedSites ? null : new SiteRoll(problem.ListPresent(), labels.Rows, labels.Classes);
        if (plan.Smoothing is not null && folds is [] && (problem.Options.Known is [] || AreFew(labels.Rows)))
        {
            // Nothing could show that a correction helps.
            var setup = new ContestSetup(state.Survey with { Roll = roll }, key, labels, folds, Edges: "");
            string model = problem.Store(PlannedModel.CreateSimple(SimpleMethod.Smoothing), ContestJson.Default.PlannedModel);
            return new Decided(setup, new Ranking([], new Candidate(CandidateKind.Smoothing, Loss: null)), model);
        }

        SiteSurvey survey = state.Survey with { Roll = roll, Slots = _slots.Read(plan, total) };
        var next = new FindingEdges(survey, key, labels with { Mean = plan.Label.Mean }, folds, searches);
        return EdgeStage.Continue(problem, next);
    }

    public ContestState? Regroup(TakingCensus state, CohortChange change) =>
        SurveyStage.RepeatForNewcomer(problem, state.Survey) ?? state;

    private static IEnumerable<string> ListTexts(FeaturePlan plan) =>
        plan.Inputs.Where(column => column.IsText).Select(column => column.Name);

    private static string NameWords(string column) => $"words of {column}";

    private static void CountWords(ContestRows rows, string column, Span<long> counts)
    {
        foreach (int row in rows.Training)
        {
            foreach (int bucket in HashedWords.Hash(rows.Planned.Texts[column][row]).Distinct())
            {
                counts[bucket]++;
            }
        }

        int rowsMin = PooledQuantiles.HidesSmallCells(rows.Data) ? rows.Data.People.RowsMin(rows.Data.CellMin) : 1;
        foreach (ref long count in counts)
        {
            count = count < rowsMin ? 0 : count;
        }
    }

    private bool AreFew(long rows) => rows < Math.Max(RowsMin, problem.Raw.LeafRowsMin);

    /// <summary>Smoothing needs no training rows.</summary>
    private LabelCensus ReadLabels(FeaturePlan plan, SumReader total)
    {
        if (plan.Smoothing is not null && AreFew(LabelCensus.CountRows(total)))
        {
            return LabelCensus.ReadPart(problem.Raw, total);
        }

        RequireHistory(plan, LabelCensus.CountRows(total));
        return LabelCensus.Read(problem.Raw, total);
    }

    private static void RequireHistory(FeaturePlan plan, long rows)
    {
        if (plan.Series is { Horizon: > 0 } series && rows < RowsMin)
        {
            throw new AnalysisException($"the series are too short. Each row that the model learns from needs "
                + $"{series.Describe(plan.HistoryMin)} of history, and fewer than {RowsMin} have that. Add "
                + "earlier rows, or shorten the horizon.");
        }
    }

    /// <summary>Takes folds whose scores may be disclosed, until they have enough rows to tell the candidates apart.</summary>
    private FoldTrial[] ChooseFolds(CostPlan costs, int terms, long[] counts)
    {
        bool forecasts = problem.Options.Horizon is not null;
        (int rowsWanted, int foldsMax) = (costs.CountValidationRows(forecasts), costs.LimitFolds(terms, forecasts));
        List<FoldTrial> folds = [];
        foreach ((int fold, long[] sizes) in counts.Chunk(3).Index())
        {
            (long rows, long people, long sites) = (sizes[0], sizes[1], sizes[2]);
            bool isExposed = people < problem.Study.CellMin
                || (problem.Study is { IsMasked: true, CellMin: > 1 } && sites < problem.Study.MaskedSitesMin);
            bool isNeeded = folds.Sum(each => each.Rows) < rowsWanted && folds.Count < foldsMax;
            if (!isExposed && isNeeded && !AreFew(costs.Size.Rows - rows))
            {
                folds.Add(new FoldTrial(fold, rows, (int)sites));
            }
        }

        return folds.Sum(fold => fold.Rows) < RowsMin ? [] : [.. folds];
    }
}
