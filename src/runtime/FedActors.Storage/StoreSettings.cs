namespace FedActors.Storage;

/// <summary>Checks that a store's metadata is compatible with this program.</summary>
internal static class StoreSettings
{
    /// <summary>Rejects a schema version that is unknown or newer than this program supports.</summary>
    public static void RequireVersion(string store, string? found, int known)
    {
        if (!int.TryParse(found, NumberStyles.None, CultureInfo.InvariantCulture, out int version))
        {
            throw new MalformedInputException(
                store, "the store has no valid schema version: it is damaged or is not a FedActors store. Restore a backup or "
                    + "specify another store.");
        }

        if (version > known)
        {
            throw new MalformedInputException(
                store, $"the store's tables have version {version}; this program supports versions up to {known}. Use a newer "
                    + "release; nothing was changed.");
        }
    }

    /// <summary>Rejects a store that belongs to another federation.</summary>
    public static void RequireFederation(string store, string? found, string? wanted)
    {
        if (found is not null && wanted is not null && found != wanted)
        {
            throw new MalformedInputException(
                store, $"the store belongs to the federation \"{found}\", not to \"{wanted}\". Each federation needs its own "
                    + "store (in PostgreSQL, its own schema).");
        }
    }
}
