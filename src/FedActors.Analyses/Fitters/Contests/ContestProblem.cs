using System.Text.Json.Serialization.Metadata;
using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Contests.Costs;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.Pooling;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>What all stages of a contest share. The seed node and all sites derive identical values.</summary>
internal sealed class ContestProblem
{
    private const int RestartsMax = 3;

    private readonly ConcurrentDictionary<string, BoostSetup> _setups = new();
    private readonly ConcurrentDictionary<string, int[][]> _slotMoves = new();
    private ReadPlan? _lastPlan;

    /// <exception cref="AnalysisException">The options do not match the study's columns.</exception>
    public ContestProblem(AutoOptions options, Study study)
    {
        (Options, Study, Pages) = (options, study, study.Pages ?? new PageStore());
        if (study.Columns.Count < 2)
        {
            IEnumerable<string> reasons = (study.Notes ?? []).Select(note => $" {char.ToUpperInvariant(note[0])}{note[1..]}.");
            throw new AnalysisException($"no column can be a feature for \"{options.Label}\".{string.Concat(reasons)}");
        }

        var split = new TreeOptions(options.Label, options.IsRegression)
        {
            TestShare = options.TestShare, TestedShare = options.TestedShare, SplitsByTimeAlone = options.Horizon is not null,
        };
        Raw = new TreeProblem(split, study, growsTrees: false);
        IsWide = PlanCosts(rows: 0).IsWide;

        Time = options.TimeColumn is { } time && study.Find(time) is { Levels: null, IsText: false } found ? found : null;
    }

    public AutoOptions Options { get; }

    public Study Study { get; }

    /// <summary>The table's own columns, which decide the test and validation rows as they do for boosted trees.</summary>
    public TreeProblem Raw { get; }

    /// <summary>The time column; null if there is none, or if the run ignores it.</summary>
    public StudyColumn? Time { get; }

    public PageStore Pages { get; }

    /// <summary><see cref="CostPlan.IsWide"/> for the table's own columns.</summary>
    public bool IsWide { get; }

    public bool HasFixedSites => Study.Core is null;

    /// <summary>At the seed node, the sites that answer the next query; empty if the sites are fixed.</summary>
    public IReadOnlyList<Attendee> Cohort => Study.Cohort ?? [];

    /// <summary>After a restart every absent site is a newcomer again, so restarts need a limit.</summary>
    public bool MayRestart => Study.Restarts < RestartsMax;

    /// <summary>Returns the plan for the table's own columns, and this many training rows at all sites.</summary>
    /// <exception cref="AnalysisException">The run is beyond the <see cref="ContestLimits"/>.</exception>
    public CostPlan PlanCosts(long rows)
    {
        var size = ContestSize.Measure(Study.Sites.Count, rows, Raw.Features, Raw.Classes);
        return ContestLimits.FindExcess(size) is { } excess ? throw new AnalysisException(excess) : PlanCosts(size);
    }

    /// <summary>Returns the plan for the features that the contest has chosen.</summary>
    public CostPlan PlanCosts(FeaturePlan plan, long rows) => PlanCosts(ContestSize.Measure(Study.Sites.Count, rows, plan));

    public CostPlan PlanCosts(ContestSetup setup) => PlanCosts(PlanOf(setup), setup.Labels.Rows);

    public string[] ListPresent() => [.. Cohort.Select(each => each.Site)];

    /// <summary>Returns this site's place among a query's stayers, or null if it has entered since.</summary>
    /// <exception cref="DisclosureException">The query would separate this site from the core.</exception>
    public Attendee? FindStayer(ContestQuery query, ISiteData data)
    {
        string site = Study.Sites[data.Site];
        Attendee? own = query.Stayers!.FirstOrDefault(each => each.Site == site);
        return own is { Stride: 1 } || Study.Core?.Contains(site) == false
            ? own
            : throw new DisclosureException("the query leaves this site out of a sum, but the site must be in every sum");
    }

    public string Store(ContestState state) => Store(state with { Memory = default }, ContestJson.Default.ContestState);

    public T Recall<T>(string key)
        where T : ContestState => (T)Load(key, ContestJson.Default.ContestState);

    public string Store(CrossProducts products) => Store(products, ContestJson.Default.CrossProducts);

    public CrossProducts LoadProducts(string key) => Load(key, ContestJson.Default.CrossProducts);

    public string Store<T>(T value, JsonTypeInfo<T> json) => Pages.Put(JsonSerializer.SerializeToUtf8Bytes(value, json));

