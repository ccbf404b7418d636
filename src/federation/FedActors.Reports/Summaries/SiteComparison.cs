using System.Text.Json.Nodes;

namespace FedActors.Reports.Summaries;

/// <summary>
/// A site's private comparison of the federated model with a model trained only on that site's data. The result stays at the
/// site.
/// </summary>
internal sealed record SiteComparison(string Site, AnalysisResult Result)
{
    public static JsonArray ToJson(IEnumerable<SiteComparison> all) => [.. all.Select(each =>
    {
        JsonObject result = JsonSerializer.SerializeToNode(each.Result, ResultJson.Default.AnalysisResult)!.AsObject();
        result.Insert(0, "site", each.Site);
        return result;
    })];
}
