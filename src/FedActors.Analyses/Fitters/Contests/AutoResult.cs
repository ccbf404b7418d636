using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.SavedModels.AutoModels;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>Builds the readable result of a contest.</summary>
/// <param name="model">The winner, or the best model so far if the run has ended before the winner was complete.</param>
internal sealed class AutoResult(ContestProblem problem, ContestOutcome state, PlannedModel model)
{
    private readonly FeaturePlan _plan = problem.PlanOf(state);

    /// <summary>Null if the run has ended early.</summary>
    public ModelSummary? Summary { get; init; }

    /// <summary>Whether all candidates have competed, and the winner has been trained on all rows.</summary>
    public bool IsDecided { get; init; } = true;

    public ValidationResult? Test { get; init; }

    public Appraisal? Appraisal { get; init; }

    public ContestFits? Fits { get; init; }

    private ModelLoss Loss => field ??= new ModelLoss(_plan.Label, model.Link);

    public AnalysisResult Build()
    {
        Candidate Present(Candidate each) => each with { Loss = each.Loss is { } loss ? Loss.Present(loss) : null };
        string measure = _plan.Smoothing is null ? Loss.MeasureName : "scaled RMSE";
        var contest = new ContestResult(
            measure, state.ValidationRows, [.. (state.Candidates ?? []).Select(Present)], Present(state.Winner!));
        int iterations = model.Trees.Count / _plan.Label.Outputs;
        var training = new TrainingResult(iterations, iterations, RankColumns())
        {
            Contest = contest, Summary = AddBaselines(Summary), TestRows = Appraisal?.Rows ?? state.Labels!.TestRows,
            Partial = Summary is null ? PartialTrees.OfContest : null,
            Steps = Appraisal?.Steps, StepLength = Appraisal?.Steps is null ? null : _plan.Series!.Describe(1),
        };
        string choice = IsDecided ? ContestText.DescribeWinner(contest, problem.Study) : ContestText.DescribeLeader(contest);
        string[] warnings = [.. ListWarnings()];
        var result = new AnalysisResult($"Automatic model for {_plan.Label.Column.Name}{(Summary is null ? " (partial)" : "")}")
        {
            Method = string.Join(' ', [choice, .. FeatureText.Describe(_plan, model.IsSimple), .. ExplainAbsence()]),
            Statistics = new Dictionary<string, double> { ["trainingRows"] = state.Survey.Roll?.Rows ?? state.Labels.Rows },
            Tables = contest.Candidates is [] ? null : [ContestText.Tabulate(contest)],
            Training = training,
            Evidence = DescribeForecast(training),
            Validation = Test is null ? null : [Test with { Scheme = ValidationResult.TestScheme }],
            Warnings = warnings is [] ? null : warnings,
            Model = new AutoModel(TrimPlan(), model).ToJson(),
        };
        return Fits?.Select(state.Winner!.Kind).AddTo(result, state.Survey.Roll!.Sites) ?? result;
    }

    /// <summary>Returns the test error over that of smoothing. A range counts by its steps, as in the main score.</summary>
    private static double? CompareWithSmoothing(StepError[] steps)
    {
        double Sum(Func<StepError, double> error) => steps.Sum(step => (step.Last - step.First + 1) * Math.Pow(error(step), 2));
        double ofSmoothing = Sum(step => step.Smoothing ?? 0);
        return ofSmoothing > 0 ? Math.Sqrt(Sum(step => step.Model) / ofSmoothing) : null;
    }

    /// <summary>Only a linear model reads words, and a simple forecast has no correction to bound.</summary>
    private FeaturePlan TrimPlan()
    {
        FeaturePlan plan = state.Winner.Kind >= CandidateKind.Smoothing ? _plan with { BoundsCorrections = false } : _plan;
        return model.Weights is [] ? plan with { Words = [], Inputs = [.. plan.Inputs.Where(column => !column.IsText)] } : plan;
    }

    private FeatureImportance[] RankColumns()
    {
        if (Appraisal is not { } appraisal)
        {
            return [];
        }

        int[] features = _plan.SelectForTrees();
        Dictionary<string, int> splits = model.Trees.SelectMany(tree => tree.Nodes).Where(node => !node.IsLeaf)
            .CountBy(node => _plan.Features[features[node.Feature]].Column).ToDictionary();
        double total = appraisal.Rises.Sum(rise => Math.Max(0, rise));
        return
        [
            .. Appraisal.ListColumns(_plan).Zip(appraisal.Rises, (column, rise) => new FeatureImportance(
                    column == _plan.Label.Column.Name ? $"earlier {column}" : column, total > 0 ? Math.Max(0, rise) / total : 0,
                    rise,
                    splits.GetValueOrDefault(column)))
                .OrderByDescending(column => column.Gain),
        ];
    }

    private ModelSummary? AddBaselines(ModelSummary? summary)
    {
        SummaryMetric metric = _plan.Label.Classes > 0 ? SummaryMetric.Accuracy : SummaryMetric.Rmse;
        bool isComparable = Appraisal is { HasBaselines: true } && Appraisal.Rows == summary?.Rows && !state.Survey!.HasEvents;
        if (!isComparable || summary!.Find(metric) is not { } score)
        {
            return summary;
        }

        double Score(double error) => metric == SummaryMetric.Rmse ? Math.Sqrt(error) : 1 - error;
        List<Baseline> baselines = [new(Season: null, metric, Score(Appraisal!.LastValue))];
        if (_plan.Series is { Season: > 0 } series)
        {
            baselines.Add(new Baseline(series.Describe(series.Season), metric, Score(Appraisal.LastSeason)));
        }

        return CompareWithEarlierMean(summary, score) with { Baselines = baselines };
    }

