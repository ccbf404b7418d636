using System.Data;
using Npgsql;

namespace FedActors.Storage.Postgres;

/// <summary>
/// The connections to a shared store: a bounded pool for most, and a single one with short time-outs for the lease, so that a transfer of models or a dead network
/// never keeps a leader from knowing that it leads.
/// </summary>
internal sealed class PostgresDatabase : ISqlDatabase, IDisposable
{
    private const int PoolMax = 16, ConnectSeconds = 10, LeaseConnectSeconds = 2, CommandSeconds = 30, LeaseCommandSeconds = 1, CancelMilliseconds = 500;
    private const int PreparedMax = 32, AttemptsMax = 2;

    private readonly NpgsqlDataSource _pool, _lease;
    private readonly Action<string>? _trouble;

    /// <param name="kept">How many connections stay open however long nobody uses them.</param>
    /// <param name="trouble">Told why an outcome is unknown.</param>
    public PostgresDatabase(StoreAddress.Postgres address, int kept, Action<string>? trouble)
    {
        (Name, _trouble) = (address.ToString(), trouble);
        _pool = NpgsqlDataSource.Create(Connection(address, lockMilliseconds: 5_000, idleMilliseconds: 5_000, CommandSeconds, connection =>
        {
            connection.MaxPoolSize = PoolMax;
            connection.MinPoolSize = kept;
            connection.MaxAutoPrepare = PreparedMax;
            connection.AutoPrepareMinUsages = 2;
            connection.NoResetOnClose = true; // No statement here leaves anything behind in its session.
        }));
        _lease = NpgsqlDataSource.Create(Connection(address, lockMilliseconds: 800, idleMilliseconds: 800, LeaseCommandSeconds, connection =>
        {
            (connection.MinPoolSize, connection.MaxPoolSize, connection.NoResetOnClose) = (1, 1, true);
            // What breaks while nobody claims is replaced at the next claim.
            connection.KeepAlive = 1;
            connection.Timeout = LeaseConnectSeconds;
        }));
    }

    public string Name { get; }

    public SqlDialect Dialect { get; } = new(
        ForShare: " for share", ForUpdate: " for update", NotAwaited: "set_config('synchronous_commit', 'off', true) = 'off'");

    /// <summary>
    /// Runs a piece of work on a connection of the pool; each statement is a transaction of its own. A connection that broke, mostly while
    /// nobody used it, is replaced, and the work done once more: doing it twice must be as doing it once.
    /// </summary>
    public TResult Do<TResult>(string doing, Func<SqlSession, TResult> work) => Do(_pool, doing, work);

    /// <summary>The same on the lease's own connection.</summary>
    public TResult DoWithLease<TResult>(string doing, Func<SqlSession, TResult> work) => Do(_lease, doing, work);

    public TResult Together<TResult>(string doing, Func<SqlSession, TResult> work) => Do(_pool, doing, session =>
    {
        using NpgsqlTransaction transaction = session.Connection.BeginTransaction();
        TResult result = work(session);
        transaction.Commit();
        return result;
    });

    /// <summary>Reads by several statements that see one state of the database.</summary>
    /// <param name="mayRepeat">Whether it can still be done once more.</param>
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
            _trouble?.Invoke($"{PostgresErrors.Of(error, Name, doing).Message} Whether it took effect is found out by doing it again.");
            return CommitOutcome.Unknown;
        }
    });

    /// <summary>Whether a connection that was open has broken, other than by a time-out, so that a new one is worth a try.</summary>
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
                // What else is in the pool was cut with it.
                pool.Clear();
            }
            catch (NpgsqlException error)
            {
                // A server that was demoted answers on: what goes to it is dialled anew. The lease trusts no connection that has failed once.
                if (pool == _lease || error.SqlState == PostgresErrorCodes.ReadOnlySqlTransaction)
                {
                    pool.Clear();
                }

                throw PostgresErrors.Of(error, Name, doing);
            }
            catch (Exception error) when (error is IOException and not StoreException || (error is InvalidOperationException && connection is { State: not ConnectionState.Open }))
            {
                // A server that goes away while it is dialled shows as an error of the socket, which the driver hands on as it is.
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

            // TLS is what protects the connection. A driver that asks for Kerberos first may wait for ever where nobody answers.
            GssEncryptionMode = GssEncryptionMode.Disable,

            // The server's own time-outs: a paused or vanished client must not hold a lock that a take-over needs. Statements count on seeing
            // what was committed before them, whatever the database's default is.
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
