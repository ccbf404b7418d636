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

    /// <summary>Returns false if another administrator has changed the project at the same moment.</summary>
    public static bool TrySave(FederationStore store, Project project) =>
        store.Documents.TryReplace(Kind, project.Name, store.Documents.Find(Kind, project.Name), project.ToJson());
}
