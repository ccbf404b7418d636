using FedActors.Core.Projects;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace FedActors.Seed.Tabular.Routes;

/// <summary>Lists the projects that a caller may see, and lets administrators create or replace one.</summary>
internal sealed class ProjectEndpoint(SeedView view) : ISeedEndpoint
{
    private readonly StoreQuestions _store = new(view);

    public void Map(IEndpointRouteBuilder app)
    {
        app.MapGet(AdminPaths.Projects, ProblemAnswers.Handler(Get)).RequireAuthorization(Access.To(Operation.SeeProject))
            .WithMetadata(new RouteShape(ProjectJson.Default.IReadOnlyListProject));
        app.MapPost(AdminPaths.Projects, ProblemAnswers.Handler(Post)).RequireAuthorization(Access.To(Operation.Administer))
            .WithMetadata(new RouteShape(ProjectJson.Default.Project, ProjectJson.Default.Project));
    }

    private Task<Problem?> Get(HttpContext context)
    {
        PeerIdentity who = Peer.Of(context).Identity;
        bool Sees(Project project) => who.May(Operation.SeeProject, new Subject(HasProject: true, project));
        return _store.Answer(
            context, () => (StoredProjects.All(view.Catalog.Store).Where(Sees).ToArray(), null),
            ProjectJson.Default.IReadOnlyListProject);
    }

    private async Task<Problem?> Post(HttpContext context)
    {
        if (await AdminEndpoint.Read(context, ProjectJson.Default.Project) is not { Name.Length: > 0 } project
            || project.People.Contains(null))
        {
            return new Problem(
                400, Reasons.Malformed,
                "The request body must be a project with a name, purpose, people and end date, and no unknown field.",
                Retryable: false);
        }

        string by = Peer.Of(context).Identity.Name;
        return await _store.Answer(context, () => (project, Save(project, by)), ProjectJson.Default.Project);
    }

    private Problem? Save(Project project, string by)
    {
        if (view.Above is not null)
        {
            return Problems.BadSettings("This federation is a region. It follows its parent's runs, and has no projects.");
        }

        if (!StoredProjects.TrySave(view.Catalog.Store, project))
        {
            return Problems.BadSettings($"Another operator has just changed project {project.Name}; check it first.");
        }

        view.Auditing.Write(SeedAudit.Entry(SiteLogEvent.Request, "project", null, by, "save the project") with
        {
            Project = project.Name, Digest = $"{project.Digest()}", Values = JsonElement.Parse(project.ToJson()),
        });
        view.ProjectsChanged?.Invoke();
        return null;
    }
}
