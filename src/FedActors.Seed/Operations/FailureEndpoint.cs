using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace FedActors.Seed.Operations;

/// <summary>Keeps the errors that stewards release, as one document per run. Sites cannot read each other's.</summary>
internal sealed class FailureEndpoint(SeedView view)
{
    private const string Kind = "released-failures", Route = $"{AdminPaths.Runs}/{{run}}/failures";
    private const int SitesMax = 20, BodyBytesMax = 128 << 10;

    private readonly StoreQuestions _store = new(view);

    private static JsonTypeInfo<ReleasedFailure> One => AdminJson.Default.ReleasedFailure;

    private static JsonTypeInfo<IReadOnlyList<ReleasedFailure>> All => AdminJson.Default.IReadOnlyListReleasedFailure;

    public void Map(IEndpointRouteBuilder app)
    {
        app.MapGet(Route, ProblemAnswers.Handler(Get)).RequireAuthorization(Access.To(Operation.Read))
            .WithMetadata(new RouteShape(All));
        app.MapPut(Route, ProblemAnswers.Handler(Put)).RequireAuthorization(Access.Nodes).WithMetadata(new RouteShape(One, One));
    }

    private static IReadOnlyList<ReleasedFailure> Parse(string? document) =>
        document is null ? [] : JsonSerializer.Deserialize(document, All)!;

    private Task<Problem?> Get(HttpContext context) =>
        Answer(context, run => (Parse(view.Catalog.Store.Documents.Find(Kind, run)), null), All);

    private async Task<Problem?> Put(HttpContext context)
    {
        context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = BodyBytesMax;
        if (await AdminEndpoint.Read(context, One) is not { Lines: [_, ..] lines })
        {
            return new Problem(400, Reasons.Malformed, "The body must be an object with a list of lines.", Retryable: false);
        }

        var failure = new ReleasedFailure(FailureText.MakePrintable(lines), Peer.Of(context).Identity.Name);
        return await Answer(context, run => (failure, Save(run, failure)), One);
    }

    private Problem? Save(string run, ReleasedFailure failure)
    {
        if (view.Catalog.RecordOf(run)?.Project is { } project
            && StoredProjects.Find(view.Catalog.Store, project)?.HasSite(failure.Site!) != true)
        {
            return AdminEndpoint.NoSuchRun(run);
        }

        string? before = view.Catalog.Store.Documents.Find(Kind, run);
        IReadOnlyList<ReleasedFailure> after =
            [.. Parse(before).Where(other => other.Site != failure.Site).Append(failure).TakeLast(SitesMax)];
        return view.Catalog.Store.Documents.TryReplace(Kind, run, before, JsonSerializer.Serialize(after, All)) ? null
            : StoreQuestions.Unavailable("Another site has just released an error of this run. Try again.");
    }

    private async Task<Problem?> Answer<T>(HttpContext context, Func<string, (T?, Problem?)> ask, JsonTypeInfo<T> type)
        where T : class
    {
        string run = AdminEndpoint.RunOf(context);
        (T? answer, Problem? problem) = await _store.Ask<T>(
            () => (view.Catalog.Find(run) is null ? AdminEndpoint.NoSuchRun(run) : view.Catalog.Deleted(run)) is { } absent
                ? (null, absent) : ask(run),
            context.RequestAborted);
        return problem ?? await AdminEndpoint.Tell(context, answer!, type);
    }
}
