using System.Data;
using Npgsql;

namespace FedActors.Storage.Postgres;

/// <summary>
/// The connections to a shared store: a bounded pool, and a dedicated connection with short timeouts for the lease. A model
/// transfer or a dead network therefore never delays a lease renewal indefinitely.
/// </summary>
internal sealed class PostgresDatabase : ISqlDatabase, IDisposable
{
    private const int PoolMax = 16, ConnectSeconds = 10, LeaseConnectSeconds = 2, CommandSeconds = 30, LeaseCommandSeconds = 1, CancelMilliseconds = 500;
    private const int PreparedMax = 32, AttemptsMax = 2;

    private readonly NpgsqlDataSource _pool, _lease;
    private readonly Action<string>? _trouble;

    /// <param name="kept">The number of connections to keep open when idle.</param>
    /// <param name="trouble">Called with the reason when a commit's outcome is unknown.</param>
    public PostgresDatabase(StoreAddress.Postgres address, int kept, Action<string>? trouble)
    {
        (Name, _trouble) = (address.ToString(), trouble);
        _pool = NpgsqlDataSource.Create(Connection(address, lockMilliseconds: 5_000, idleMilliseconds: 5_000, CommandSeconds, connection =>
        {
            connection.MaxPoolSize = PoolMax;
            connection.MinPoolSize = kept;
            connection.MaxAutoPrepare = PreparedMax;
            connection.AutoPrepareMinUsages = 2;
            connection.NoResetOnClose = true; // No statement leaves session state behind, so connections need no reset.
        }));
        _lease = NpgsqlDataSource.Create(Connection(address, lockMilliseconds: 800, idleMilliseconds: 800, LeaseCommandSeconds, connection =>
        {
            (connection.MinPoolSize, connection.MaxPoolSize, connection.NoResetOnClose) = (1, 1, true);
            // A connection that breaks while idle is replaced at the next lease claim.
            connection.KeepAlive = 1;
            connection.Timeout = LeaseConnectSeconds;
        }));
    }

    public string Name { get; }

    public SqlDialect Dialect { get; } = new(
        ForShare: " for share", ForUpdate: " for update", NotAwaited: "set_config('synchronous_commit', 'off', true) = 'off'");

    /// <summary>
    /// Runs work on a pooled connection in autocommit mode. If the connection is broken, the work is retried once on a new
    /// connection, so the work must be idempotent.
    /// </summary>
    public TResult Do<TResult>(string doing, Func<SqlSession, TResult> work) => Do(_pool, doing, work);

    /// <summary>Runs idempotent work on the lease's dedicated connection.</summary>
    public TResult DoWithLease<TResult>(string doing, Func<SqlSession, TResult> work) => Do(_lease, doing, work);

    public TResult Together<TResult>(string doing, Func<SqlSession, TResult> work) => Do(_pool, doing, session =>
    {
        using NpgsqlTransaction transaction = session.Connection.BeginTransaction();
        TResult result = work(session);
        transaction.Commit();
        return result;
    });

    /// <summary>Runs several read statements against one snapshot of the database.</summary>
    /// <param name="mayRepeat">Returns whether the work can still be retried.</param>
    public TResult Snapshot<TResult>(string doing, Func<SqlSession, TResult> work, Func<bool> mayRepeat) => Do(
        _pool,
        doing,
        session =>
        {
            using NpgsqlTransaction transaction = session.Connection.BeginTransaction(IsolationLevel.RepeatableRead);
            return work(session);
        },
        mayRepeat);

    public int Ahead(string doing, Func<SqlSession, int> work) => Do(doing, work);

    public CommitOutcome Commit(string doing, Func<SqlSession, CommitOutcome> work) => Do(doing, session =>
    {
        try
        {
            return work(session);
        }
        catch (NpgsqlException error) when (PostgresErrors.IsUnknown(error))
        {
            _trouble?.Invoke($"{PostgresErrors.Of(error, Name, doing).Message} A retry will determine whether the operation "
                + "took effect.");
            return CommitOutcome.Unknown;
        }
    });

