using Npgsql;

namespace FedActors.Storage.Postgres;

/// <summary>
/// The connections to one server: a bounded pool, and a dedicated connection with short timeouts for the lease. A model
/// transfer or a dead network therefore never delays a lease renewal indefinitely.
/// </summary>
internal sealed class PostgresHost : IDisposable
{
    private const int PoolMax = 16, PreparedMax = 32, CancelMilliseconds = 500;
    private const int ConnectSeconds = 10, LeaseConnectSeconds = 2, CommandSeconds = 30, LeaseCommandSeconds = 1;

    private readonly NpgsqlDataSource _pool, _lease;

    /// <param name="isReadOnly">Whether this process only reads the store.</param>
    /// <param name="kept">The number of connections to keep open when idle.</param>
    public PostgresHost(StoreAddress.Postgres address, StoreAddress.Server server, bool isReadOnly, int kept)
    {
        bool needsPrimary = address.NeedsPrimary || !isReadOnly;
        NpgsqlConnectionStringBuilder pool =
            Describe(address, server, lockMilliseconds: 5_000, idleMilliseconds: 5_000, CommandSeconds);
        (pool.MinPoolSize, pool.MaxPoolSize, pool.MaxAutoPrepare, pool.AutoPrepareMinUsages) = (kept, PoolMax, PreparedMax, 2);
        _pool = CreateSource(pool, needsPrimary);

        NpgsqlConnectionStringBuilder lease =
            Describe(address, server, lockMilliseconds: 800, idleMilliseconds: 800, LeaseCommandSeconds);
        (lease.MinPoolSize, lease.MaxPoolSize, lease.Timeout) = (1, 1, LeaseConnectSeconds);

        // A connection that breaks while idle is replaced at the next lease claim.
        lease.KeepAlive = 1;
        _lease = CreateSource(lease, needsPrimary);
    }

    public ReadTrust Trust { get; } = new(TimeProvider.System);

    public NpgsqlDataSource GetSource(bool isForLease) => isForLease ? _lease : _pool;

    public void CloseConnections()
    {
        _pool.Clear();
        _lease.Clear();
    }

    public void Dispose()
    {
        _pool.Dispose();
        _lease.Dispose();
    }

    private static NpgsqlDataSource CreateSource(NpgsqlConnectionStringBuilder settings, bool needsPrimary)
    {
        var builder = new NpgsqlDataSourceBuilder(settings.ToString());
        if (needsPrimary)
        {
            builder.UsePhysicalConnectionInitializer(RequireWrites, _ => throw new NotSupportedException());
        }

        return builder.Build();
    }

    /// <summary>A replica would answer reads from an earlier state, and make the store look available.</summary>
    private static void RequireWrites(NpgsqlConnection connection)
    {
        using var ask = new NpgsqlCommand("show transaction_read_only", connection);
        if (ask.ExecuteScalar() is "on")
        {
            throw new PostgresException("No writes are accepted", "ERROR", "ERROR", PostgresErrorCodes.ReadOnlySqlTransaction);
        }
    }

    private static NpgsqlConnectionStringBuilder Describe(
        StoreAddress.Postgres address, StoreAddress.Server server, int lockMilliseconds, int idleMilliseconds,
        int commandSeconds) => new()
        {
            Host = server.Host,
            Port = server.Port,
            Database = address.Database,
            Username = address.User,
            Password = address.Password,
            SslMode = Enum.Parse<SslMode>(server.TlsMode.Replace("-", "", StringComparison.Ordinal), ignoreCase: true),
            SearchPath = address.Schema,
            ApplicationName = "fedactors",
            Timeout = ConnectSeconds,
            CommandTimeout = commandSeconds,
            CancellationTimeout = CancelMilliseconds,
            TcpKeepAlive = true,
            IncludeErrorDetail = false,

            // No statement leaves session state behind, so connections need no reset.
            NoResetOnClose = true,

            // TLS protects the connection. Negotiating Kerberos first can hang indefinitely if no server responds.
            GssEncryptionMode = GssEncryptionMode.Disable,

            // Server-side timeouts prevent a paused or disconnected client from holding a lock that a failover needs. Whatever
            // the database's defaults are, the statements require the read committed isolation level, and a warning is the only
            // sign of a commit that the replica has not confirmed.
            Options = $"-c statement_timeout={commandSeconds * 1000} -c lock_timeout={lockMilliseconds} "
                + $"-c idle_in_transaction_session_timeout={idleMilliseconds} "
                + $"-c tcp_user_timeout={Math.Max(2, commandSeconds) * 1000} -c synchronous_commit=on "
                + @"-c client_min_messages=warning -c default_transaction_isolation=read\ committed",
        };
}
