namespace FedActors.Storage.Opening;

/// <summary>Chooses the store implementation based on the store's address.</summary>
internal static class StoreFactory
{
    /// <summary>Opens a store and creates any missing tables and directories.</summary>
    /// <exception cref="MalformedInputException">
    /// The store is locked by another process, belongs to another federation, is newer than this program, is damaged, or denies
    /// access.
    /// </exception>
    public static FederationStore Open(StoreAddress address, StoreOptions? options = null) => address switch
    {
        StoreAddress.Sqlite sqlite => new SqliteStore(sqlite, options ?? new StoreOptions()),
        StoreAddress.Postgres postgres => new PostgresStore(postgres, options ?? new StoreOptions()),
        _ => throw new ArgumentException($"The store address {address} is not supported.", nameof(address)),
    };
}
