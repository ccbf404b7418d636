namespace FedActors.Federation.SiteEvaluation;

/// <summary>What the training step of <c>run</c> or <c>simulate</c> leaves for the scoring step.</summary>
/// <param name="Summary">The run's summary without the final scores.</param>
/// <param name="Model">The run's final model; null if the run was interrupted.</param>
internal sealed record UnscoredRun(
    RunOptions Run, FederatedTask Task, RunLog Log, RunEnd End, RunSummary Summary, ModelVector? Model)
{
    public ParticipationBook Participation { get; init; } = Log.Participation;

    /// <summary>Null if the sites were not measured, which is the case behind regions.</summary>
    public ParticipationReport? Shares { get; init; }

    /// <summary>Returns a site's name in the scenario, or null.</summary>
    public Func<int, string?>? NameOf { get; init; }

    /// <summary>What a cluster would do differently from the simulation.</summary>
    public IReadOnlyList<Finding> Differences { get; init; } = [];

    /// <inheritdoc cref="ParticipationReport.Failures"/>
    public IReadOnlyDictionary<string, NodeFailure>? Failures { get; init; }

    public ContributionMeter? Contributions { get; init; }

    public PersonalModels? Personal
    {
        get;
        init => field = value is null ? null : value with { NeedsStatistics = Log.NeedsSiteStatistics };
    }

    /// <summary>Whether to omit the scores of each site, which secure aggregation does not protect.</summary>
    public bool WithholdsSiteScores { get; init; }

    /// <summary>Adds the participation report.</summary>
    /// <param name="nameOf">Returns a site's name in the scenario, or null.</param>
    public UnscoredRun WithShares(FleetEstimate fleet, Func<int, string?>? nameOf = null) => this with
    {
        NameOf = nameOf,
        Shares = new(fleet with { Dimension = Task.Shape.Dimension }, Run, site => FindName(nameOf, site) ?? $"site {site}")
        {
            Failures = Failures,
        },
    };

    /// <summary>Returns the summary with the model's scores on the pooled test examples and at each site.</summary>
    public RunSummary Score()
    {
        if (Model is not null && Task.Processes is not null)
        {
            Log.Noted?.Invoke($"training is complete; evaluating the model on the test examples and at {Task.Centres} sites");
        }

        ModelScores? personal = ScorePersonalModels();
        ModelScores? test =
            Model is null ? null : personal ?? ModelScores.Of(Task.Strategy, Task.Evaluator, Model, personal: null);
        DisclosedResult? disclosed = DiscloseScores();
        CentresSummary sites = disclosed?.Sites
            ?? CentreSurvey.Take(
                Task, Participation, WithholdsSiteScores ? null : Model, Contributions, Summary.Threads, Personal);
        ModelMetrics? pooled = disclosed is null ? test?.Metrics(Task.ClassNames) : sites.Metrics;
        TestOwner owner = FindTestOwner(isDisclosed: disclosed is not null, isPersonal: personal is not null);
        RunSummary summary = (Summary.Measured(pooled, "test") with { TestOwner = owner }).With(DescribeSites(sites));
        summary = personal?.Main is { } own ? ReplaceTestScores(summary, own) : summary;

        ModelEvidence evidence = Log.GatherEvidence(Run) with
        {
            Classes = Task.ClassNames, NameSite = NameSite,
            PartlyLocalStrategy = Task.Strategy.HasGlobalModel ? null : Task.Strategy.Name,
            HasOnlyPooledTests = personal is null && disclosed is null && Task.Evaluator is not null,
        };
        int exported = evidence.ExportedRound;
        evidence = evidence with { ListFitted = () => Log.Counted.ListUpTo(exported).Select(update => update.Client.Value) };
        if (test is not null)
        {
            evidence = AddSummary(evidence, disclosed is null ? SummariseScores(test, sites) : disclosed.Summary);
            evidence = AddSites(evidence, test, sites, disclosed);
        }

        var model = new ModelFacts(evidence, Task.Card, IsFinal: test is not null)
        {
            Measured = ChooseMeasurement(summary),
            ReadCounted = () => Log.Counted,
        };
        var fit = new NetworkFit(model, () => ColumnReliance.Measure(Task.Card, () => Model))
        {
            ProbeTrainer = () => test?.Counts is null ? null : ProbeTrainer(Model!),
        };
        RunView view = RunView.Build(new RunFacts(new RunActivity().Finish(End)) { Model = fit.Complete() });
        ModelResult result = view.Result!;
        return summary with
        {
            Quality = result.RenderSummary(), Leak = result.Leak, Approximate = result.Approximate, Basis = view.Basis,
        };
    }

    private TestOwner FindTestOwner(bool isDisclosed, bool isPersonal)
    {
        if (isDisclosed)
        {
            return TestOwner.ReportingSites;
        }

        return isPersonal ? TestOwner.Sites : Task.TestOwner;
    }

    /// <summary>The rounds have tested the global model.</summary>
    private static RunSummary ReplaceTestScores(RunSummary summary, Evaluation own)
    {
        summary = summary with { Named = own.FurtherMetrics.Concat(summary.Named.Trained()).OrNull() };
        return summary is { Metrics: null, IsOfCentres: false }
            ? summary with { Accuracy = own.Accuracy, Loss = own.MeasuredLoss, MeasuredOn = "test" }
            : summary with { MeasuredOn = "test" };
    }

    /// <summary>Returns null if the global model is meant to be used, and unless every site has test examples.</summary>
    private ModelScores? ScorePersonalModels()
    {
        bool areRecommended = Personal?.NeedsStatistics == true || !Task.Strategy.HasGlobalModel;
        return areRecommended && Model is not null && Personal is not null
            ? CentreSurvey.PoolPersonal(Task, Model, Summary.Threads, Personal)
            : null;
    }

    /// <summary>Prefers the pooled test rows. If they are very few, the sites' own metrics are more reliable.</summary>
    private static Measurement? ChooseMeasurement(RunSummary summary)
    {
        int round = summary.Best?.Round ?? summary.CommittedRounds;
        if (summary.Metrics is { Examples: >= FitScore.RowsMin } pooled)
        {
            return new Measurement(pooled, summary.MeasuredOn, round);
        }

        return summary.Centres is { Metrics: { } atSites } sites ? new Measurement(atSites, sites.MeasuredOn, round) : null;
    }

    private ColumnReliance? ProbeTrainer(ModelVector model) => Task is { Processes: { } trainer, Card.Schema: { } schema }
        ? ColumnReliance.Probe(schema, trainer, model)
        : null;

    private SiteShare[]? ListShares() =>
        Shares?.Shares(Enumerable.Range(0, Task.Centres).Select(site => (site, Task.ExpectedExamplesOf(new ClientId(site)))));

    private CentresSummary DescribeSites(CentresSummary sites) => AddNames(sites.WithAccount(ListShares()));

    private CentresSummary AddNames(CentresSummary sites) => sites with
    {
        Summary = null,
        Rows = [.. sites.Rows.Select(row => row with { Name = FindName(NameOf, row.Centre) })],
        Time = Shares is null ? null : TimeReport.AddUp(Log.Timeline.Snapshot()),
        SeriesWarning = Task.SeriesWarning,
    };

    /// <summary>Returns null if the run was interrupted, or if its sites withhold nothing.</summary>
    private DisclosedResult? DiscloseScores()
    {
        if (Model is null || Task.Disclose is not { } disclose)
        {
            return null;
        }

        int round = Summary.Best?.Round ?? Summary.CommittedRounds;
        CentresSummary unscored = CentreSurvey.Take(Task, Participation, model: null, Contributions, Summary.Threads);
        unscored = unscored with { Rows = [.. unscored.Rows.Select(row => row with { Name = NameSite(row.Centre) })] };
        DisclosedResult result =
            disclose(CentreSurvey.Evaluate(Task, Run, Model, round, Summary.Threads, Personal), unscored, round);
        return WithholdsSiteScores ? result with { Sites = result.Sites.With(unscored.Rows, "test") } : result;
    }

    private ModelEvidence AddSummary(ModelEvidence evidence, ModelSummary? scores) => scores is null ? evidence : evidence with
    {
        Summary = scores with { IsOptimistic = Run.SelectsOnTestRows(Task.Evaluator is not null) },
        GroupSize = Task.GroupSize, IsInTimeOrder = Task.IsInTimeOrder,
    };

    /// <summary>Adds what a cluster's sites would disclose about their own scores and their tables.</summary>
    private ModelEvidence AddSites(ModelEvidence evidence, ModelScores test, CentresSummary sites, DisclosedResult? disclosed)
    {
        // A privacy budget does not pay for checks of single sites, and client-level privacy also hides who took part.
        if (Run is not { Privacy: null, Local.ExamplePrivacy: null })
        {
            ParticipationBook known = Run.Privacy is null ? Participation : new ParticipationBook();
            CentresSummary unscored = CentreSurvey.Take(Task, known, model: null, contributions: null, Summary.Threads);
            return evidence with { Sites = unscored, OnData = Differences };
        }

        evidence = evidence with { OnData = [.. Differences, .. Task.DataFindings], Confirmations = Task.Confirmations };
        if (disclosed is not null)
        {
            return evidence with { Sites = sites, ReversedSites = disclosed.Reversed };
        }

        bool hasRealSites = Task.SiteNames is not null;
        bool hasTwoClasses = (test.Counts?.Classes ?? Task.ClassNames?.Count) == 2;
        if (WithholdsSiteScores && (hasRealSites || hasTwoClasses))
        {
            // Under masks, each site checks its own scores. They appear in no output.
            sites = CentreSurvey.Take(Task, Participation, Model, contributions: null, Summary.Threads, Personal);
        }

        if (Run.Encryption is not null && sites.Accuracy is { } accuracy)
        {
            sites = sites with { WorstFrom = (double)ScoreDigits.FindStep(accuracy.Worst) / ScoreDigits.Steps };
        }

        evidence = evidence with { IsExperiment = !hasRealSites && Task.Processes is null && Run.Automatic is null };
        return evidence with { Sites = sites, HasRealSites = hasRealSites };
    }

    private ModelSummary NoTestRows => Task.Processes is { Ready.Examples.Count: > 0 }
        ? ModelSummary.None("your code has no test examples. Return some from LoadData, or pass test= to fedactors.tasks")
        : ModelSummaries.NoTestRows;

    private ModelSummary? SummariseScores(ModelScores test, CentresSummary sites) => test switch
    {
        // The loss of a user's network or script need not be the log loss.
        { Counts: { } counts } =>
            ModelSummaries.Of(counts, cellMin: 1, Task.ClassNames, logLoss: Task.Processes is null ? test.Global!.Loss : null),
        { Global: { Accuracy: >= 0 and <= 1 } found } when found.MeasuredLoss is not null || found.Metrics is [_, ..] =>
            ModelSummaries.OfAccuracy(found.Accuracy.Value, found.Examples),
        { Global.Metrics: [_, ..] } => ModelSummaries.OnlyNamed,
        { Global: not null } => ModelSummary.None("the evaluation gave no usable predictions. The model may have diverged"),
        _ when sites.IsOfCentresOnly => ModelSummaries.OnlyPersonal,
        _ when sites is { Summary: null, MeasuredOn: "train" } => NoTestRows,
        _ when sites.Summary is null && WithholdsSiteScores && Task.Evaluator is null => NoTestRows,
        _ => sites.Summary,
    };

    public string NameSite(int site) => FindName(NameOf, site) ?? $"site {site}";

    private string? FindName(Func<int, string?>? nameOf, int site) => nameOf?.Invoke(site) ?? Task.SiteNames?[site];
}
