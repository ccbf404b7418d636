namespace FedActors.Seed.Tabular.Stored;

/// <summary>Keeps a run's tables of columns: the one by which its sites read, and the one that it returns.</summary>
internal static class StoredTables
{
    private const string Settled = "settled-kinds", Agreed = "agreed-columns";

    /// <summary>Returns the table with the kinds that the agreement has settled; null if it had none to settle.</summary>
    public static ColumnTable? LoadSettled(FederationStore store, string run) => Load(store, Settled, run);

    public static ColumnTable? LoadAgreed(FederationStore store, string run) => Load(store, Agreed, run);

    public static void SaveSettled(FederationStore store, string run, ColumnTable table) => Save(store, Settled, run, table);

    public static void SaveAgreed(FederationStore store, string run, ColumnTable table) => Save(store, Agreed, run, table);

    public static void Delete(FederationStore store, string run)
    {
        store.Documents.Delete(Settled, run);
        store.Documents.Delete(Agreed, run);
    }

    private static ColumnTable? Load(FederationStore store, string kind, string run) =>
        store.HasDocuments && store.Documents.Find(kind, run) is { } json
            ? JsonSerializer.Deserialize(json, AgreementJson.Default.ColumnTable) : null;

    private static void Save(FederationStore store, string kind, string run, ColumnTable table) => store.Documents.TryReplace(
        kind, run, store.Documents.Find(kind, run), JsonSerializer.Serialize(table, AgreementJson.Default.ColumnTable));
}
