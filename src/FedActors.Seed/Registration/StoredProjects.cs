using FedActors.Core.Projects;

namespace FedActors.Seed.Registration;

/// <summary>The current version of each project. It decides who sees which runs; sites rely on their own approvals.</summary>
internal static class StoredProjects
{
    private const string Kind = "project";

    public static Project? Find(FederationStore store, string name) =>
        store.Documents.Find(Kind, name) is { } json ? Project.FromJson(json) : null;

    public static IReadOnlyList<Project> All(FederationStore store) =>
        [.. store.Documents.All(Kind).Select(each => Project.FromJson(each.Body))];

    /// <summary>
    /// Rejects at once what every site would decline, and a run that claims a project to which it does not belong.
    /// </summary>
    /// <exception cref="MalformedInputException">
    /// The run is not a signed run within the current version of its project.
    /// </exception>
    public static void Require(FederationStore store, FederationOptions run, DateTimeOffset now)
    {
        if (run is { Project: null, SignedRequest: null })
        {
            return;
        }

        RunDescription asked = RunDescription.Of(run);
        string? problem = run.SignedRequest is not { } text
            ? "a run of a project needs its owner's signature. Start it with `fedactors start`, or remove this setting"
            : SignedRequest.Verify(text) is not { } request || !request.Permits(asked) || request.Terms.Name != run.Project
            ? "the run is not what a researcher of its project has signed. Use the same release of FedActors as the seed nodes"
            : Find(store, run.Project)?.Covers(request.Terms) != true
                ? "the request is not for a current project. Start the run again"
            : request.Terms.Excess(asked, run.Methods, now);
        if (problem is not null)
        {
            throw new MalformedInputException("project", $"{problem}.");
        }
    }

    /// <summary>Returns false if another administrator has changed the project at the same moment.</summary>
    public static bool TrySave(FederationStore store, Project project) =>
        store.Documents.TryReplace(Kind, project.Name, store.Documents.Find(Kind, project.Name), project.ToJson());
}