    /// <summary>
    /// Whether an open connection broke for a reason other than a timeout, so that a retry on a new connection may succeed.
    /// </summary>
    private static bool IsBroken(NpgsqlConnection? connection, Exception error) => connection is { State: not ConnectionState.Open }
        && (error is InvalidOperationException || (error is NpgsqlException lost && PostgresErrors.IsCut(lost)));

    public void Dispose()
    {
        _pool.Dispose();
        _lease.Dispose();
    }

    private TResult Do<TResult>(NpgsqlDataSource pool, string doing, Func<Session, TResult> work, Func<bool>? mayRepeat = null)
    {
        for (int attempt = 1; ; attempt++)
        {
            NpgsqlConnection? connection = null;
            try
            {
                connection = pool.OpenConnection();
                return work(new Session(connection));
            }
            catch (Exception error) when (attempt < AttemptsMax && IsBroken(connection, error) && (mayRepeat is null || mayRepeat()))
            {
                // The other pooled connections are probably broken too.
                pool.Clear();
            }
            catch (NpgsqlException error)
            {
                // A demoted primary still responds, so reconnect to reach the new primary. The lease's connection is never
                // reused after a failure.
                if (pool == _lease || error.SqlState == PostgresErrorCodes.ReadOnlySqlTransaction)
                {
                    pool.Clear();
                }

                throw PostgresErrors.Of(error, Name, doing);
            }
            catch (Exception error) when (error is IOException and not StoreException || (error is InvalidOperationException && connection is { State: not ConnectionState.Open }))
            {
                // If the server goes down during connection setup, the driver passes the socket error through unwrapped.
                throw PostgresErrors.Lost(error, Name, doing);
            }
            finally
            {
                connection?.Dispose();
            }
        }
    }

    private static string Connection(
        StoreAddress.Postgres address, int lockMilliseconds, int idleMilliseconds, int commandSeconds, Action<NpgsqlConnectionStringBuilder> adjust)
    {
        var connection = new NpgsqlConnectionStringBuilder
        {
            Host = address.Host,
            Port = address.Port,
            Database = address.Database,
            Username = address.User,
            Password = address.Password,
            SslMode = Enum.Parse<SslMode>(address.TlsMode.Replace("-", "", StringComparison.Ordinal), ignoreCase: true),
            SearchPath = address.Schema,
            ApplicationName = "fedactors",
            Timeout = ConnectSeconds,
            CommandTimeout = commandSeconds,
            CancellationTimeout = CancelMilliseconds,
            TcpKeepAlive = true,
            IncludeErrorDetail = false,

            // TLS protects the connection. Negotiating Kerberos first can hang indefinitely if no server responds.
            GssEncryptionMode = GssEncryptionMode.Disable,

            // Server-side timeouts prevent a paused or disconnected client from holding a lock that a failover needs. The
            // statements require the read committed isolation level, regardless of the database's default.
            Options = string.Create(
                CultureInfo.InvariantCulture,
                $"-c statement_timeout={commandSeconds * 1000} -c lock_timeout={lockMilliseconds} -c idle_in_transaction_session_timeout={idleMilliseconds} -c tcp_user_timeout={Math.Max(2, commandSeconds) * 1000} -c synchronous_commit=on -c default_transaction_isolation=read\\ committed"),
        };
        adjust(connection);
        return connection.ToString();
    }

    private sealed class Session(NpgsqlConnection connection) : SqlSession
    {
        public NpgsqlConnection Connection => connection;

        public override NpgsqlCommand Statement(string sql, params ReadOnlySpan<object?> values)
        {
            var command = new NpgsqlCommand(sql, connection);
            foreach (object? value in values)
            {
                command.Parameters.Add(new NpgsqlParameter { Value = value is Sha256Digest digest ? digest.ToArray() : value ?? DBNull.Value });
            }

            return command;
        }
    }
}