    /// <summary>No forecaster knows the test rows' mean, or would guess one mean for series of unlike sizes.</summary>
    private ModelSummary CompareWithEarlierMean(ModelSummary summary, SummaryScore score)
    {
        if (Appraisal!.EarlierMean is not { } square || square == 0 || score.Constant is null)
        {
            return summary;
        }

        double constant = Math.Sqrt(square);
        return summary with
        {
            Scores = [.. summary.Scores.Select(each => each == score ? each with { Constant = constant } : each)],
            AgainstConstant = ModelSummaries.Compare(Appraisal.Rows * Math.Log(constant / score.Estimate), []),
        };
    }

    /// <summary>Returns null unless the model is a forecast.</summary>
    private ModelEvidence? DescribeForecast(TrainingResult training)
    {
        if (_plan.Series is not { Horizon: > 0 } series)
        {
            return null;
        }

        var evidence =
            new ModelEvidence { HasHorizon = true, RepeatedTimeColumn = state.Survey!.RepeatsTimes ? series.Time : null };
        if (Appraisal is null)
        {
            return evidence;
        }

        TableFit fit = StudyEvidence.DescribeFit(_plan.Label.Column.Name, training.Importance);
        IEnumerable<string> harmless =
            training.Importance.Select(each => each.Feature).Where(name => !DataRequest.Names(problem.Options.Known, name));
        fit = fit with { Scores = ScoreWithinSeries(training), Source = ColumnSource.KnownInAdvance, Harmless = [.. harmless] };
        if (Appraisal.ClosestCopy is { } copy && fit.Scores is [var score] && !model.IsSimple)
        {
            FitScore copied = score with { Worst = copy.Share };
            var rest = new ColumnShare(_plan.Label.Column.Name, 1 - copy.Share);
            fit = copied.IsNearlyPerfect ? fit with { Scores = [copied], RankColumns = () => [copy, rest] } : fit;
        }

        return evidence with { Fit = fit, OverSmoothing = CompareWithSmoothing(Appraisal.Steps ?? []) };
    }

    /// <summary>Series of unlike levels give any forecast a high R2, so it is bounded by what the main column explains.</summary>
    private FitScore[] ScoreWithinSeries(TrainingResult training)
    {
        if (Test?.All is not { R2.Estimate: var pooled } test || state.Winner!.Loss is not { } unexplained)
        {
            return [];
        }

        // Shuffling a column raises the loss by twice what the column explains.
        double explained = Math.Max(0, training.Importance[0].Gain) / 2;
        double worst = Math.Min(pooled, explained / (explained + unexplained));
        return [new FitScore(FitMeasure.R2, pooled) { Worst = worst, Rows = test.Rows, IsHeldOut = true }];
    }

    private IEnumerable<string> ExplainAbsence()
    {
        if (problem.Options.Candidates.Contains(AutoOptions.Trees) && TreeRecipe.FindObstacle(problem, state) is { } obstacle)
        {
            yield return $"Trees were left out, because {obstacle}.";
        }

        if (problem.IsWide)
        {
            yield return $"Numbers have no splines in a table of {problem.Raw.Features.Count} columns.";
        }

        foreach (StudyColumn column in problem.Raw.Features.ExceptBy(_plan.Inputs.Select(each => each.Name), each => each.Name))
        {
            yield return $"The text in {column.Name} was left out, because model.known does not list it.";
        }
    }

    private IEnumerable<string> ListWarnings()
    {
        int present = problem.Study.Cohort?.Count ?? problem.Study.Sites.Count;
        if (state.Candidates is [] && state.ValidationRows == 0)
        {
            yield return "The candidates could not compete, because there are too few validation rows, or too few sites may "
                + "score them (node.policy.cell-min, and \"test-scores\" in node.policy.metrics). "
                + (model.IsSimple ? "Each series gets exponential smoothing." : "The model follows a rule of thumb.");
        }
        else if (state.Folds!.Max(fold => fold.Sites) is var sites && 2 * sites <= present)
        {
            yield return $"The validation rows of only {sites} of {present} sites chose the model, which may "
                + "not suit the others. A site needs \"test-scores\" in node.policy.metrics, "
                + "and enough rows for its node.policy.cell-min.";
        }

        if (Appraisal?.Steps is [.., var tested] && _plan.Series is { } series && tested.Last < series.Horizon)
        {
            yield return $"The series are too short to test forecasts more than {series.Describe(tested.Last)} ahead. Add "
                + "earlier rows, or shorten the horizon.";
        }

        if (model.Trees.Count > 0 && problem.Study.Fit is { CountsPeople: true, RowsMin: > 100 })
        {
            yield return $"Each leaf has at least {problem.Study.Fit.RowsMin} rows, because node.policy.cell-min counts "
                + "the groups of data.csv.group as people. If they are machines or places, "
                + "name their column in model.series instead.";
        }
    }
}
