using System.Data;
using Npgsql;

namespace FedActors.Storage.Postgres;

/// <summary>
/// Runs the operations of a shared store. An operation returns only once everything that it has written or read is on the
/// synchronous replica, if the database has one. Otherwise it fails, and its outcome is unknown. A visible row proves nothing:
/// a commit becomes visible without the replica if its wait is cancelled, its connection is ended, or the server restarts.
/// </summary>
/// <param name="kept">The number of connections to keep open when idle.</param>
internal sealed class PostgresDatabase(StoreAddress.Postgres address, StoreOptions options, int kept) : ISqlDatabase, IDisposable
{
    private const int AttemptsMax = 2;

    private readonly PostgresHosts _hosts = new(address, options.ReadOnly, kept);
    private readonly string _address = address.ToString();

    private enum Access
    {
        Read,

        /// <summary>A write that may be lost, unless a later write is confirmed.</summary>
        WriteAhead,

        /// <summary>One transaction, or one statement that is followed by reads only if it has changed nothing.</summary>
        Write,

        /// <summary>A write on the lease's dedicated connection.</summary>
        Lease,
    }

    public string Name { get; } = options.ChooseName(address);

    public SqlDialect Dialect { get; } = new(
        ForShare: " for share", ForUpdate: " for update", NotAwaited: "set_config('synchronous_commit', 'off', true) = 'off'");

    public TResult Do<TResult>(string doing, Func<SqlSession, TResult> work) => Run(new(Access.Read, Name, doing), work);

    /// <summary>Runs one idempotent statement without an explicit transaction.</summary>
    public TResult Write<TResult>(string doing, Func<SqlSession, TResult> work) => Run(new(Access.Write, Name, doing), work);

    /// <summary>Runs an idempotent claim or release. A claim that succeeds must set the session's lease term.</summary>
    public TResult WriteLease<TResult>(string doing, Func<PostgresSession, TResult> work) =>
        Run(new(Access.Lease, _address, doing), work);

    public TResult ReadLease<TResult>(string doing, Func<SqlSession, TResult> work) =>
        Run(new(Access.Read, _address, doing), work);

    /// <summary>Runs the transaction that creates or checks the tables.</summary>
    public void Open(Func<SqlSession, bool> prepare)
    {
        const string Doing = "opening the store";

        // A read reports a missing replica much sooner than a commit, which would also hold its locks meanwhile.
        Run(new(Access.Read, _address, Doing), _ => true);
        Run(new(Access.Write, _address, Doing), session => Transact(session, prepare));
    }

    public TResult Together<TResult>(string doing, Func<SqlSession, TResult> work) =>
        Run(new(Access.Write, Name, doing), session => Transact(session, work));

    /// <summary>Runs several read statements against one snapshot of the database.</summary>
    /// <param name="mayRepeat">Returns whether the work can still be retried.</param>
    public TResult Snapshot<TResult>(string doing, Func<SqlSession, TResult> work, Func<bool> mayRepeat) =>
        Run(new(Access.Read, Name, doing, mayRepeat), session =>
        {
            using NpgsqlTransaction transaction = session.Connection.BeginTransaction(IsolationLevel.RepeatableRead);
            return work(session);
        });

    public int Ahead(string doing, Func<SqlSession, int> work) => Run(new(Access.WriteAhead, Name, doing), work);

    public CommitOutcome Commit(string doing, Func<SqlSession, CommitOutcome> work)
    {
        bool hasBegun = false;
        try
        {
            return Run(new(Access.Write, Name, doing, MayRepeat: () => false), session =>
            {
                hasBegun = true;
                return work(session);
            });
        }
        catch (StoreException error) when (hasBegun && PostgresErrors.IsUnknown(error))
        {
            options.Trouble?.Invoke($"{error.Message} A retry will determine whether the operation took effect.");
            return CommitOutcome.Unknown;
        }
    }

    public void Dispose() => _hosts.Dispose();

    private static TResult Transact<TResult>(PostgresSession session, Func<SqlSession, TResult> work)
    {
        using NpgsqlTransaction transaction = session.Connection.BeginTransaction();
        TResult result = work(session);
        transaction.Commit();
        return result;
    }

