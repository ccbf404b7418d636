using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.Pooling;
using FedActors.Analyses.Pooling.Binning;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>The outcome of training.</summary>
/// <param name="Trained">The number of iterations that this run completed.</param>
/// <param name="Kept">The number of completed iterations that the model retains. Early stopping can reduce this number.</param>
/// <param name="History">The values of <paramref name="Metrics"/> after 0, 1, 2, ... iterations; empty without test rows.</param>
internal sealed record BoostOutcome(
    TreeModel Model, LabelCensus Labels, int Trained, int Kept, string[] Metrics, double[][] History)
{
    /// <summary>How an automatic run chose <see cref="Kept"/>; otherwise null.</summary>
    public TreeChoice? Choice { get; init; }
}

/// <summary>
/// Trains gradient-boosted trees from summed histograms. The model is identical to one trained on the pooled rows.
/// </summary>
/// <param name="describe">Builds the human-readable result.</param>
internal sealed class BoostComputation(TreeProblem problem, Func<BoostOutcome, AnalysisResult> describe)
    : IComputation<BoostState, BoostQuery>, IReportsProgress<BoostState>, IImmutableMessages
{
    private const string Sums = "histograms", Behind = "behind", LabelSum = "label sum";

    private readonly TestMetrics _metrics = new(problem);
    private readonly PageStore _pages = problem.Study.Pages ?? new PageStore();
    private readonly PooledQuantiles _quantiles = new(problem.Study, keepsExtremes: !problem.Study.ProtectsEdges)
    {
        AllowsSampling = !IsExact(problem),
    };

    private readonly TreeCountSearch _search = new(problem);
    private readonly ConcurrentDictionary<(int? Fold, string Setup), SeedBooster> _boosters = new();

    private TreeModel? Earlier => problem.Options.From is not { } key ? null
        : field ??= EarlierModel.Translate(TreeModel.Read(JsonElement.Parse(_pages.Get(key))), problem);

    public BoostState Start()
    {
        // Load the earlier model now, if the run continues from one, so that an incompatible model is rejected before the sites
        // do any work.
        _ = Earlier;
        return new BoostState(0, null, null, null);
    }

    public BoostQuery? Ask(BoostState state) => state switch
    {
        { Training: { } training } => SeedBooster.IsFinished(training) ? null
            : new(null, WaitsForTrial(state) ? null : BoosterOf(state).Ask(training, state.Step))
            {
                Trials = !IsSearching(state) ? null : [.. state.Trials!.Where(trial => IsDue(state, trial))
                    .Select(trial => new TrialQuery(trial.Fold, BoosterOf(state, trial).Ask(trial.Training!, state.Step)))],
            },
        { Labels: { } labels } => new(new BinningQuery(
            _quantiles.Ask(state.Searches!), problem.Classes == 0 && labels.Mean is null ? labels.LabelBound : null), null),
        _ => new(null, null),
    };

    public string? Progress(BoostState state) => state.Training is not { } training ? "finding the bin edges"
        : SeedBooster.IsFinished(training) ? null
        : IsSearching(state) ? $"tree {Math.Max(1, state.Scored)} of {problem.Options.Count}"
        : training.Growth is null ? "scoring the test rows" : $"tree {training.Iteration + 1} of {CountOf(state)}";

    /// <summary>Returns the most iterations that the final model can get.</summary>
    public int CountOf(BoostState state) => state.Choice is { Stop: not null } choice ? choice.Trees : problem.Options.Count;

    public SumLayout Layout(BoostQuery query) => query switch
    {
        { Level: not null } or { Trials: not null } => LevelsOf(query).Aggregate(
            new SumLayout { HasHistograms = true, IsSampled = LevelsOf(query).Any(each => each.Level.IsSampled) },
            (layout, each) => layout.Fixed(SumTopic.Histograms, Field(Behind, each.Fold))
                .Fixed(SumTopic.Histograms, Field(Sums, each.Fold), each.Level.Length)),
        { Binning: { } binning } => _quantiles.AddTo(new SumLayout().Fixed(SumTopic.Labels, LabelSum), binning.Columns),
        _ => _search.AddCensus(LabelCensus.Layout(problem)),
    };

    public void Answer(BoostQuery query, ISiteData data, SumWriter sum)
    {
        if (PooledQuantiles.HidesSmallCells(data))
        {
            throw new DisclosureException("the site's policy does not allow histograms without secure aggregation");
        }

        if (query.Trials?.Any(trial => !_search.HasTrial || trial.Fold is < 0 or >= TrainingRows.TrialFolds) == true)
        {
            throw new DisclosureException("the query asks for validation scores, which the run's description does not include");
        }

        if (query is not { Level: null, Trials: null })
        {
            foreach ((int? fold, LevelQuery level) in LevelsOf(query))
            {
                SiteBooster booster = data.Cached((this, fold), () => new SiteBooster(problem, _metrics, data,
                    fold is null ? TrainingRows.Of(problem, data) : TrainingRows.ForTrial(problem, data, fold.Value)));
                sum.Integers(Field(Behind, fold))[0] =
                    booster.TryAnswer(level, sum.Stride, sum.Memory(Field(Sums, fold))) ? 0 : 1;
            }
        }
        else if (query.Binning is { } binning)
        {
            CountValues(binning, data, sum);
        }
        else
        {
            LabelCensus.Answer(problem, data, TrainingRows.Of(problem, data), sum);
            _search.AnswerCensus(data, sum);
        }
    }

    public BoostState Update(BoostState state, SumReader total) => (state switch
    {
        { Training: not null } => Grow(state, total),
        { Labels: not null } => RefineEdges(state, total),
        _ => Begin(state, LabelCensus.Read(problem, total), total),
    }) with { Step = state.Step + 1 };

    /// <inheritdoc cref="IFollowsAttendance{TState}.Regroup"/>
    public BoostState? Regroup(BoostState state, CohortChange change)
    {
        if (state.Training is not { } training)
        {
            // The labels' mean needs the cohort that counted them. A newcomer is worth new edges if they lose nobody's values.
            bool beginsAgain =
                state.Labels?.Mean is null || change is { EarlierColumns: not null } or { Newcomers: not [], Absent: [] };
            return beginsAgain ? Start() with { Step = state.Step } : state;
        }

        if (training.Cohort is null)
        {
            return null;
        }

        var regrouping = new TreeRegrouping(problem, _pages, change);
        bool hasSearch = state.Choice is { Trials: > 0 };
        int limit = hasSearch ? problem.Options.Count : CountOf(state);
        int best = state.Choice?.Trees ?? (training.BestValue is null ? limit : training.BestIteration);
        BoostState next = state with
        {
            Training = regrouping.Apply(training, best, limit),
            Trials = state.Trials?
                .Select(trial => trial with { Training = regrouping.Apply(trial.Training!, best, limit) }).ToArray(),
        };
        return hasSearch && regrouping.BringsNewcomer(training)
            ? next with { Choice = state.Choice! with { Trees = next.IterationsMin, Stop = null } }
            : next;
    }

    public AnalysisResult Finish(BoostState state) => describe(Outcome(state));

    public BoostOutcome Outcome(BoostState state)
    {
        (TrainingState training, SeedBooster booster) = (state.Training!, BoosterOf(state));
        double[][] history = booster.History(training);

        // If there are test rows, an iteration is complete once they have been scored, one round after its last split.
        int trained = history.Length == 0 ? training.Iteration : history.Length - 1;
        int kept = training.BestValue is null ? trained : training.BestIteration;
        Tree[] trees = [.. booster.Ensemble(training, kept).Select((tree, index) =>
            Earlier is { } earlier && index >= earlier.Trees.Count ? EarlierModel.Extend(tree, earlier, problem) : tree)];
        var model = new TreeModel(problem.Objective, problem.Label, Earlier?.Features ?? problem.Features, booster.Setup.BaseMargins, trees);
        LabelCensus labels = state.Labels!;
        if (training.Cohort is { ChangedAt: not null } cohort)
        {
            labels = labels with { Rows = cohort.KnownRows, TestRows = history is [] ? 0 : cohort.ScoredRows };
        }

        return new BoostOutcome(model, labels, trained, kept, _metrics.Names, history)
        {
            Choice = state.Choice is { } choice ? choice with { Losses = ValidationLosses(state) } : null,
        };
    }

    /// <inheritdoc cref="TreeChoice.Losses"/>
    public double[]? ValidationLosses(BoostState state)
    {
        if (state is not { Choice.Trials: > 0, Trials: { } trials, Scored: > 0 })
        {
            return null;
        }

        (long Rows, double[][] History)[] all =
            [.. trials.Select(trial => (trial.Rows, BoosterOf(state, trial).History(trial.Training!)))];
        return [.. Enumerable.Range(0, state.Scored)
            .Select(at => all.Sum(each => each.Rows * each.History[at][0]) / all.Sum(each => each.Rows))];
    }

    /// <summary>Returns the test metrics of the most recent iteration that was evaluated.</summary>
    public Dictionary<string, double> NewestMetrics(BoostState state) =>
        _metrics.Names.Zip(MemoryMarshal.Cast<byte, double>(_pages.NewestFirst(state.Training!.History).First()).ToArray())
            .ToDictionary();

    /// <summary>Stated settings and existing run files keep the model that grows one tree after another, on all rows.</summary>
    private static bool IsExact(TreeProblem problem) => problem is not { Options.IsUntuned: true, Study.Core: not null };

    private static bool IsSearching(BoostState state) => state.Choice is { Stop: null };

    private static bool WaitsForTrial(BoostState state) => IsSearching(state) && state.Training!.Iteration >= state.Choice!.Trees;

    /// <summary>A trial that is ahead waits for the others, because its next tree may not be needed.</summary>
    private static bool IsDue(BoostState state, FoldTrial trial) => IsSearching(state) && !SeedBooster.IsFinished(trial.Training!)
        && state.Trials!.All(other => other.Training!.Iteration >= trial.Training!.Iteration);

    /// <summary>Returns the name of a field of a trial model, or of the final model if there is no fold.</summary>
    private static string Field(string name, int? fold) => fold is null ? name : $"trial {fold} {name}";

    private static IEnumerable<(int? Fold, LevelQuery Level)> LevelsOf(BoostQuery query) => (query.Trials ?? [])
        .Select(trial => ((int?)trial.Fold, trial.Level)).Concat(query.Level is { } level ? [(null, level)] : []);

    private static TrainingState Advance(int? fold, SeedBooster booster, TrainingState training, SumReader total) =>
        booster.Advance(training, total.Span(Field(Behind, fold))[0], total.Span(Field(Sums, fold)));

    private BoostState Begin(BoostState state, LabelCensus labels, SumReader total)
    {
        FoldTrial[]? trials = problem.Options.IsAutomatic ? _search.TrialsOf(labels, total) : null;
        return state with
        {
            Labels = labels, Trials = trials, Choice = trials is null ? null : _search.Start(labels, trials),
            Searches = [.. problem.Features.Index()
                .Where(each => each.Item.Levels is null && problem.StatedEdges[each.Index] is null)
                .Select(each => EdgeSearch.Start(each.Index))],
        };
    }

    private BoostState Grow(BoostState state, SumReader total)
    {
        BoostState next = state with
        {
            Training = WaitsForTrial(state) ? state.Training : Advance(null, BoosterOf(state), state.Training!, total),
            Trials = state.Trials?.Select(trial => !IsDue(state, trial) ? trial
                : trial with { Training = Advance(trial.Fold, BoosterOf(state, trial), trial.Training!, total) }).ToArray(),
        };
        if (next.Scored > state.Scored)
        {
            // All trials are scored in their first round.
            IEnumerable<int> ClassesOf(FoldTrial trial) =>
                _metrics.ClassesIn(total.Span(Field(Sums, trial.Fold))[^_metrics.Length..].ToArray());
            next = next with
            {
                Choice = state.Scored > 0 ? _search.Update(state.Choice!, ValidationLosses(next)!, next.IterationsMin)
                    : _search.CheckClasses(state.Choice!, state.Labels!, [.. state.Trials!.SelectMany(ClassesOf)]),
            };
        }

        return next is { Choice: { Stop: not null } choice, Training: { Growth: not null } training }
            && training.Iteration >= choice.Trees ? next with { Training = BoosterOf(state).Stop(training) } : next;
    }

    private SeedBooster BoosterOf(BoostState state, FoldTrial? trial = null) => _boosters.GetOrAdd(
        (trial?.Fold, (trial?.Training ?? state.Training!).Setup),
        key => new SeedBooster(problem, _metrics, _pages, SeedBooster.LoadSetup(_pages, key.Setup), Earlier?.Trees ?? [],
            hasTestRows: trial is not null || state.Labels!.TestRows > 0)
        {
            Models = 1 + (state.Trials?.Length ?? 0),
        });

    private void CountValues(BinningQuery query, ISiteData data, SumWriter sum)
    {
        int[] rows = TrainingRows.Of(problem, data).Training;
        _quantiles.Answer(query.Columns, feature => data.ColumnOf(problem.Features[feature].Name).ToArray(), rows, data, sum);
        sum.Integers(LabelSum)[0] = query.LabelBound is { } bound ? LabelCensus.SumOfLabels(data[problem.Label.Name], rows, bound) : 0;
    }

    private BoostState RefineEdges(BoostState state, SumReader total)
    {
        LabelCensus labels = state.Labels!;
        labels = labels with
        {
            Mean = labels.Mean ?? Math.ScaleB(total.Span(LabelSum)[0] * labels.LabelBound / labels.Rows, -BoostSetup.GradientBits),
        };
        Dictionary<int, EdgeSearch> searches =
            _quantiles.Update(state.Searches!, total, problem.Options.Bins, labels.Rows).ToDictionary(search => search.Feature);
        if (!searches.Values.All(search => search.IsComplete))
        {
            return state with { Labels = labels, Searches = [.. searches.Values] };
        }

        BoostSetup setup = labels.SetupWith(
            problem, [.. problem.StatedEdges.Select((stated, feature) => stated ?? searches.GetValueOrDefault(feature)?.Edges() ?? [])]);
        setup = setup with { BaseMargins = Earlier?.BaseMargins ?? setup.BaseMargins };

        if (!IsExact(problem))
        {
            setup = setup.Stagger(problem, labels.Rows);
        }

        TrainingState first = SeedBooster.Start(SeedBooster.StoreSetup(_pages, setup), problem, labels);
        FoldTrial[]? trials = state.Trials?.Select(trial => trial with { Training = first }).ToArray();
        return state with { Labels = labels, Searches = null, Training = first, Trials = trials };
    }
}
