namespace FedActors.Seed.Tabular.Stored;

/// <summary>
/// Remembers the shape on which the sites last agreed, so that a run's owner can make the next initial model without data.
/// </summary>
internal static class AgreedShapes
{
    private const string Kind = "shape";

    public static void Save(FederationStore store, FederationOptions run, InputShape shape)
    {
        string name = NameOf(RunDescription.Of(run).DataDigest(), run.Run.StartedBy, run.Project);
        string json = JsonSerializer.Serialize(shape, AgreementJson.Default.InputShape);
        if (store.Documents.Find(Kind, name) is var before && before != json)
        {
            store.Documents.TryReplace(Kind, name, before, json);
        }
    }

    /// <summary>Makes the next run ask the sites again, because one of them has further classes or categories.</summary>
    public static void Forget(FederationStore store, FederationOptions run)
    {
        string name = NameOf(RunDescription.Of(run).DataDigest(), run.Run.StartedBy, run.Project);
        store.Documents.TryReplace(Kind, name, store.Documents.Find(Kind, name), "{}");
    }

    public static JsonDocument? Find(FederationStore store, Sha256Digest request, string? owner, string? project) =>
        store.Documents.Find(Kind, NameOf(request, owner, project)) is { } json ? JsonDocument.Parse(json) : null;

    private static string NameOf(Sha256Digest request, string? owner, string? project) => $"{request} {owner} {project}";
}
