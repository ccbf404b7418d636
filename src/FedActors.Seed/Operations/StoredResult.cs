using FedActors.Learning.Models;

namespace FedActors.Seed.Operations;

/// <summary>Reads from the store what is known about one run's model, and returns its view as the sites' summary.</summary>
/// <param name="record">The run's record, as it was before this object read the store.</param>
/// <param name="wait">The run's wait for scores, as it was before this object read the store.</param>
internal sealed class StoredResult(RunCatalog runs, RegisteredRun run, RunRecord? record, ScoreExpectation wait)
{
    public string Run => run.RunId;

    public FederationStore Store => runs.Store;

    public RoundRecord? Last { get; } = runs.Journal().Last(run.RunId);

    /// <summary>The options with which the run began; null if this release cannot read them.</summary>
    public FederationOptions? Options { get; } = runs.FindOptions(run);

    /// <inheritdoc cref="ScoreWait.Waited"/>
    public TimeSpan? Waited { get; init; }

    private int? ExportedRound => (Last?.Best?.Round ?? Last?.Round)?.Value;

    /// <summary>Returns the scripts' test metrics of the exported model, or their latest ones if it has none yet.</summary>
    public static PooledMetrics? ReadNamedMetrics(RunCatalog runs, RoundRecord last)
    {
        int exported = (last.Best?.Round ?? last.Round).Value;

        // Sites evaluate a round's model during the next round, or after the run's last round.
        bool hasNext = exported < last.Round.Value;
        RoundRecord? next = hasNext ? runs.Journal().Read(last.RunId, exported + 1, 1).SingleOrDefault() : null;

        // Take the source that covers most sites: the final sum, the sites' own reports, or the next round's record.
        PooledMetrics?[] sources =
        [
            StoredScores.NamedOf(last, runs.Store),
            PooledMetrics.Of(exported, runs.Store.Reports.Of(last.RunId)),
            PooledMetrics.Of(exported + 1, next?.Metrics),
        ];
        return sources.OfType<PooledMetrics>().MaxBy(each => each.Sites) ?? PooledMetrics.Of(last.Round.Value, last.Metrics);
    }

    /// <summary>Reads the scores, applies disclosure control, and adds the result of the run's view.</summary>
    /// <param name="participation">The sites with their participation, and without scores.</param>
    /// <param name="options">The options that describe the exported model; null if they are unknown.</param>
    /// <param name="complete">Adds what the kind of run knows about the model.</param>
    /// <param name="findSumProblem">Returns what has prevented the masked sum of the scores, or null.</param>
    public CentresSummary AddScores(
        CentresSummary participation, FederationOptions? options, Func<ModelFacts, ModelFacts>? complete = null,
        Func<string?>? findSumProblem = null)
    {
        ModelCard card = options is null ? new ModelCard() : RunCard.Describe(options);
        IReadOnlyList<string>? classes = ListClasses(card);
        var scores = new DisclosedScores(
            Store.Reports.Of(Run).ToDictionary(site => site.Client, site => site.Report),
            StoredScores.Of(Run, Last?.Round.Value ?? 0, Store, classes), ExportedRound ?? 0, classes);
        CentresSummary sites = scores.AddTo(participation).With(Last is null ? null : ReadNamedMetrics(runs, Last));
        bool hasEnded = record?.End is { Delivers: true };
        sites = sites with
        {
            ExportedRound = ExportedRound,
            IsScoring = hasEnded && AwaitsScores(scores, sites.TookPart),
        };
        if (options is null)
        {
            return sites;
        }

        bool isFinal = hasEnded && !sites.IsScoring && Last is not null && options.Kind.TrainsInRounds;
        sites = isFinal ? sites.KeepFinalScores() : sites;
        var evidence = new ModelEvidence(options.Run) { Last = Last };
        if (isFinal)
        {
            ModelSummary? summary = scores.Summarise(options, sites, findSumProblem?.Invoke());
            evidence = AddFinalEvidence(evidence with { Classes = classes, Summary = summary }, options, sites);
        }

        var model = new ModelFacts(evidence, card, isFinal)
        {
            Measured = sites.Metrics is { } metrics ? new Measurement(metrics, "test", sites.MetricsRound ?? 0) : null,
        };
        var facts = new RunFacts(new RunActivity { Committed = Last?.Round.Value })
        {
            Record = record, Model = complete?.Invoke(model) ?? model,
        };
        ModelResult result = RunView.Build(facts).Result!;
        return sites with
        {
            Summary = result.RenderSummary(),
            Leak = result.Leak,
            Approximate = result.Approximate,
            CodeWarning = SiteCodes.Load(Store, Run).WarningFor(options.Model),
        };
    }

    private static IReadOnlyList<string>? ListClasses(ModelCard card) =>
        card.Schema?.Label.Classes is { Count: > 0 } names ? names : null;

    private bool AwaitsScores(DisclosedScores scores, int sites) => wait switch
    {
        _ when scores.HasMaskedSum => false,
        ScoreExpectation.MaskedSum => true,
        ScoreExpectation.Reports => scores.FinalReportCount < sites,
        _ => AwaitsSlowScripts(scores),
    };

    /// <summary>The scripts that have scored a model during the last round will also score the final one.</summary>
    private bool AwaitsSlowScripts(DisclosedScores scores) => Last is { } last
        && scores.FinalReportCount < last.Metrics.TestedSites
        && Waited < ScoreWait.ChoosePatience(last.ClosedAt - last.StartedAt);

    private ModelEvidence AddFinalEvidence(ModelEvidence evidence, FederationOptions options, CentresSummary sites)
    {
        Strategy strategy = options.Strategy.Create(options.Run.Local);
        evidence = evidence with { PartlyLocalStrategy = strategy.HasGlobalModel ? null : strategy.Name };
        return evidence with
        {
            ReadRounds = (first, count) => runs.Journal().Read(Run, first, count).Select(round => round.Metrics),
            ListFitted = () => runs.Journal().Read(Run, 1, evidence.ExportedRound)
                .SelectMany(round => round.Accepted, (_, update) => update.Client.Value),
            Sites = sites,
            IsInTimeOrder = options.Data.IsInTimeOrder,
            OnData = [.. runs.ListAbsences(Run)],
            NameSite = site => sites.Rows.FirstOrDefault(row => row.Centre == site)?.Name ?? $"site {site}",
        };
    }
}
