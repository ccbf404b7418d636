namespace FedActors.Seed.Tabular.Stored;

/// <summary>Keeps a run's <see cref="SiteChecks"/> in the store.</summary>
internal static class StoredChecks
{
    private const string Kind = "site-checks";

    public static SiteChecks Load(FederationStore store, string run) =>
        store.HasDocuments && store.Documents.Find(Kind, run) is { } json
            ? JsonSerializer.Deserialize(json, SiteChecksJson.Default.SiteChecks)! : new([], []);

    public static void Save(FederationStore store, string run, SiteChecks checks)
    {
        string? stored = store.Documents.Find(Kind, run);
        string json = JsonSerializer.Serialize(checks, SiteChecksJson.Default.SiteChecks);
        if (json != stored)
        {
            store.Documents.TryReplace(Kind, run, stored, json);
        }
    }

    public static void Delete(FederationStore store, string run) => store.Documents.Delete(Kind, run);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(SiteChecks))]
internal sealed partial class SiteChecksJson : JsonSerializerContext;
