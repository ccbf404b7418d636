namespace FedActors.Seed.Operations;

/// <summary>The results of runs: their rounds, and the sites' evaluations of their models.</summary>
internal sealed class RunResults(SeedState state, RunCatalog runs, ParticipationBooks participation, ILogger log)
{
    // Sites usually finish evaluating a run's last model within this interval of one another.
    private static readonly TimeSpan OthersMax = TimeSpan.FromSeconds(1);

    private readonly LeakWatch _leaks = new(log);
    private readonly ConditionalWeakTable<RunProgress, JudgedModels> _judged = [];

    public IReadOnlyList<RoundRow>? Rounds(string run, int from, int countMax)
    {
        if (runs.Find(run) is null)
        {
            return null;
        }

        // Sites evaluate a round's model during the next round, or after the run's last round.
        IReadOnlyList<RoundRecord> records = runs.Journal().Read(run, from, countMax + 1);
        Dictionary<ClientId, string> names =
            runs.Store.Sites.All().ToDictionary(each => each.Site.Client, each => each.Site.Name);
        var incidents = new IncidentBook(runs.Store.Steering.FleetOf(run)?.Incidents);
        RoundRow CreateRound(RoundRecord record) => RoundRow.Of(record)
            .Correct([.. record.Stragglers.Select(slot => incidents.ExplainOverdue(record.Cohort[slot], record.Round.Value))]);
        return [.. records.Take(countMax).Select((record, at) => CreateRound(record) with
        {
            Sites = RoundSites.List(record, site => names.GetValueOrDefault(site) ?? $"site {site.Value}"),
            NamedMetrics = ListNamedMetrics(record, records.ElementAtOrDefault(at + 1)).ByLabel(),
        })];
    }

    /// <summary>Returns the scripts' metrics of a round's training and of its model.</summary>
    /// <param name="next">Null for the last round.</param>
    public NamedMetric[] ListNamedMetrics(RoundRecord record, RoundRecord? next)
    {
        return [.. FindTested()?.Metrics ?? [], .. record.Metrics.Named.Trained()];

        PooledMetrics? FindTested()
        {
            if (next is not null)
            {
                return PooledMetrics.Of(next.Round.Value, next.Metrics);
            }

            PooledMetrics? named = StoredResult.ReadNamedMetrics(runs, record);
            return named?.Round == record.Round.Value ? named : null;
        }
    }

    public CentresSummary? Centres(string run)
    {
        if (runs.Find(run) is not { } known)
        {
            return null;
        }

        // Read the wait first: once it is over, the scores are in the store.
        RunProgress? led = state.Find(run);
        RunRecord? record = led?.Record ?? runs.RecordOf(run);
        ScoreExpectation wait = led?.Scores.Expect(hasSessions: led.Sessions is not null) ?? ScoreExpectation.Nothing;
        TimeSpan? waited = led?.Scores.Waited;
        var result = new StoredResult(runs, known, record, wait) { Waited = waited };
        CentresSummary sites = runs.FindOperations(result.Options ?? StartedRuns.Unreadable(run))
            .AddScores(result, ReadParticipation(run));
        return sites.Rows.Count > CentresSummary.RowsMax ? sites with { Rows = [] } : sites;
    }

    /// <summary>Returns each site's latest evaluation of the run's models.</summary>
    public IReadOnlyList<(ClientId Client, CentreReport Report)> Reports(string run) => runs.Store.Reports.Of(run);

    /// <inheritdoc cref="ISeedView.Report"/>
    public bool Report(string run, ClientId client, CentreReport report, out Problem? problem)
    {
        if ((problem = runs.Deleted(run)) is not null || runs.Find(run) is null)
        {
            return false;
        }

        // Reject reports for future rounds. A stored report is replaced only by a report for a later round, so a report for a
        // future round would block all valid reports.
        RoundRecord? last = runs.Journal().Last(run);
        int committed = last?.Round.Value ?? 0;
        if (report.Round > committed)
        {
            problem = new Problem(409, Reasons.FutureRound,
                $"Run {run} has no model of round {report.Round} yet; its last committed round is {committed}.",
                Retryable: false);
            return false;
        }

        runs.Store.Reports.Keep(run, client, report, last?.Best?.Round.Value);
        if (state.Find(run) is not { } led)
        {
            return true;
        }

        bool hasEnded = led.HasEnded;
        led.Sites.Hear(run, client, report);
        led.Exports.Hear(run, client, report, isOfExported: hasEnded && report.Round == (last?.Best?.Round.Value ?? committed));
        if (hasEnded && !led.Scores.IsSumming)
        {
            _ = _judged.GetValue(led, JudgedModelsOf).HearAsync(run);
        }

        return true;
    }

    /// <summary>Logs the quality of a run's last model immediately. Called when all sites have evaluated the model.</summary>
    public void SayJudged(string run)
    {
        if (state.Find(run) is { } led && _judged.TryGetValue(led, out JudgedModels? judged))
        {
            judged.Finish(run);
        }
    }

    /// <summary>Logs what is known about a finished run's model when the run releases its sites.</summary>
    public void SayEnded(string run)
    {
        CentresSummary? centres = Centres(run);
        if (state.Find(run) is { SitesHidden: null, Scores.HasAsked: true } led)
        {
            _judged.GetValue(led, JudgedModelsOf).Say(run, centres);
            return;
        }

        JudgedModels.WarnOfWeakness(log, run, centres);
        if (centres?.Leak is { } leak)
        {
            _leaks.Log(run, leak);
        }
    }

    private CentresSummary ReadParticipation(string run)
    {
        IReadOnlyList<RegisteredSite> sites = runs.Store.Sites.All();
        return participation.Read(run, book => CentresSummary.Of(sites.Count, book) with
        {
            Rows = [.. sites.Select(each => CreateRow(each.Site, book.Of(each.Site.Client.Value)))],
        });
    }

    private JudgedModels JudgedModelsOf(RunProgress led) => new(Centres, log, OthersMax, state.Time)
    {
        Told = led.Exports.Judge, NamedTold = (round, named) => led.Exports.JudgeNamed(round, named), Leaks = _leaks,
    };

    private static CentreRow CreateRow(SiteName site, Participation part) =>
        CentreRow.Of(site.Client.Value, part.Examples, part) with { Name = site.Name };
}
