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

    public ContributionMeter? Contributions { get; init; }

    public PersonalModels? Personal { get; init; }

    /// <summary>Whether to omit the scores of each site, which secure aggregation does not protect.</summary>
    public bool WithholdsSiteScores { get; init; }

    /// <summary>Adds the participation report.</summary>
    /// <param name="nameOf">Returns a site's name in the scenario, or null.</param>
    public UnscoredRun WithShares(FleetEstimate fleet, Func<int, string?>? nameOf = null) => this with
    {
        NameOf = nameOf,
        Shares = new(fleet with { Dimension = Task.Shape.Dimension }, Run, site => Name(nameOf, site) ?? $"site {site}"),
    };

    /// <summary>Returns the summary with the model's scores on the pooled test examples and at each site.</summary>
    public RunSummary Score()
    {
        if (Model is not null && Task.Processes is not null)
        {
            Log.Noted?.Invoke($"training is complete; evaluating the model on the test examples and at {Task.Centres} sites");
        }

        ModelScores? test = Model is null ? null : ModelScores.Of(Task.Strategy, Task.Evaluator, Model, personal: null);
        CentresSummary sites =
            CentreSurvey.Take(Task, Participation, WithholdsSiteScores ? null : Model, Contributions, Summary.Threads, Personal);
        RunSummary summary = Model is null || QualityOf(test!, sites) is not { } quality ? Summary
            : Summary with { Quality = quality with { IsOptimistic = Run.SelectsOnTestRows(Task.Evaluator is not null) } };
        string? warning = Model is null ? null : Log.WarningFor(Run, summary.Quality, End.IsPartial);
        Finding[] findings = Model is null ? [] : Log.CollectFindings(Run, site => Name(NameOf, site) ?? $"site {site}");
        findings = [.. Finding.PartialResult.Collect(End.Reason, End.CommittedRounds), .. findings, .. Differences];
        summary = summary with { Quality = ModelSummary.AddFindings(ModelSummary.Warned(summary.Quality, warning), findings) };
        summary = Model is null ? summary : summary with { Quality = AddSiteChecks(summary.Quality, test!, sites) };
        return summary.Measured(test?.Metrics(Task.ClassNames), "test")
            .With(sites with
            {
                Summary = null,
                Rows = [.. sites.Rows.Select(row => row with { Name = Name(NameOf, row.Centre) })],
                Participation = Shares?.Shares(
                    Enumerable.Range(0, Task.Centres).Select(site => (site, Task.ExpectedExamplesOf(new ClientId(site))))),
            })
            .WithNotesOn(Task.Card, Model);
    }

    /// <summary>Adds the warnings about other units and reversed labels. A privacy budget does not pay for them.</summary>
    private ModelSummary? AddSiteChecks(ModelSummary? quality, ModelScores test, CentresSummary sites)
    {
        if (Run is not { Privacy: null, Local.ExamplePrivacy: null })
        {
            return quality;
        }

        bool hasTwoClasses = (test.Counts?.Classes ?? Task.ClassNames?.Count) == 2;
        bool hasRealSites = Task.Table?.Examples.Names is not null;
        if (WithholdsSiteScores && (hasTwoClasses || hasRealSites))
        {
            sites = CentreSurvey.Take(Task, Participation, Model, contributions: null, Summary.Threads);
        }

        Finding[] reversed =
            hasTwoClasses ? LabelCheck.Find(sites, site => Name(NameOf, site) ?? $"site {site}", reported: []) : [];
        if (quality is not null && hasRealSites && reversed is [])
        {
            // Under masks, a cluster learns the worst accuracy only in steps.
            double? worst = sites.Accuracy is { Worst: var exact }
                ? Math.Ceiling(exact * ScoreDigits.Steps) / ScoreDigits.Steps : null;
            quality = quality with { SiteWarning = LabelCheck.DescribeWorstSite(sites.Metrics?.Accuracy, worst) };
        }

        return ModelSummary.AddFindings(quality, [.. Task.DataFindings, .. reversed]);
    }

    private ModelSummary? QualityOf(ModelScores test, CentresSummary sites) => test switch
    {
        // The loss of a user's network or script need not be the log loss.
        { Counts: { } counts } =>
            ModelSummaries.Of(counts, cellMin: 1, Task.ClassNames, logLoss: Task.Processes is null ? test.Global!.Loss : null),
        { Global: { Accuracy: >= 0 and <= 1 } found } when found.MeasuredLoss is not null || found.Metrics is [_, ..] =>
            ModelSummaries.OfAccuracy(found.Accuracy.Value, found.Examples),
        { Global.Metrics: [_, ..] } => ModelSummaries.OnlyNamed,
        { Global: not null } => ModelSummary.None("the evaluation gave no usable predictions. The model may have diverged"),
        _ when sites.IsOfCentresOnly => ModelSummaries.OnlyPersonal,
        _ => sites.Summary ?? (sites.MeasuredOn == "train" ? ModelSummaries.NoTestRows : null),
    };

    private string? Name(Func<int, string?>? nameOf, int site) => nameOf?.Invoke(site) ?? Task.Table?.Examples.Names?[site];
}
