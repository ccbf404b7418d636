using FedActors.Analyses.Binning;
using FedActors.Analyses.Histograms;
using FedActors.Analyses.TreeModels;

namespace FedActors.Analyses.Boosting;

/// <summary>The outcome of training.</summary>
/// <param name="Trained">The number of iterations that this run completed.</param>
/// <param name="Kept">The number of completed iterations that the model retains. Early stopping can reduce this number.</param>
/// <param name="History">The values of <paramref name="Metrics"/> after 0, 1, 2, ... iterations; empty without test rows.</param>
internal sealed record BoostOutcome(TreeModel Model, LabelCensus Labels, int Trained, int Kept, string[] Metrics, double[][] History);

/// <summary>
/// Trains gradient-boosted trees from summed histograms. The model is identical to one trained on the pooled rows.
/// </summary>
/// <param name="describe">Builds the human-readable result.</param>
internal sealed class BoostComputation(TreeProblem problem, Func<BoostOutcome, AnalysisResult> describe)
    : IComputation<BoostState, BoostQuery>, IReportsProgress<BoostState>, IImmutableMessages
{
    private const string Sums = "histograms", Behind = "behind", Counts = "bin counts", LabelSum = "label sum";

    private readonly TestMetrics _metrics = new(problem);
    private readonly PageStore _pages = problem.Study.Pages ?? new PageStore();
    private SeedBooster? _booster;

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
        { Training: { } training } =>
            SeedBooster.IsFinished(training) ? null : new(null, BoosterOf(state).Ask(training, state.Step)),
        { Labels: { } labels } => new(new BinningQuery(
            NextSearches(state), problem.Classes == 0 && labels.Mean is null ? labels.LabelBound : null), null),
        _ => new(null, null),
    };

    public string? Progress(BoostState state) => state.Training is not { } training ? "finding the bin edges"
        : SeedBooster.IsFinished(training) ? null
        : training.Growth is null ? "scoring the test rows" : $"tree {training.Iteration + 1} of {problem.Options.Count}";

    public SumLayout Layout(BoostQuery query) => query switch
    {
        { Level: { } level } => new SumLayout { HasHistograms = true }.Fixed(Behind).Fixed(Sums, level.Length),
        { Binning: { } binning } => new SumLayout().Fixed(LabelSum).Fixed(Counts, binning.Columns.Sum(column => column.Length)),
        _ => LabelCensus.Layout(problem),
    };

    public void Answer(BoostQuery query, ISiteData data, SumWriter sum)
    {
        if (!data.IsMasked && !data.Permits(SitePermissions.UnmaskedHistograms))
        {
            throw new DisclosureException("the site's policy does not allow histograms without secure aggregation");
        }

        if (query.Level is { } level)
        {
            SiteBooster booster = data.Cached(this, () => new SiteBooster(problem, _metrics, data));
            sum.Integers(Behind)[0] = booster.TryAnswer(level, sum.Memory(Sums)) ? 0 : 1;
        }
        else if (query.Binning is { } binning)
        {
            CountValues(binning, data, sum);
        }
        else
        {
            LabelCensus.Answer(problem, data, TrainingRows.Of(problem, data), sum);
        }
    }

    public BoostState Update(BoostState state, SumReader total) => (state switch
    {
        { Training: { } training } when total.Span(Behind)[0] != 0 => state with
        {
            Training = !training.Resends ? training with { Resends = true }
                : throw new AnalysisException("a site rejected the trees even after they were resent. Start the run again."),
        },
        { Training: { } training } => state with { Training = BoosterOf(state).Update(training, total.Span(Sums)) },
        { Labels: not null } => RefineEdges(state, total),
        _ => state with
        {
            Labels = LabelCensus.Read(problem, total),
            Searches = [.. problem.Features.Index()
                .Where(each => each.Item.Levels is null && problem.StatedEdges[each.Index] is null)
                .Select(each => EdgeSearch.Start(each.Index))],
        },
    }) with { Step = state.Step + 1 };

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
        return new BoostOutcome(model, state.Labels!, trained, kept, _metrics.Names, history);
    }

    /// <summary>Returns the test metrics of the most recent iteration that was evaluated.</summary>
    public Dictionary<string, double> NewestMetrics(BoostState state) =>
        _metrics.Names.Zip(MemoryMarshal.Cast<byte, double>(_pages.NewestFirst(state.Training!.History).First()).ToArray())
            .ToDictionary();

    private SeedBooster BoosterOf(BoostState state) => _booster ??= BoosterWith(
        JsonSerializer.Deserialize(_pages.Get(state.Training!.Setup), BoostJson.Default.BoostSetup)!, state.Labels!);

    private SeedBooster BoosterWith(BoostSetup setup, LabelCensus labels) =>
        new(problem, _metrics, _pages, setup, Earlier?.Trees ?? [], labels.TestRows > 0);

    /// <summary>Returns the queries for as many unfinished edge searches as fit in one answer.</summary>
    private EdgeQuery[] NextSearches(BoostState state)
    {
        int length = 0, budget = problem.Study.AnswerBudget / 4;
        return [.. state.Searches!.Where(search => !search.IsComplete).Select(search => search.Ask())
            .TakeWhile(query => (length += query.Length) <= budget || length == query.Length)];
    }

    private void CountValues(BinningQuery query, ISiteData data, SumWriter sum)
    {
        int[] rows = TrainingRows.Of(problem, data).Training;
        Memory<long> counts = sum.Memory(Counts);
        int end = 0;
        Memory<long>[] parts = [.. query.Columns.Select(column => counts[end..(end += column.Length)])];
        data.Threads.Run(parts.Length, i =>
            query.Columns[i].Answer(data[problem.Features[query.Columns[i].Feature].Name], rows, parts[i].Span));
        sum.Integers(LabelSum)[0] = query.LabelBound is { } bound ? LabelCensus.SumOfLabels(data[problem.Label.Name], rows, bound) : 0;
    }

    private BoostState RefineEdges(BoostState state, SumReader total)
    {
        LabelCensus labels = state.Labels!;
        labels = labels with
        {
            Mean = labels.Mean ?? Math.ScaleB(total.Span(LabelSum)[0] * labels.LabelBound / labels.Rows, -BoostSetup.GradientBits),
        };
        Dictionary<int, EdgeSearch> searches = state.Searches!.ToDictionary(search => search.Feature);
        ReadOnlySpan<long> counts = total.Span(Counts);
        foreach (EdgeQuery query in NextSearches(state))
        {
            searches[query.Feature] = searches[query.Feature].Update(counts[..query.Length], problem.Options.Bins, labels.Rows);
            counts = counts[query.Length..];
        }

        if (!searches.Values.All(search => search.IsComplete))
        {
            return state with { Labels = labels, Searches = [.. searches.Values] };
        }

        BoostSetup setup = labels.SetupWith(
            problem, [.. problem.StatedEdges.Select((stated, feature) => stated ?? searches.GetValueOrDefault(feature)?.Edges() ?? [])]);
        setup = setup with { BaseMargins = Earlier?.BaseMargins ?? setup.BaseMargins };
        string key = _pages.Put(JsonSerializer.SerializeToUtf8Bytes(setup, BoostJson.Default.BoostSetup));
        return state with { Labels = labels, Searches = null, Training = BoosterWith(setup, labels).Start(key) };
    }
}
