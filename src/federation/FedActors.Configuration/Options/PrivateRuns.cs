using FedActors.Analyses.Privacy;

namespace FedActors.Configuration.Options;

/// <summary>Chooses between the private and the exact form of a study.</summary>
internal static class PrivateRuns
{
    /// <summary>Returns null if the run has no <c>person-privacy</c>.</summary>
    /// <exception cref="AnalysisException">The run cannot be computed under the guarantee.</exception>
    public static PrivateStudy? PrivateStudy(this FederationOptions options) =>
        options.Study is not { Privacy: not null } plan ? null
        : new(plan, options.Data.IsTable ? options.Data.Request : options.Data.RequestForSites, options.Methods);

    public static IStudySource QueriesFor(this FederationOptions options, Study study, byte[]? checkpoint = null) =>
        options.PrivateStudy() is { } run ? new PrivateSource(run, study) : options.SourceFor(study, checkpoint);
}
