using System.Text.Json.Nodes;

namespace FedActors.Seed.Tabular.Stored;

/// <summary>Keeps the warning that a training run tests on random rows of a time series, for the run's summary.</summary>
internal static class SeriesWarnings
{
    private const string Kind = "time-series";

    public static string? Load(FederationStore store, string run) =>
        store.HasDocuments && store.Documents.Find(Kind, run) is { } json ? (string?)JsonNode.Parse(json)!["warning"] : null;

    /// <param name="warning">The warning, or null to withdraw an earlier one.</param>
    public static void Save(FederationStore store, string run, string? warning)
    {
        if (warning != Load(store, run))
        {
            string json = new JsonObject { ["warning"] = warning }.ToJsonString();
            store.Documents.TryReplace(Kind, run, store.Documents.Find(Kind, run), json);
        }
    }
}