    public T Load<T>(string key, JsonTypeInfo<T> json) => JsonSerializer.Deserialize(Pages.Get(key), json)!;

    /// <summary>A setup holds all bin edges, and every fold and stage needs it.</summary>
    public BoostSetup LoadSetup(string key) => _setups.GetOrAdd(key, _ => SeedBooster.LoadSetup(Pages, key));

    public string Store(FeaturePlan plan) => Store(plan, ContestJson.Default.FeaturePlan);

    public AdditiveBasis LoadBasis(string plan) => Read(Pages.Get(plan));

    public AdditiveBasis BasisOf(ContestQuery query) =>
        Read(query.Plan ?? throw new DisclosureException("the query lacks its plan"));

    public FeaturePlan PlanOf(ContestSetup setup) => LoadBasis(setup.Plan).Plan;

    public ContestQuery AskWithPlan(ContestStage stage, ContestSetup setup) => AskWithPlan(stage, setup.Plan, setup.Survey);

    public ContestQuery AskWithPlan(ContestStage stage, string plan, SiteSurvey survey) => new(stage)
    {
        Plan = Pages.Get(plan), LabelRange = survey.LabelRange,
        SlotMoves = survey.Slots is { } key ? _slotMoves.GetOrAdd(key, ChooseSlotMoves) : null,
    };

    /// <summary>Returns the labels of the site's whole table, capped if the query has their pooled range.</summary>
    public double[] ReadLabels(ContestQuery query, ISiteData data) => data.Cached((this, query.LabelRange), () =>
    {
        double[] labels = data.ArrayOf(Raw.Label.Name);
        return query.LabelRange is { } pooled ? Extremes.CapLabels(labels, data, pooled) : labels;
    });

    /// <summary>Returns the site's rows under a query's plan. Only those of the latest plan are kept.</summary>
    public ContestRows RowsOf(ContestQuery query, ISiteData data)
    {
        AdditiveBasis basis = BasisOf(query);
        StrongBox<ContestRows> kept = data.Cached(this, () => new StrongBox<ContestRows>());
        double[] labels = ReadLabels(query, data);
        int[][] moves = query.SlotMoves ?? [];
        return kept.Value is { } rows && rows.Matches(basis, labels, moves)
            ? rows
            : kept.Value = new(Raw, basis, data, labels) { SlotMoves = moves };
    }

    /// <summary>Returns the site's rows under the plan of a saved model.</summary>
    public ContestRows ReadRows(FeaturePlan plan, ISiteData data) => plan.Validate() is { } flaw
        ? throw new DisclosureException(flaw)
        : new ContestRows(Raw, new AdditiveBasis(plan), data, data.ArrayOf(Raw.Label.Name));

    /// <summary>Returns the linear model with some weights. Without weights, that is the best constant.</summary>
    /// <param name="weights">In standardised units.</param>
    public PlannedModel CreateLinear(ContestSetup setup, Link link, float[] weights)
    {
        FeaturePlan plan = PlanOf(setup);
        double unit = new ModelLoss(plan.Label, link).MarginUnit;
        float[] constants = link switch
        {
            Link.Logit => setup.Labels.SetupWith(Raw, []).BaseMargins,
            _ when plan.HasLevel => [0],
            Link.Log => [(float)Math.Log(Math.Max(plan.Label.Mean, plan.Label.Size / 100))],
            _ => [plan.Label.Mean],
        };
        return new PlannedModel(link, constants, Array.ConvertAll(weights, weight => (float)(weight * unit)), []);
    }

    private int[][] ChooseSlotMoves(string key) =>
        Array.ConvertAll(Load(key, ContestJson.Default.Int64ArrayArray), people => ScarceSlots.ChooseMove(people, Study.Fit));

    private CostPlan PlanCosts(ContestSize size) => TreeRecipe.PlanCosts(Study, size);

    private AdditiveBasis Read(byte[] json)
    {
        if (_lastPlan is { } last && last.Json.AsSpan().SequenceEqual(json))
        {
            return last.Basis;
        }

        FeaturePlan plan = JsonSerializer.Deserialize(json, ContestJson.Default.FeaturePlan) ?? throw new JsonException();
        if (plan.Validate() is { } flaw)
        {
            throw new DisclosureException(flaw);
        }

        return (_lastPlan = new ReadPlan(json, new AdditiveBasis(plan))).Basis;
    }

    private sealed record ReadPlan(byte[] Json, AdditiveBasis Basis);
}
