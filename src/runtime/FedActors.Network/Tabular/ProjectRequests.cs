using FedActors.Core.Projects;

namespace FedActors.Network.Tabular;

/// <summary>The requests for the routes of projects, which only a seed node with the module serves.</summary>
internal static class ProjectRequests
{
    /// <summary>Returns the projects that the caller may see.</summary>
    public static Task<IReadOnlyList<Project>> ProjectsAsync(this SeedClient client, CancellationToken cancellation = default) =>
        client.AskAsync(AdminPaths.Projects, ProjectJson.Default.IReadOnlyListProject, cancellation);

    /// <summary>Creates a project, or replaces the project with the same name.</summary>
    public static Task<Project> SaveProjectAsync(
        this SeedClient client, Project project, CancellationToken cancellation = default) => client.PostAsync(
        AdminPaths.Projects, Encoding.UTF8.GetBytes(project.ToJson()), ProjectJson.Default.Project, cancellation);
}
