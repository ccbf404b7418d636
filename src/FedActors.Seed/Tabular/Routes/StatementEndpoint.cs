using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace FedActors.Seed.Tabular.Routes;

/// <summary>Takes a site's decisions on changes of sites. The certificate decides whose statement is replaced.</summary>
internal sealed class StatementEndpoint(SeedView view) : ISeedEndpoint
{
    private const int BytesMax = 64 << 10;

    private readonly StoreQuestions _store = new(view);

    public void Map(IEndpointRouteBuilder app) =>
        app.MapPut(AdminPaths.Statement, ProblemAnswers.Handler(Put)).RequireAuthorization(Access.Nodes)
            .WithMetadata(new RouteShape(AgreementJson.Default.StatementReceipt, AgreementJson.Default.StatementUpload));

    private static async Task<StatementUpload?> ReadAsync(HttpContext context)
    {
        context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = BytesMax;
        try
        {
            return await JsonSerializer.DeserializeAsync(
                context.Request.Body, AgreementJson.Default.StatementUpload, context.RequestAborted);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private async Task<Problem?> Put(HttpContext context)
    {
        Peer peer = Peer.Of(context);
        StatementUpload? upload = await ReadAsync(context);
        SignedStatement? signed = upload?.Signed is { } text ? SignedStatement.Open(text) : null;
        if (upload is null || (upload.Signed is not null && signed?.Key != KeyDigest.Of(peer.Certificate)))
        {
            return new Problem(
                400, Reasons.Malformed, "The body must be a statement that this kit's key has signed.", Retryable: false);
        }

        (StatementReceipt? receipt, Problem? problem) =
            await _store.Ask(() => Save(peer.Identity.Name, signed), context.RequestAborted);
        return problem ?? await AdminEndpoint.Tell(context, receipt!, AgreementJson.Default.StatementReceipt);
    }

    private (StatementReceipt?, Problem?) Save(string site, SignedStatement? signed)
    {
        if (!view.State.IsLoaded)
        {
            view.Sites.Load(view.Catalog.Store);
        }

        var statements = new StoredStatements(view.Catalog.Store, view.Sites);
        return signed is null || statements.TrySave(site, signed)
            ? (new StatementReceipt(statements.ListRemoved()), null)
            : (null, StoreQuestions.Unavailable("Another request has just changed this site's statement. Try again."));
    }
}
