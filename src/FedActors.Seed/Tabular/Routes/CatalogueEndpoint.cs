using System.Text.Json.Serialization.Metadata;
using FedActors.Sites.Publishing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace FedActors.Seed.Tabular.Routes;

/// <summary>Keeps what stewards publish, as one document per site. The certificate decides whose document is changed.</summary>
internal sealed class CatalogueEndpoint(SeedView view, TimeProvider time) : ISeedEndpoint
{
    private const string Kind = "catalogue";

    private readonly StoreQuestions _store = new(view);

    public void Map(IEndpointRouteBuilder app)
    {
        app.MapGet(AdminPaths.Catalogue, ProblemAnswers.Handler(Get)).RequireAuthorization(Access.To(Operation.Read))
            .WithMetadata(new RouteShape(CatalogueJson.Default.DataCatalogue));
        app.MapPut(AdminPaths.Catalogue, ProblemAnswers.Handler(Put)).RequireAuthorization(Access.Nodes)
            .WithMetadata(new RouteShape(CatalogueJson.Default.PublishedDataSet, CatalogueJson.Default.PublishedDataSet));
    }

    private static IReadOnlyList<PublishedDataSet> Parse(string? document) =>
        document is null ? [] : JsonSerializer.Deserialize(document, CatalogueJson.Default.IReadOnlyListPublishedDataSet)!;

    private Task<Problem?> Get(HttpContext context) => Answer(context, () => (Read(), null), CatalogueJson.Default.DataCatalogue);

    private async Task<Problem?> Put(HttpContext context)
    {
        context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = PublishedDataSet.BytesMax;
        JsonTypeInfo<PublishedDataSet> type = CatalogueJson.Default.PublishedDataSet;
        PublishedDataSet? entry;
        try
        {
            entry = await JsonSerializer.DeserializeAsync(context.Request.Body, type, context.RequestAborted);
        }
        catch (JsonException)
        {
            entry = null;
        }

        string site = Peer.Of(context).Identity.Name;
        return entry?.IsValid() == true ? await Answer(context, () => (entry, Save(site, entry)), type)
            : new Problem(400, Reasons.Malformed, "The body must be a data set with a name and named columns.", Retryable: false);
    }

    private DataCatalogue Read()
    {
        Dictionary<string, string> stored = view.Catalog.Store.Documents.All(Kind).ToDictionary();
        SiteRoster roster = view.Sites.Roster();
        return DataCatalogue.Of([.. roster.Known.Union(stored.Keys).Except(roster.Revoked).Order(StringComparer.Ordinal)
            .Select(site => new CatalogueSite(
                site, Parse(stored.GetValueOrDefault(site)), view.State.IsLeading ? roster.Connected.Contains(site) : null))]);
    }

    private Problem? Save(string site, PublishedDataSet entry)
    {
        string? before = view.Catalog.Store.Documents.Find(Kind, site);
        List<PublishedDataSet> entries = [.. Parse(before)];
        if (entries.RemoveAll(each => each.Name.Equals(entry.Name, StringComparison.OrdinalIgnoreCase)) == 0
            && entry.Columns is [])
        {
            return new Problem(404, Reasons.NotFound, $"{site} has not published this data set. Published: "
                + $"{string.Join(", ", entries.Select(each => each.Name).DefaultIfEmpty("none"))}.", Retryable: false);
        }

        entries.AddRange(entry.Columns is [] ? [] : [entry with { Published = time.GetUtcNow() }]);
        string after = JsonSerializer.Serialize(entries, CatalogueJson.Default.IReadOnlyListPublishedDataSet);
        return after.Length > PublishedDataSet.BytesMax
            ? new Problem(413, Reasons.TooLarge, $"Nothing was changed: {PublishedDataSet.TooLarge}", Retryable: false)
            : view.Catalog.Store.Documents.TryReplace(Kind, site, before, after) ? null
            : StoreQuestions.Unavailable("Another command has just changed this site's catalogue. Try again.");
    }

    private async Task<Problem?> Answer<T>(HttpContext context, Func<(T?, Problem?)> ask, JsonTypeInfo<T> type)
        where T : class
    {
        (T? answer, Problem? problem) = await _store.Ask(ask, context.RequestAborted);
        return problem ?? await AdminEndpoint.Tell(context, answer!, type);
    }
}