    /// <summary>Runs work, and repeats it once on a new connection if its connection is broken.</summary>
    private TResult Run<TResult>(Operation operation, Func<PostgresSession, TResult> work)
    {
        bool isForLease = operation.Access == Access.Lease;
        for (int attempt = 1; ; attempt++)
        {
            (PostgresHost host, NpgsqlConnection connection) = _hosts.Connect(isForLease, operation.Store, operation.Doing);
            using var session = new PostgresSession(connection);
            try
            {
                return RunConfirmed(operation, host.Trust, session, work);
            }
            catch (Exception error)
                when (attempt < AttemptsMax && IsBroken(connection, error) && operation.MayRepeat?.Invoke() != false)
            {
                // The other pooled connections are probably broken too.
                host.GetSource(isForLease).Clear();
            }
            catch (Exception error) when (Translate(error, operation, connection) is { } failure)
            {
                // A demoted primary still responds, so reconnect to reach the new primary. The lease's connection is never
                // reused after a failure, and neither are those that were opened with a broken one.
                if (isForLease || IsBroken(connection, error) || PostgresErrors.IsReadOnly(error))
                {
                    host.GetSource(isForLease).Clear();
                }

                // A former primary may hang, or accept writes that it can never confirm.
                bool isSilent = connection.State != ConnectionState.Open && error.InnerException is TimeoutException;
                if (isSilent || failure is StoreException { IsUnconfirmed: true })
                {
                    _hosts.Leave(host);
                }

                throw failure;
            }
        }
    }

    private static TResult RunConfirmed<TResult>(
        Operation operation, ReadTrust trust, PostgresSession session, Func<PostgresSession, TResult> work)
    {
        using ReadTrust.Write? write = operation.Access is Access.Write or Access.Lease ? trust.BeginWrite() : null;
        try
        {
            TResult result = RunAndExplainWait(operation, session, work);
            if (!IsConfirmed(operation.Access, trust, session) && !session.TryConfirm())
            {
                throw PostgresErrors.DescribeUnconfirmed(operation.Store, operation.Doing);
            }

            if (operation.Access == Access.Lease)
            {
                write!.RecordLease(session.LeaseTerm);
            }

            return result;
        }
        catch
        {
            trust.Revoke();
            throw;
        }
    }

    /// <summary>A commit holds its locks while it waits for the replica, so replication may be why a lock is not free.</summary>
    private static TResult RunAndExplainWait<TResult>(
        Operation operation, PostgresSession session, Func<PostgresSession, TResult> work)
    {
        try
        {
            return work(session);
        }
        catch (NpgsqlException error) when (PostgresErrors.HasWaited(error) && session.Connection.State == ConnectionState.Open)
        {
            if (session.TryConfirm())
            {
                throw;
            }

            throw PostgresErrors.DescribeUnconfirmed(operation.Store, operation.Doing);
        }
    }

    private static bool IsConfirmed(Access access, ReadTrust trust, PostgresSession session) => access switch
    {
        _ when session.IsInDoubt => false,
        Access.Read => trust.CoversRead,
        Access.WriteAhead => trust.HoldsLease,
        _ => session.HasWritten,
    };

    /// <summary>
    /// Whether an open connection broke for a reason other than a timeout, so that a retry on a new connection may succeed.
    /// </summary>
    private static bool IsBroken(NpgsqlConnection connection, Exception error) => connection.State != ConnectionState.Open
        && (error is InvalidOperationException || (error is NpgsqlException lost && PostgresErrors.IsCut(lost)));

    /// <returns>The exception for the caller, or null if the error does not come from the database.</returns>
    private static Exception? Translate(Exception error, Operation operation, NpgsqlConnection connection) => error switch
    {
        NpgsqlException failed => PostgresErrors.Of(failed, operation.Store, operation.Doing),
        StoreException failed => failed.IsUnconfirmed ? failed : null,
        _ when error is IOException || IsBroken(connection, error) =>
            PostgresErrors.Lost(error, operation.Store, operation.Doing),
        _ => null,
    };

    /// <param name="Store">The store's name in messages. Only operators read those of the lease and of the opening.</param>
    /// <param name="MayRepeat">Returns whether the work can be repeated; null if it always can.</param>
    private readonly record struct Operation(Access Access, string Store, string Doing, Func<bool>? MayRepeat = null);
}
