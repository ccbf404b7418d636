using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace FedActors.Seed.Tabular.Routes;

/// <summary>Serves the results of studies, the columns on which sites have agreed, and the lines of runs.</summary>
internal sealed class ResultEndpoint(SeedView view) : ISeedEndpoint
{
    private const string Run = $"{AdminPaths.Runs}/{{run}}/";

    private readonly StoreQuestions _store = new(view);

    private static JsonTypeInfo<JsonDocument> Document => AdminJson.Default.JsonDocument;

    public void Map(IEndpointRouteBuilder app)
    {
        void Get(string path, Operation operation, Func<HttpContext, Task<Problem?>> answer, RouteShape shape) =>
            app.MapGet(path, ProblemAnswers.Handler(answer)).RequireAuthorization(Access.To(operation)).WithMetadata(shape);

        Get($"{AdminPaths.Shapes}/{{digest}}", Operation.Start, GetShape, new(Document, null, "project"));
        Get($"{Run}schema", Operation.FetchModel, GetSchema, new(Document));
        Get($"{Run}statistics", Operation.Read, GetStatistics, new(Document));
        Get(AdminPaths.Results, Operation.FetchResult, GetResult, new(Document, null, "run", "wait", "partial"));
        Get($"{Run}line", Operation.Control, GetLine, new(AdminJson.Default.RunLine));
    }

    private SeedView For(HttpContext context) => view.For(Peer.Of(context).Identity);

    private Task<Problem?> GetShape(HttpContext context)
    {
        JsonDocument? Find() => Sha256Digest.ReadName($"{context.GetRouteValue("digest")}") is { } request
            ? FindShape(For(context).Caller, request, context.Request.Query["project"]) ?? JsonDocument.Parse("{}") : null;
        return _store.Answer(context, () => (Find(), null), Document);
    }

    /// <summary>Returns the shape that the caller's last run with this request found, or null if there was none.</summary>
    private JsonDocument? FindShape(Caller caller, Sha256Digest request, string? project)
    {
        FederationStore store = view.Catalog.Store;
        if (!caller.MayStartIn(project))
        {
            return null;
        }

        // The seed node's own run has neither owner nor project, and was open to all sites.
        bool seesOwnRun = caller.SeesAll && (project is null || StoredProjects.Find(store, project) is { Sites: null });
        return AgreedShapes.Find(store, request, caller.Identity.Name, project)
            ?? (seesOwnRun ? AgreedShapes.Find(store, request, owner: null, project: null) : null);
    }

    private Task<Problem?> GetSchema(HttpContext context) =>
        _store.Answer(context, () => (new ColumnResults(view.Catalog).FindSchema(AdminEndpoint.RunOf(context)), null), Document);

    private Task<Problem?> GetStatistics(HttpContext context)
    {
        string run = AdminEndpoint.RunOf(context);
        JsonDocument? Find() => For(context).AuditFetch(new ColumnResults(view.Catalog).FindStatistics(run), run, "statistics");
        return _store.Answer(context, () => (Find(), null), Document);
    }

    private async Task<Problem?> GetResult(HttpContext context)
    {
        IQueryCollection query = context.Request.Query;
        string? run = query[WirePaths.RunQuery];
        bool allowsPartial = query["partial"] == "true";
        (JsonDocument?, Problem?) Find() =>
            new StudyResults(For(context)).Fetch(run, out Problem? problem, allowsPartial) is { } result
                ? (result, null) : (null, problem ?? AdminEndpoint.NoSuchRun(run));

        Task changed = view.RunsChanged;
        Problem? first = await _store.Answer(context, Find, Document);
        if (first?.Reason != Reasons.NoResult || query["wait"] != "true")
        {
            return first;
        }

        await changed.WaitAsync(AdminEndpoint.ResultWaitMax, context.RequestAborted)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await _store.Answer(context, Find, Document);
    }

    private Task<Problem?> GetLine(HttpContext context)
    {
        (RunLine?, Problem?) Find() => Problems.NotLeading(view.State) is { } refusal ? (null, refusal)
            : (new SuccessorLines(view).Describe(AdminEndpoint.RunOf(context), view.Sites.Roster(), out var problem), problem);
        return _store.Answer(context, Find, AdminJson.Default.RunLine);
    }
}
