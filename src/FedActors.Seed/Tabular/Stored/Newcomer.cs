namespace FedActors.Seed.Tabular.Stored;

/// <summary>A site that has asked to join a study after it began. It is stored for later leaders and for the result.</summary>
/// <param name="Addition">Null if the site was refused.</param>
/// <param name="Refusal">Null if the site was admitted.</param>
internal sealed record Newcomer(string Site, int Client, StudyAddition? Addition, Finding.NewcomerRefused? Refusal = null)
{
    private const string Kind = "newcomers";

    public static Newcomer[] Load(FederationStore store, string run) =>
        store.HasDocuments ? Read(store.Documents.Find(Kind, run)) : [];

    public static IEnumerable<Finding.NewcomerRefused> ListRefusals(FederationStore store, string run) =>
        Load(store, run).Select(each => each.Refusal).OfType<Finding.NewcomerRefused>();

    public static void Delete(FederationStore store, string run) => store.Documents.Delete(Kind, run);

    /// <summary>Stores this answer unless the site has been admitted before, and returns all answers.</summary>
    public Newcomer[] Save(FederationStore store, string run)
    {
        while (true)
        {
            string? stored = store.Documents.Find(Kind, run);
            Newcomer[] all =
                [.. Read(stored).Where(each => each.Site != Site || each.Refusal is null).UnionBy([this], each => each.Site)];
            if (store.Documents.TryReplace(Kind, run, stored, JsonSerializer.Serialize(all, CohortJson.Default.NewcomerArray)))
            {
                return all;
            }
        }
    }

    private static Newcomer[] Read(string? json) =>
        json is null ? [] : JsonSerializer.Deserialize(json, CohortJson.Default.NewcomerArray)!;
}
