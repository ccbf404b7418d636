using System.Net.Sockets;
using System.Security.Authentication;
using Npgsql;

namespace FedActors.Storage.Postgres;

/// <summary>Translates driver and server errors into messages that name the store, the operation and the fix.</summary>
internal static class PostgresErrors
{
    // The driver has no constants for these error conditions.
    private const string IdleSessionTimeout = "57P05", NoTls = "No SSL enabled connection", NoPassword = "No password has been provided";

    private const string Stalled =
        "Replication has stalled: no synchronous replica confirms the database's commits, so a failover could lose them.";

    /// <summary>
    /// The advice shown if the connection's session settings do not reach the database, as happens behind a connection pooler.
    /// </summary>
    public const string PastThePooler = "A connection pooler such as PgBouncer is in front of the database, and it does not "
        + "forward the connection settings and timeouts that leader election needs. Connect directly to the database server; a "
        + "seed node opens only a few connections.";

    /// <summary>
    /// Returns the exception for the caller: either a transient failure or one that needs an operator's action.
    /// </summary>
    public static Exception Of(NpgsqlException error, string store, string doing) => error switch
    {
        PostgresException refused => OfServer(refused, store, doing),
        { InnerException: TimeoutException } => new StoreException(
            store, doing, "The database did not answer in time. Check its load and the network; the operation will be "
                + "retried.", error),
        { InnerException: SocketException socket } => new StoreException(
            store, doing, $"The database is unreachable ({Plain(socket.Message)}). Check that it is running and that the "
                + "address is correct; the operation will be retried.", error),
        { InnerException: AuthenticationException } => new StoreException(
            store, doing, $"The database's certificate was rejected ({Plain(error.InnerException.Message)}). Set PGSSLROOTCERT "
                + "to the root certificate file, and use a host name that the server's certificate lists. To encrypt without "
                + "verifying the server, add sslmode=require to the address instead. The operation will be retried.", error),
        { InnerException: null } when error.Message.Contains(NoTls, StringComparison.Ordinal) => new StoreException(
            store, doing, "The database does not accept encrypted connections. Set ssl = on in its postgresql.conf or, on a "
                + "trusted network, add sslmode=disable to the address. The operation will be retried.", error),
        { InnerException: null } when error.Message.Contains(NoPassword, StringComparison.Ordinal) => new MalformedInputException(
            store, "The database requires a password, but none was given. Set PGPASSWORD for this process."),
        _ => Lost(error, store, doing),
    };

    /// <summary>Returns the exception for a connection that broke before or during use.</summary>
    public static StoreException Lost(Exception error, string store, string doing) =>
        new(store, doing, $"The connection was lost ({Plain(error.Message)}). The operation will be retried.", error);

    /// <summary>Returns the exception for an operation whose commit, or whose input, the replica may lack.</summary>
    public static StoreException DescribeUnconfirmed(string store, string doing) =>
        new(store, doing, Stalled) { IsUnconfirmed = true };

    /// <summary>Returns the exception for an address of which no server has accepted a connection.</summary>
    /// <param name="errors">Each server's error, in the order of the address.</param>
    public static Exception DescribeRefusals(IReadOnlyList<Exception> errors, string store, string doing)
    {
        Exception[] each = [.. errors.Select(
            error => error is NpgsqlException refused ? Of(refused, store, doing) : Lost(error, store, doing))];
        if (each.All(error => error.Message == each[0].Message) || each.All(error => error is MalformedInputException))
        {
            return each[0];
        }

        IEnumerable<string> reasons = errors.Select((error, index) => $"host {index + 1}: {Summarise(error)}");
        return new StoreException(store, doing, $"No host of the address is an available primary ({string.Join("; ", reasons)}). "
            + "Start the primary or promote its replica; the operation will be retried.", new AggregateException(errors));
    }

    /// <summary>Whether an operation that has begun may have taken effect despite the failure.</summary>
    public static bool IsUnknown(StoreException failure) =>
        failure.InnerException is not PostgresException refused || IsCut(refused);

    /// <summary>Whether a statement has given up waiting, for a lock or for its result.</summary>
    public static bool HasWaited(NpgsqlException error) => error.InnerException is TimeoutException
        || error.SqlState is PostgresErrorCodes.LockNotAvailable or PostgresErrorCodes.QueryCanceled;

    public static bool IsReadOnly(Exception error) =>
        error is PostgresException { SqlState: PostgresErrorCodes.ReadOnlySqlTransaction };

    /// <summary>
    /// Whether the error means that the server or the network closed the connection. Returns false for a timeout.
    /// </summary>
    public static bool IsCut(NpgsqlException error) => error is PostgresException refused
        ? refused.SqlState.StartsWith("08", StringComparison.Ordinal)
            || refused.SqlState is PostgresErrorCodes.AdminShutdown or PostgresErrorCodes.CrashShutdown or IdleSessionTimeout
        : error.InnerException is not TimeoutException;

    private static Exception OfServer(PostgresException error, string store, string doing)
    {
        string said = $"{Plain(error.MessageText)} ({error.SqlState}).";
        MalformedInputException NeedsHand(string fix) => new(store, $"{doing} failed: {said} {fix}");
        StoreException MayPass(string what) => new(store, doing, $"{said} {what}", error);
        return error.SqlState switch
        {
            PostgresErrorCodes.ProtocolViolation when error.MessageText.Contains("startup parameter", StringComparison.Ordinal) => NeedsHand(PastThePooler),
            PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification => NeedsHand(
                "Check the user name and the password, which is read from PGPASSWORD, PGPASSFILE or the store address."),
            PostgresErrorCodes.InvalidCatalogName => NeedsHand("Create the database, or correct its name in the address."),
            PostgresErrorCodes.InsufficientPrivilege when error.InvariantSeverity == "FATAL" => NeedsHand(
                "Grant the role CONNECT on the database."),
            PostgresErrorCodes.InsufficientPrivilege => NeedsHand(
                "The role needs USAGE on the schema, and SELECT, INSERT, UPDATE and DELETE on its tables. Grant what it lacks."),
            PostgresErrorCodes.UndefinedTable or PostgresErrorCodes.UndefinedColumn or PostgresErrorCodes.InvalidSchemaName => NeedsHand(
                "A table is missing or has been altered: restore the schema from a backup, or specify another schema."),
            PostgresErrorCodes.ReadOnlySqlTransaction => MayPass("The server is a read-only standby; the address must point to "
                + "the primary, or list it too."),
            PostgresErrorCodes.DiskFull => MayPass("The database's disk is full; nothing was changed. Free space, and the "
                + "operation will resume automatically."),
            PostgresErrorCodes.TooManyConnections => MayPass("Raise max_connections or close other connections; the operation "
                + "will be retried."),
            PostgresErrorCodes.QueryCanceled => MayPass("The statement timed out. Check the database's load and the network; "
                + "the operation will be retried."),
            PostgresErrorCodes.LockNotAvailable => MayPass("Another transaction holds a required lock; the operation will be "
                + "retried."),
            var state when state[..2] is "08" or "40" or "53" or "55" or "57" or "58" or "25" => MayPass(
                "The operation will be retried."),
            _ => NeedsHand("The tables do not match this version's schema; restore a backup."),
        };
    }

    private static string Summarise(Exception error) =>
        Plain(error is PostgresException refused ? refused.MessageText : error.GetBaseException().Message);

    private static string Plain(string text) => string.Create(CultureInfo.InvariantCulture, $"{text.TrimEnd('.', ' ', '\n')}");
}
