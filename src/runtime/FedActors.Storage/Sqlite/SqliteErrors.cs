using Microsoft.Data.Sqlite;
using static SQLitePCL.raw;

namespace FedActors.Storage.Sqlite;

/// <summary>Translates SQLite errors into messages that name the store, the operation and the fix.</summary>
internal static class SqliteErrors
{
    /// <summary>The message for a full disk.</summary>
    public const string NoRoom = "The disk is full, or this user's quota is exceeded; nothing was changed. Free space, and the "
        + "operation will resume automatically.";

    /// <summary>
    /// Returns the exception for the caller: either a transient failure or one that needs an operator's action.
    /// </summary>
    /// <param name="systemError">The underlying operating system error code; 0 if there is none.</param>
    /// <param name="busySeconds">How long the operation waited for another program's lock.</param>
    public static Exception Of(SqliteException error, int systemError, string store, string doing, int busySeconds, DiskHealth health)
    {
        switch (error.SqliteErrorCode)
        {
            case SQLITE_CORRUPT or SQLITE_NOTADB:
                return Damaged(store, $"{doing} failed: {error.Message}");
            case SQLITE_BUSY or SQLITE_LOCKED:
                return new StoreException(
                    store, doing, $"Another program has locked the database for {busySeconds} s. Stop that program; only the "
                        + "seed node may use the store's database.", error);
            case SQLITE_FULL:
                return Full(error, store, doing);
            case SQLITE_IOERR or SQLITE_CANTOPEN when DiskRoom.IsUsedUp(systemError) && !IsFlush(error):
                // SQLite does not classify an exceeded quota or exhausted inodes as a full disk, so detect those cases here.
                return Full(error, store, doing);
            case SQLITE_IOERR:
                // The operating system may have discarded the unwritten data, and will not report the error again.
                return new StoreException(store, doing, health.Fail($"{error.Message}, code {error.SqliteExtendedErrorCode}"), error);
            case SQLITE_READONLY or SQLITE_CANTOPEN or SQLITE_PERM or SQLITE_AUTH:
                return new MalformedInputException(
                    store, $"{doing} failed: {error.Message} The directory and its files must be writable by the user that runs "
                        + "the seed node.");
            case SQLITE_ERROR or SQLITE_MISMATCH or SQLITE_CONSTRAINT:
                return new MalformedInputException(store, $"{doing} failed: {error.Message} The tables do not match this "
                    + "version's schema; restore a backup.");
            default:
                return new StoreException(store, doing, error.Message, error);
        }
    }

    /// <summary>Returns the exception for a corrupt database.</summary>
    public static MalformedInputException Damaged(string store, string what) => new(
        store, $"the database is damaged. {what} Restore the directory from a backup; `fedactors verify` lists what can still be read.");

    private static StoreException Full(SqliteException error, string store, string doing) => new(store, doing, NoRoom, error);

    // A failed flush can lose data even if the cause is a full disk.
    private static bool IsFlush(SqliteException error) => error.SqliteExtendedErrorCode is SQLITE_IOERR_FSYNC or SQLITE_IOERR_DIR_FSYNC;
}
