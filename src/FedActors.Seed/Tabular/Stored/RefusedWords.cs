namespace FedActors.Seed.Tabular.Stored;

/// <summary>Stores why a run's model lacks some sites' words, for the summary and for <c>resume --with</c>.</summary>
internal static class RefusedWords
{
    private const string Kind = "refused-words";

    public static GrowthVerdict[] Load(FederationStore store, string run) =>
        store.HasDocuments && store.Documents.Find(Kind, run) is { } json
            ? JsonSerializer.Deserialize(json, AgreementJson.Default.GrowthVerdictArray)! : [];

    public static void Delete(FederationStore store, string run) => store.Documents.Delete(Kind, run);

    public static void Save(FederationStore store, string run, GrowthVerdict[] refused) => store.Documents.TryReplace(
        Kind, run, store.Documents.Find(Kind, run), JsonSerializer.Serialize(refused, AgreementJson.Default.GrowthVerdictArray));
}
