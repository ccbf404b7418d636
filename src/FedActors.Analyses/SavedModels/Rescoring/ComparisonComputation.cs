namespace FedActors.Analyses.SavedModels.Rescoring;

/// <param name="Found">Null before the first round.</param>
/// <param name="NeedsLosses">Whether the second round is still to come.</param>
internal sealed record ComparisonState(ModelComparison? Found, bool NeedsLosses);

/// <param name="Models">The bytes of a <see cref="ModelPair"/>.</param>
internal sealed record ComparisonQuery(byte[] Models, bool AsksLosses);

/// <summary>
/// Compares two saved models. The first round counts the sites that can score their test rows, and those that the earlier model
/// no longer fits. The second sums the losses, unless that would reveal a site that withholds its own scores.
/// </summary>
internal sealed class ComparisonComputation(IAnalysisMethod fitter, AnalysisSettings settings, Study study)
    : IComputation<ComparisonState, ComparisonQuery>
{
    private const string Scoring = "sites that score", Silent = "sites that scored only in training";
    private const string Unlisted = "sites that score only in a total", Fits = "sites by fit of the earlier model";
    private const string OwnChange = "own change of rows", Rows = "test rows", People = "test people", Losses = "paired losses";

    // The fourth power of a larger value could overflow a sum.
    private const double ValueMax = 1e16;

    private readonly StudyColumn _label = study.Column(study.Label ?? throw new AnalysisException("the models have no label."));

    private int Classes => _label.Levels?.Count ?? 0;

    private string Digest => settings.Text(ScoreMethod.Digest);

    public ComparisonState Start() => new(Found: null, NeedsLosses: false);

    public ComparisonQuery? Ask(ComparisonState state) =>
        state.Found is null || state.NeedsLosses ? new(study.Pages!.Get(Digest), state.NeedsLosses) : null;

    public SumLayout Layout(ComparisonQuery query) => query.AsksLosses
        ? new SumLayout().Count(SumTopic.PairedLosses, Rows).Count(SumTopic.PairedLosses, People)
            .Exact(SumTopic.PairedLosses, Losses, 5)
        : new SumLayout().Fixed(SumTopic.Presence, Scoring).Fixed(SumTopic.Presence, Silent)
            .Fixed(SumTopic.Presence, Unlisted).Fixed(SumTopic.EarlierFit, Fits, Enum.GetValues<RowsFit>().Length)
            .Fixed(SumTopic.OwnEarlierFit, OwnChange, study.Sites.Count);

    public void Answer(ComparisonQuery query, ISiteData data, SumWriter sum)
    {
        (PairedLosses? losses, RowsFit fit) = data.Cached(this, () => Evaluate(query.Models, data));
        if (!query.AsksLosses)
        {
            bool isListed =
                data.Permits(SitePermissions.FiguresBySite) && study.Regions?.Contains(study.Sites[data.Site]) != true;
            sum.Integers(Scoring)[0] = losses is null ? 0 : 1;
            sum.Integers(Unlisted)[0] = losses is not null && !isListed ? 1 : 0;
            sum.Integers(Silent)[0] = losses is null && !isListed && MayHaveScored(data) ? 1 : 0;
            sum.Integers(Fits)[(int)fit] = 1;
            sum.Integers(OwnChange)[data.Site] = isListed && fit is (RowsFit.Changed or RowsFit.Reversed) ? 1 : 0;
        }
        else if (losses is not null)
        {
            (sum.Integers(Rows)[0], sum.Integers(People)[0]) = (losses.Rows, losses.People);
            ReadOnlySpan<double> sums = [losses.New, losses.Earlier, losses.Squares, losses.Products, losses.SquaredSizes];
            sums.CopyTo(sum.Values(Losses));
        }
    }

    public ComparisonState Update(ComparisonState state, SumReader total)
    {
        if (state.Found is { } found)
        {
            double[] sums = total.Values(Losses);
            var losses =
                new PairedLosses(total.Integers(Rows)[0], total.Integers(People)[0], sums[0], sums[1], sums[2], sums[3], sums[4]);
            return new(found with { Losses = losses }, NeedsLosses: false);
        }

        (long[] fits, long[] changes) = (total.Integers(Fits), total.Integers(OwnChange));
        long reversed = fits[(int)RowsFit.Reversed];
        var comparison = new ModelComparison(
            PairedPredictions.NameLoss(Classes), fits[(int)RowsFit.Fitting], fits[(int)RowsFit.Changed] + reversed, reversed,
            [.. study.Sites.Where((_, site) => changes[site] > 0)]);
        int sitesMin = study.IsMasked && study.CellMin > 1 ? study.MaskedSitesMin : 1;
        long scoring = total.Integers(Scoring)[0];

        // The losses of the sites that scored only in training follow by subtraction, so there must be none or enough.
        bool revealsSite = (scoring < sitesMin && total.Integers(Unlisted)[0] > 0)
            || Threshold.IsFew(total.Integers(Silent)[0], sitesMin);
        return new(comparison, NeedsLosses: scoring > 0 && !revealsSite);
    }

    public AnalysisResult Finish(ComparisonState state)
    {
        ModelComparison found = state.Found!;
        var result = new AnalysisResult($"The models of the runs {string.Join(" and ", settings.Texts(StudyPlan.RunsSetting))}")
        {
            Method = "Each site predicted the same test rows with both models. Nothing was trained.", Comparison = found,
        };
        if (found.Losses is not { People: > 1 } losses)
        {
            return result;
        }

        string[] cells =
        [
            found.Measure, ScoreIntervals.Text(losses.New / losses.Rows), ScoreIntervals.Text(losses.Earlier / losses.Rows),
            ScoreIntervals.Text(losses.EstimateDifference()),
        ];
        var table = new ResultTable($"On {losses.Rows} rows", ["Loss", "New", "Earlier", "Difference (95 % CI)"], [cells]);
        return result with { Tables = [table] };
    }

    private static bool MayHaveScored(ISiteData data) => data.Permits(SitePermissions.TestScores)
        && (data.Times is null ? data.People.Count(row => data.Sides?[row] != Side.Training) : data.People.All) >= data.CellMin;

    private SiteAnswer Evaluate(byte[] sent, ISiteData data)
    {
        if (PageStore.KeyOf(sent) != Digest || ScoredModel.FromBytes(sent).Pair is not [var first, var second])
        {
            throw new DisclosureException("the query's models are not those in the run's description");
        }

        if (!data.Permits(SitePermissions.TestScores) || data.People.All < data.CellMin)
        {
            return new(Losses: null, RowsFit.Unclear);
        }

        (Dictionary<int, double[]> newer, ScoredRows ofNewer) = Predict(first, data);
        (Dictionary<int, double[]> earlier, ScoredRows ofEarlier) = Predict(second, data);
        double[] labels = data.ArrayOf(_label.Name);
        bool IsScored(int row) => newer.ContainsKey(row) && earlier.ContainsKey(row) && Math.Abs(labels[row]) < ValueMax;
        PairedPredictions Select(int[] rows) => new(
            Classes, Array.ConvertAll(rows, row => labels[row]), Array.ConvertAll(rows, row => newer[row]),
            Array.ConvertAll(rows, row => earlier[row]), data.People.Subset(rows));

        int[] shared = [.. ofNewer.Test.Intersect(ofEarlier.Test).Where(IsScored)];
        PairedPredictions test = Select(KeepApart(shared, ofNewer.Drawn, data));
        PairedPredictions all = Select([.. Enumerable.Range(0, data.Rows).Where(IsScored)]);
        IReadOnlyList<string> earlierSites = settings.Texts(ComparisonMethod.EarlierSites);
        bool isChecked = earlierSites.Contains(study.Sites[data.Site]) && all.People.All >= data.CellMin;
        return new(
            MayScore(test, data) ? test.SumLosses() : null,
            isChecked ? EarlierFit.Check(all, earlierSites.ToHashSet().SetEquals(study.Sites)) : RowsFit.Unclear);
    }

    /// <summary>The new model's run has disclosed its loss on all its test rows, so these must not lack only a few.</summary>
    private static int[] KeepApart(int[] rows, int[] disclosed, ISiteData data)
    {
        HashSet<int> lacking = [.. disclosed.Except(rows).Select(row => data.People[row])];
        int more = Threshold.IsFew(lacking.Count, data.CellMin) ? data.CellMin - lacking.Count : 0;
        HashSet<int> dropped = [.. rows.Select(row => data.People[row]).Except(lacking).Take(more)];
        return Array.FindAll(rows, row => !dropped.Contains(data.People[row]));
    }

    /// <summary>Without masks, a site's sums are its own, so its threshold applies to each class too.</summary>
    private bool MayScore(PairedPredictions test, ISiteData data) => test.People.All >= data.CellMin
        && (data.IsMasked || Classes == 0
            || test.People.CountBy(row => test.Outcomes[row]).All(label => label.Value >= data.CellMin));

    /// <summary>Returns a model's finite predictions by row, for the classes of the pair, and its rows.</summary>
    private (Dictionary<int, double[]> Predictions, ScoredRows Rows) Predict(ScoredModel model, ISiteData data)
    {
        Study own = study with { Columns = model.Columns, Label = model.Label };
        StudyColumn label = own.Column(model.Label!);
        var rows =
            ScoredRows.Read(fitter, settings.With("label", label.Name), own, model.Model, ModelPair.Recode(data, study, model));
        var predicted = HeldOut.Of(TrainedFolds.TargetOf(label.Levels?.Count ?? 0), [rows.Predict(rows.Usable)]);
        int[] places = Classes == 0 ? [] : ModelPair.MatchLevels(_label, label);
        double FindProbability(int at, int place) => place < 0 ? 0 : predicted.Probability(at, place);
        double[] Read(int at) => Classes == 0 ? [predicted.Values[at]] : [.. places.Select(place => FindProbability(at, place))];
        Dictionary<int, double[]> predictions = rows.Usable.Select((row, at) => (Row: row, Values: Read(at)))
            .Where(each => each.Values.All(value => Math.Abs(value) < ValueMax)).ToDictionary();
        return (predictions, rows);
    }

    /// <param name="Losses">Null if the site may not score its test rows.</param>
    private sealed record SiteAnswer(PairedLosses? Losses, RowsFit Fit);
}
