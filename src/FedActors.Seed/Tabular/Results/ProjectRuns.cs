namespace FedActors.Seed.Tabular.Results;

/// <summary>Verifies the signed request of a run that belongs to a project.</summary>
internal static class ProjectRuns
{
    /// <summary>
    /// Rejects at once what every site would decline, and a run that claims a project to which it does not belong.
    /// </summary>
    /// <exception cref="MalformedInputException">
    /// The run is not a signed run within the current version of its project.
    /// </exception>
    public static void Require(FederationStore store, FederationOptions run, DateTimeOffset now)
    {
        RunDescription asked = RunDescription.Of(run);
        string? problem = run.SignedRequest is not { } text
            ? "a run of a project needs its owner's signature. Start it with `fedactors start`, or remove this setting"
            : SignedRequest.Verify(text) is not { } request || !request.Permits(asked) || request.Terms.Name != run.Project
            ? "the run is not what a researcher of its project has signed. Use the same release of FedActors as the seed nodes"
            : StoredProjects.Find(store, run.Project)?.Covers(request.Terms) != true
                ? "the request is not for a current project. Start the run again"
            : request.Terms.Excess(asked, run.Methods, now);
        if (problem is not null)
        {
            throw new MalformedInputException("project", $"{problem}.");
        }
    }
}
