using FedActors.Learning.Models;

namespace FedActors.Seed.Operations;

/// <summary>Reads from the store what is known about one run's model, and returns its view as the sites' summary.</summary>
internal sealed class StoredResult
{
    private readonly RunCatalog _runs;
    private readonly string _run;
    private readonly RoundRecord? _last;

    // Null if the run's settings cannot be read. The options include the classes and categories that the model has gained.
    private readonly FederationOptions? _options;
    private readonly ModelCard _card;

    public StoredResult(RunCatalog runs, RegisteredRun run)
    {
        _runs = runs;
        _run = run.RunId;
        _last = runs.Journal().Last(_run);
        _options = StoredColumns.OptionsOf(run) is { } begun ? StoredColumns.Grow(begun, _last?.Added) : null;
        _card = _options is null ? new ModelCard() : RunCard.Describe(_options);
    }

    private FederationStore Store => _runs.Store;

    private int? ExportedRound => (_last?.Best?.Round ?? _last?.Round)?.Value;

    private IReadOnlyList<string>? Classes => _card.Schema?.Label.Classes is { Count: > 0 } names ? names : null;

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
    /// <param name="wait">The run's wait for scores, as it was before this object read the store.</param>
    public CentresSummary Summarise(CentresSummary participation, RunRecord? record, ScoreExpectation wait, LeakWatch leaks)
    {
        var scores = new DisclosedScores(
            Store.Reports.Of(_run).ToDictionary(site => site.Client, site => site.Report),
            StoredScores.Of(_run, _last?.Round.Value ?? 0, Store, Classes), ExportedRound ?? 0, Classes);
        CentresSummary sites = scores.AddTo(participation).With(_last is null ? null : ReadNamedMetrics(_runs, _last));
        bool hasEnded = record?.End is { Delivers: true };
        sites = sites with
        {
            ExportedRound = ExportedRound,
            IsScoring = hasEnded && AwaitsScores(wait, scores, sites.TookPart),
            SeriesWarning = SeriesWarnings.Load(Store, _run),
        };
        if (_options is null)
        {
            return sites;
        }

        bool isFinal = hasEnded && !sites.IsScoring && _last is not null && _options is TrainingOptions;
        sites = isFinal ? sites.KeepFinalScores() : sites;
        var evidence = new ModelEvidence(_options.Run) { Last = _last };
        var model = new ModelFacts(isFinal ? AddFinalEvidence(evidence, scores, sites) : evidence, _card, isFinal)
        {
            Measured = sites.Metrics is { } metrics ? new Measurement(metrics, "test", sites.MetricsRound ?? 0) : null,
        };
        model = new NetworkFit(model, () => _last is null ? null : leaks.MeasureReliance(_last, _card, Store)).Complete();
        var facts = new RunFacts(new RunActivity { Committed = _last?.Round.Value }) { Record = record, Model = model };
        ModelResult result = RunView.Build(facts).Result!;
        return sites with
        {
            Summary = result.RenderSummary(),
            Leak = result.Leak,
            Approximate = result.Approximate,
            CodeWarning = SiteCodes.Load(Store, _run).WarningFor(_options.Model),
        };
    }

    private static bool AwaitsScores(ScoreExpectation wait, DisclosedScores scores, int sites) => wait switch
    {
        _ when scores.HasMaskedSum => false,
        ScoreExpectation.MaskedSum => true,
        ScoreExpectation.Reports => scores.FinalReportCount < sites,
        _ => false,
    };

    private ModelEvidence AddFinalEvidence(ModelEvidence evidence, DisclosedScores scores, CentresSummary sites)
    {
        SiteChecks checks = StoredChecks.Load(Store, _run);
        Strategy strategy = _options!.Strategy.Create(_options.Run.Local);
        evidence = evidence with { PartlyLocalStrategy = strategy.HasGlobalModel ? null : strategy.Name };
        return evidence with
        {
            ReadRounds = (first, count) => _runs.Journal().Read(_run, first, count).Select(round => round.Metrics),
            ListFitted = () => _runs.Journal().Read(_run, 1, evidence.ExportedRound)
                .SelectMany(round => round.Accepted, (_, update) => update.Client.Value),
            Summary = scores.Summarise(_options!, sites),
            Sites = sites,
            ReversedSites = checks.Reversed,
            GroupSize = checks.GroupSize ?? 1,
            IsInTimeOrder = _options!.Data.TimeColumn is not null,
            Classes = Classes,
            OnData =
            [
                .. _runs.ListAbsences(_run), .. checks.ListFindings(_card.Schema),
                .. RunSplit.ForRounds(_options, checks.HasGroups).FindSeenRows(),
            ],
            NameSite = site => sites.Rows.FirstOrDefault(row => row.Centre == site)?.Name ?? $"site {site}",
        };
    }
}
