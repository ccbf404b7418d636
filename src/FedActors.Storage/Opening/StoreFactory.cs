namespace FedActors.Storage.Opening;

/// <summary>Chooses the store's implementation by its address.</summary>
internal static class StoreFactory
{
    /// <summary>Opens a store and makes what is missing in it.</summary>
    /// <exception cref="MalformedInputException">It is another process's, another federation's, newer than this program, damaged, or not
    /// permitted.</exception>
    public static FederationStore Open(StoreAddress address, StoreOptions? options = null) => address switch
    {
        StoreAddress.Sqlite sqlite => new SqliteStore(sqlite, options ?? new StoreOptions()),
        StoreAddress.Postgres postgres => new PostgresStore(postgres, options ?? new StoreOptions()),
        _ => throw new ArgumentException($"There is no store for the address {address}.", nameof(address)),
    };
}
