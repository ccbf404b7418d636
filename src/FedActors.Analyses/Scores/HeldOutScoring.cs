using static FedActors.Core.Metrics.Threshold;

namespace FedActors.Analyses.Scores;

/// <param name="Scoring">The number of sites that contribute scores for their held-out rows.</param>
/// <param name="Absent">The number of sites whose held-out rows are excluded from all scores.</param>
/// <param name="Unlisted">The number of scoring sites that withhold their per-site scores.</param>
/// <param name="Coarse">The number of scoring sites that replace predictions by the means of small groups.</param>
/// <param name="WithGaps">The number of sites that have held-out rows without a prediction.</param>
internal sealed record ScoringSites(long Scoring, long Absent, long Unlisted, long Coarse, long WithGaps, HeldOutScores[] Own);

/// <param name="Sites">The participating sites, or null before the first round.</param>
/// <param name="HasSmallSites">Whether sites with fewer rows than their threshold contribute; null until that is decided.</param>
internal sealed record HeldOutState(ScoringSites? Sites, JsonElement Pooled, bool? HasSmallSites = null)
{
    /// <summary>Null if the rows count as independent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public UnitTotals? Units { get; init; }
}

/// <param name="Pooled">The query for the pooled scores, or null in the first round.</param>
/// <param name="IsExposed">
/// Whether so few sites contribute scores that secure aggregation does not hide their individual contributions.
/// </param>
internal sealed record HeldOutQuery(JsonElement? Pooled, bool IsExposed)
{
    /// <summary>Whether sites with fewer rows than their threshold are asked to contribute under masks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasSmallSites { get; init; }
}

