namespace FedActors.Seed.Operations;

/// <summary>
/// What a kind of run checks when an operator starts or steers it, and what it delivers. Every member but
/// <see cref="Handles"/> has a default. A kind that registers none gets these defaults, or those of
/// <see cref="NetworkOperations"/> if it trains in rounds.
/// </summary>
internal interface IRunOperations
{
    bool Handles(FederationOptions run);

    /// <summary>Validates and completes a submitted run.</summary>
    /// <exception cref="MalformedInputException">The run cannot be started.</exception>
    AdmittedRun Admit(SeedView view, FederationOptions run) => new(run, Warnings: []);

    /// <summary>Verifies a run that claims to belong to a project.</summary>
    /// <exception cref="MalformedInputException">The project does not cover the run.</exception>
    void RequireProject(SeedView view, FederationOptions run) =>
        throw new MalformedInputException("project", "this seed node has no projects for such a run. Remove this setting.");

    /// <summary>Returns why the run's quorum or pacing must not be changed, or null.</summary>
    string? FindRefusal(SeedView view, SteeringCheck check) => check.FindRefusal();

    /// <summary>Returns the options of a new run with other sites. The caller gives it a name.</summary>
    /// <exception cref="MalformedInputException">The run cannot be restarted with these sites.</exception>
    FederationOptions ChangeSites(SeedView view, RunRestart restart) => throw restart.Refuse(
        "it cannot be restarted with other sites. Start a new run with run.sites.");

    /// <inheritdoc cref="IRunResults.Conclude"/>
    LifecycleState.Ended Conclude(SeedView view, RunRecord record, FederationOptions run) => record.End!;

    /// <summary>Returns the findings on newcomers whose data the run has refused.</summary>
    IEnumerable<Finding> ListRefusals(FederationStore store, string run) => [];

    /// <summary>Adds the scores of the run's model, and the findings on it, to the sites' participation.</summary>
    CentresSummary AddScores(StoredResult result, CentresSummary sites) => result.AddScores(sites, result.Options);

    /// <summary>Adds each site's share in the run to the sites' scores.</summary>
    CentresSummary AddAccount(SeedView view, string run, CentresSummary sites) => view.Measured.AddAccount(run, sites);

    /// <summary>Returns whether a successor's model may replace its predecessor's; null while that is open.</summary>
    RunVerdict? FindVerdict(SeedView view, string run) => null;

    /// <summary>Returns the files of an ended run's report, or null if it has none.</summary>
    RunReport? FindReport(SeedView view, FederationOptions run) => null;

    /// <param name="view">The view of the caller who asks for the file.</param>
    (OutgoingModel? File, Problem? Problem) FindModelFile(SeedView view, ModelOrder request) =>
        (null, FinalModelAccess.RefuseWithoutModel(request.Run));
}

/// <param name="Warnings">What may keep the run from beginning or from succeeding.</param>
internal sealed record AdmittedRun(FederationOptions Options, IReadOnlyList<string> Warnings);