/// <summary>
/// Scores the held-out predictions of any model. The first round determines which sites participate and collects their per-site
/// scores. Later rounds compute the pooled scores.
/// </summary>
/// <param name="heldOut">Returns a site's predictions. Called only at sites, at least once per query.</param>
internal sealed class HeldOutScoring(PredictionTarget target, Study study, Func<ISiteData, HeldOut> heldOut)
    : IComputation<HeldOutState, HeldOutQuery>
{
    private const int MaskedSitesMin = 3;
    private const double ErrorWorthANote = 5e-5;

    public static HeldOutScores TooFew { get; } = new(null, null) { Note = "There are too few held-out rows." };

    public static HeldOutScores Diverged { get; } = new(null, null) { Note = "The predictions are not finite." };

    /// <summary>Wraps validation scores as the result of a computation that fits no model.</summary>
    public static AnalysisResult Result(ValidationResult result) => new("Validation") { Validation = [result] };

    public static AnalysisResult Result(HeldOutScores scores) => Result(new ValidationResult("", scores));

    /// <summary>
    /// Whether sites with fewer rows than their threshold may contribute. They do if there are three of them, because
    /// subtracting the other sites' scores from the total leaves their sum. One more round counts them. Each must
    /// apply its threshold over all sites, because it trusts the seed node's count.
    /// </summary>
    public bool PoolsSmallSites { get; init; }

    /// <summary>Whether the rows are those of folds. No site announces their groups, so the scoring looks for them.</summary>
    public bool IsOfFolds { get; init; }

    private bool CountsUnits => (IsOfFolds || study.CountsUnits) && target.Kind != PredictionKind.Risk;

    private int PresentCount => study.Cohort?.Count ?? study.Sites.Count;

    /// <summary>Scores begin again at each change, and no site samples them, so a changing fleet needs few rounds.</summary>
    private bool IsBrief => study.Cohort is { } cohort && cohort.Count(each => each.Stride == 1) < study.Sites.Count;

    public HeldOutState Start() => new(null, Pooled().Start());

    public HeldOutQuery? Ask(HeldOutState state) => state.Sites is null ? new(null, false)
        : CountsSmallSites(state) ? new(null, false) { HasSmallSites = true }
        : PoolsSmallSites && !HasScores(state) ? null
        : Pooled().Ask(state.Pooled) is not { } query ? null
        : new(query, IsExposed(state.Sites)) { HasSmallSites = state.HasSmallSites == true };

    /// <summary>Whether enough sites contribute. A masked figure needs <see cref="Study.MaskedSitesMin"/>.</summary>
    public bool HasScores(HeldOutState state) => state.Sites!.Scoring > 0 && !(IsExposed(state.Sites) && study.CellMin > 1);

    public SumLayout Layout(HeldOutQuery query) => query.Pooled is { } pooled ? AddUnits(Pooled().Layout(pooled))
        : new SumLayout().Fixed(SumTopic.Presence, "sites", 5)
            .Fixed(SumTopic.OwnScores, "own scores", study.Sites.Count * ScoresBySite.SlotLength);

    public void Answer(HeldOutQuery query, ISiteData data, SumWriter sum)
    {
        HeldOut all = heldOut(data), offered = Offered(all, data, query);
        if (query.Pooled is { } pooled)
        {
            Scorer(study.RowsMin, _ => offered).Answer(pooled, data, sum);
            if (CountsUnits)
            {
                UnitTotals.Answer(offered, sum);
            }

            return;
        }

        bool scores = offered.Rows > 0;
        bool isListed =
            data.Permits(SitePermissions.TestScores | SitePermissions.FiguresBySite) && !IsRegion(study.Sites[data.Site]);
        ReadOnlySpan<bool> facts = [scores, !scores && all.Rows > 0, scores && !isListed, offered.CellMin > 1, all.HasGaps];
        for (int at = 0; at < facts.Length; at++)
        {
            sum.Integers("sites")[at] = facts[at] ? 1 : 0;
        }

        if (isListed)
        {
            ScoresBySite.Write(OwnScores(all, data.CellMin), sum.Integers("own scores")[(data.Site * ScoresBySite.SlotLength)..]);
        }
    }

    public HeldOutState Update(HeldOutState state, SumReader total)
    {
        if (state.Sites is not null && !CountsSmallSites(state))
        {
            return state with { Pooled = Pooled().Update(state.Pooled, total),
                Units = CountsUnits ? UnitTotals.Read(total) : null };
        }

        long[] sites = total.Integers("sites");
        HeldOutScores[] own = [.. study.Sites.Zip(total.Integers("own scores").Chunk(ScoresBySite.SlotLength), ReadOwn)];
        var counted = new ScoringSites(sites[0], sites[1], sites[2], sites[3], sites[4], own);
        return state.Sites is null ? state with { Sites = counted }
            : counted.Scoring - state.Sites.Scoring >= MaskedSitesMin ? state with { Sites = counted, HasSmallSites = true }
            : state with { HasSmallSites = false };
    }

    /// <summary>Summarises the scores of a run's exported model on its test rows.</summary>
    public ModelSummary Summarise(HeldOutState state, IReadOnlyList<string>? classNames)
    {
        const string Causes = "A site gives none if its node.policy.metrics does not list \"test-scores\" or requires noise, or "
            + "if its test rows are too few for its node.policy.cell-min; a higher data.test-share helps with that";
        ScoringSites sites = state.Sites!;
        int all = (int)Math.Max(PresentCount, sites.Absent + sites.Scoring);
        ModelSummary summary = target.Kind switch
        {
            _ when sites.Absent + sites.Scoring == 0 => ModelSummaries.NoTestRows,
            _ when !HasScores(state) => ModelSummary.None(
                $"a masked sum needs the scores of {(study.MaskedSitesMin == 2 ? "two" : "three")} sites. {Causes}"),
            PredictionKind.Mean => ModelSummaries.Of(
                state.Pooled.Deserialize(ScoresJson.Default.MeanScoringState)!.Totals ?? new(0, 0, 0, null), study.RowsMin),
            PredictionKind.Risk => ModelSummaries.OfRisks(state.Pooled.Deserialize(ScoresJson.Default.RiskScoringState)!.Result),
            _ => ModelSummaries.Of(
                ClassTotals.Of(state.Pooled.Deserialize(ScoresJson.Default.ClassScoringState)!), study.RowsMin, classNames,
                isMerged: sites.Coarse > 0),
        };
        summary = state.Units?.Apply(summary) ?? summary;

        // A site without test rows is not behind the scores, but they omit nothing of it.
        int covered = sites.Absent + sites.Scoring == 0 ? all : (int)sites.Scoring;
        summary = summary.Covering(covered, sites.Absent == 0 ? covered : all, Causes);
        int away = study.Sites.Count - PresentCount;
        if (away == 0 || !HasScores(state))
        {
            return summary;
        }

        return summary.WithNote($"The scores cover only the sites that were present at the end: {all} of {all + away}.")
            with { SitesInRun = all + away };
    }

    /// <summary>
    /// Returns the detailed scores on the test rows with the intervals of <see cref="Summarise"/>, or null if there are none.
    /// Cross-validation instead has the normal intervals that R gives.
    /// </summary>
    public ValidationResult? DetailTest(HeldOutState? state)
    {
        if (state is null || !HasScores(state))
        {
            return null;
        }

        ModelSummary summary = Summarise(state, classNames: null);
        Interval? Align(Interval? score, SummaryMetric metric) => score is not null && summary.Find(metric) is { } stated
            ? score with { Lower = stated.Lower, Upper = stated.Upper }
            : score;

        ValidationResult test = Finish(state).Validation![0];
        HeldOutScores all = test.All with
        {
            Auc = Align(test.All.Auc, SummaryMetric.Auc),
            LogLoss = Align(test.All.LogLoss, SummaryMetric.LogLoss),
            Rmse = Align(test.All.Rmse, SummaryMetric.Rmse),
        };
        return test with { All = all };
    }

    public AnalysisResult Finish(HeldOutState state)
    {
        ValidationResult result = Pooled().Finish(state.Pooled).Validation![0];
        ScoringSites sites = state.Sites!;
        bool isCoarse = sites.Coarse > 0 || (IsExposed(sites) && study.CellMin > 1);
        List<string> notes = [.. result.Notes ?? []];
        if (sites.Absent > 0)
        {
            long all = Math.Max(PresentCount, sites.Absent + sites.Scoring);
            notes.Add($"The rows of {sites.Absent} of {all} sites are not scored. Possible causes: a site's node.policy.metrics "
                + "does not list \"test-scores\", its policy requires noise, one of its classes has fewer rows than "
                + "node.policy.cell-min, or the model has diverged.");
        }

        if (sites.WithGaps > 0)
        {
            notes.Add("Some rows are not scored: they have a category level that does not occur in the other folds, or the "
                + "model has diverged.");
        }

        if (result.AucErrorMax is { } error && (isCoarse || error > ErrorWorthANote))
        {
            notes.Add(isCoarse
                ? "The AUC and the curves are approximate: without secure aggregation, each site averages its predictions over "
                    + "groups of at least node.policy.cell-min rows."
                : $"The AUC is computed from bins, and is within {ScoreIntervals.Text(error)} of its exact value.");
        }

        if (IsOfFolds && state.Units is not null)
        {
            notes.Add("People have several rows (data.csv.group), so the intervals are widened by the design effect of the "
                + "losses. That does not apply to calibration, R2 and the sites' own scores, which therefore have no intervals.");
        }

        HeldOutScores[] own = state.Units is null ? sites.Own : Array.ConvertAll(sites.Own, WithoutIntervals);
        return Result(result with
        {
            All = state.Units is { } units ? Widen(result.All, units) : result.All,
            Calibration = state.Units is null ? result.Calibration
                : result.Calibration?.Select(point => point with { Observed = new(point.Observed.Estimate) }).ToArray(),
            Sites = ScoresBySite.Protected(own, result.All, sites.Unlisted, study.RowsMin),
            AucErrorMax = isCoarse ? null : result.AucErrorMax,
            Notes = notes.Count == 0 ? null : notes,
        });
    }

    /// <summary>Removes intervals that assume independent rows.</summary>
    private static HeldOutScores WithoutIntervals(HeldOutScores scores) =>
        Widen(scores, new UnitTotals(null, Units: 1, DesignEffect: 1));

    private static HeldOutScores Widen(HeldOutScores scores, UnitTotals units)
    {
        static Interval? Bare(Interval? score) => score is null ? null : new Interval(score.Estimate);
        long rows = scores.Rows ?? 0;
        return scores with
        {
            Auc = units.Widen(scores.Auc, rows, isShare: true), Accuracy = units.Widen(scores.Accuracy, rows, isShare: true),
            Rmse = units.Widen(scores.Rmse, rows, isShare: false), LogLoss = units.Widen(scores.LogLoss, rows, isShare: false),
            Brier = units.Widen(scores.Brier, rows, isShare: false), R2 = Bare(scores.R2),
            CalibrationSlope = Bare(scores.CalibrationSlope), CalibrationIntercept = Bare(scores.CalibrationIntercept),
        };
    }

    private HeldOutScores ReadOwn(string site, long[] slot)
    {
        if (study.Cohort?.All(each => each.Site != site) == true)
        {
            return new HeldOutScores(site, null) { Note = "The site was absent." };
        }

        return IsRegion(site)
            ? new HeldOutScores(site, null) { Note = "Separate scores are not available for a region." }
            : ScoresBySite.Read(site, slot);
    }

    private SumLayout AddUnits(SumLayout layout) => CountsUnits ? UnitTotals.AddTo(layout) : layout;

    /// <summary>Returns the predictions that a site contributes to the pooled scores.</summary>
    private HeldOut Offered(HeldOut all, ISiteData data, HeldOutQuery query)
    {
        int cellMin = data.IsMasked && !query.IsExposed ? 1 : data.CellMin;
        int peopleMin = PoolsSmallSites && query.HasSmallSites && data.CountsOverAllSites ? cellMin : data.CellMin;
        bool isAllowed = data.Permits(SitePermissions.TestScores) && all.People.All >= peopleMin && all.IsUsable
            && (cellMin == 1 || !all.ClassSizes.Any(size => IsFew(size, cellMin)));
        return isAllowed ? all with { CellMin = all.People.RowsMin(cellMin) } : HeldOut.None(target);
    }

    /// <summary>
    /// Computes the site's own scores. The intermediate histograms never leave the site, so the disclosure threshold applies
    /// only to the final scores.
    /// </summary>
    private HeldOutScores OwnScores(HeldOut rows, int cellMin)
    {
        var local = new SiteData(0, new Dictionary<string, double[]>());
        return rows.IsUsable ? LocalComputation.Run(Scorer(rows.People.RowsMin(cellMin), _ => rows), local).Validation![0].All
            : Diverged;
    }

    /// <summary>
    /// Whether the site is a region. A region has no per-site scores, because summing its sites' scores would be meaningless.
    /// </summary>
    private bool IsRegion(string site) => study.Regions?.Contains(site) == true;

    private bool CountsSmallSites(HeldOutState state) =>
        PoolsSmallSites && study.IsMasked && state is { HasSmallSites: null, Sites.Absent: >= MaskedSitesMin };

    private bool IsExposed(ScoringSites sites) => study.IsMasked && sites.Scoring < study.MaskedSitesMin;

    private Computation Pooled() => Scorer(study.RowsMin, heldOut);

    private Computation Scorer(int cellMin, Func<ISiteData, HeldOut> rows) => target.Kind switch
    {
        PredictionKind.Mean => Computation.Of(new MeanScoring(cellMin, rows), ScoresJson.Default),
        PredictionKind.Risk => Computation.Of(new RiskScoring(cellMin, rows), ScoresJson.Default),
        _ => Computation.Of(new ClassScoring(target, cellMin, rows) { IsBrief = IsBrief }, ScoresJson.Default),
    };
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ClassScoringState))]
[JsonSerializable(typeof(ClassScoringQuery))]
[JsonSerializable(typeof(MeanScoringState))]
[JsonSerializable(typeof(RiskScoringState))]
internal sealed partial class ScoresJson : JsonSerializerContext;
