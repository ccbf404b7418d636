using Microsoft.Data.Sqlite;
using static SQLitePCL.raw;

namespace FedActors.Storage.Sqlite;

/// <summary>
/// The single connection to an embedded store's database. It serialises callers, caches prepared statements and translates
/// SQLite errors.
/// </summary>
internal sealed partial class SqliteDatabase : SqlSession, ISqlDatabase, IDisposable
{
    private const int BusySeconds = 5;
    private const long CheckedAtOpenBytes = 256L << 20;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, SqliteCommand> _statements = [];

    // The deferred writes of the open transaction. They are replayed if that transaction is rolled back.
    private readonly List<Action> _ahead = [];
    private readonly SqliteConnection _connection;
    private readonly string _path;
    private readonly DiskHealth _health;

    public SqliteDatabase(string path, string name, bool readOnly, TimeProvider clock, DiskHealth? health = null)
    {
        (_path, Name, _health) = (path, name, health ?? new DiskHealth());
        _connection = new SqliteConnection(new SqliteConnectionStringBuilder
        {
            DataSource = path,
            Mode = readOnly ? SqliteOpenMode.ReadOnly : SqliteOpenMode.ReadWriteCreate,
            Pooling = false,
            DefaultTimeout = BusySeconds,
        }.ToString());
        _connection.CreateFunction("clock_timestamp", () => StoreClock.Microseconds(clock.GetUtcNow()));
        try
        {
            Do("opening the database", _ => Prepare(path, readOnly));
        }
        catch
        {
            _connection.Dispose();
            throw;
        }
    }

    public string Name { get; }

    public SqlDialect Dialect { get; } = new(ForShare: "", ForUpdate: "", NotAwaited: "true");

    /// <summary>
    /// Runs work that changes no rows, with exclusive use of the connection. It also sees the uncommitted writes of
    /// <see cref="Ahead"/>.
    /// </summary>
    public TResult Do<TResult>(string doing, Func<SqlSession, TResult> work)
    {
        lock (_lock)
        {
            _health.Require(Name, doing);
            try
            {
                if (_ahead.Count > 0 && !IsInTransaction)
                {
                    Begin();
                }

                return work(this);
            }
            catch (SqliteException error)
            {
                throw SqliteErrors.Of(error, SystemError(error), Name, doing, BusySeconds, _health);
            }
        }
    }

    /// <summary>
    /// Runs a transaction. Either all changes, including the deferred writes of <see cref="Ahead"/>, are durable when this
    /// returns, or none is made.
    /// </summary>
    public TResult Together<TResult>(string doing, Func<SqlSession, TResult> work) => Do(doing, _ =>
    {
        TResult result = InTransaction(work);
        try
        {
            Run("commit");
        }
        catch
        {
            Undo();
            throw;
        }

        _ahead.Clear();
        return result;
    });

    /// <summary>
    /// Writes without committing. The changes are committed by the next <see cref="Together"/> in the same transaction, and a
    /// crash before that loses them.
    /// </summary>
    /// <param name="work">
    /// Returns the number of changed rows. It is run again if the transaction is rolled back, for example because the disk is
    /// full.
    /// </param>
    public int Ahead(string doing, Func<SqlSession, int> work) => Do(doing, _ =>
    {
        int changed = InTransaction(work);
        if (changed > 0)
        {
            _ahead.Add(() => work(this));
        }
        else if (_ahead.Count == 0)
        {
            Undo();
        }

        return changed;
    });

    public CommitOutcome Commit(string doing, Func<SqlSession, CommitOutcome> work) => Together(doing, work);

    /// <summary>Commits the deferred writes of <see cref="Ahead"/>. If the disk is full, they stay deferred.</summary>
    public void TrySettle()
    {
        lock (_lock)
        {
            try
            {
                if (_ahead.Count > 0)
                {
                    Together("committing deferred writes", _ => true);
                }
            }
            catch (StoreException)
            {
                // Ignore the error here; the next write reports it. After a disk failure, every later operation reports it.
            }
        }
    }

    /// <summary>Returns a command with its parameters bound. Each statement is prepared on first use.</summary>
    public override SqliteCommand Statement(string sql, params ReadOnlySpan<object?> values)
    {
        if (!_statements.TryGetValue(sql, out SqliteCommand? command))
        {
            command = _connection.CreateCommand();
            command.CommandText = sql;
            for (int i = 1; i <= values.Length; i++)
            {
                command.Parameters.Add(new SqliteParameter { ParameterName = string.Create(CultureInfo.InvariantCulture, $"${i}") });
            }

            _statements.Add(sql, command);
        }

        for (int i = 0; i < values.Length; i++)
        {
            command.Parameters[i].Value = values[i] switch
            {
                null => DBNull.Value,
                Sha256Digest digest => digest.ToArray(),
                Guid id => id.ToString("n"),
                DateTimeOffset moment => StoreClock.Microseconds(moment),
                var value => value,
            };
        }

        return command;
    }

    /// <summary>
    /// Executes a statement that changes rows. Valid only within <see cref="Together"/> or <see cref="Ahead"/>.
    /// </summary>
    public override int Execute(string sql, params ReadOnlySpan<object?> values)
    {
        Invariant.Require(IsInTransaction);
        return Run(sql, values);
    }

    /// <summary>Checkpoints the write-ahead log into the database file.</summary>
    /// <returns>True if the checkpoint is complete; false if another program is still reading the log.</returns>
    public bool Fold()
    {
        const string Doing = "checkpointing the write-ahead log";
        Together(Doing, _ => true);
        return Do(Doing, _ => Rows(row => row.GetInt64(0) == 0, "pragma wal_checkpoint(truncate)") is [true]);
    }

    public void Dispose()
    {
        lock (_lock)
        {
            foreach (SqliteCommand command in _statements.Values)
            {
                command.Dispose();
            }

            _statements.Clear();
            _connection.Dispose();
        }
    }

    private bool Prepare(string path, bool readOnly)
    {
        long length = File.Exists(path) ? new FileInfo(path).Length : 0;
        _connection.Open();
        if (!readOnly)
        {
            // Keep the write-ahead log on close, even after a failed start. While the directory's marker file exists, the log
            // must exist too, and only an explicit checkpoint may remove it.
            sqlite3_db_config(_connection.Handle, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, out _);
            Require("wal", Scalar("pragma journal_mode = wal"));
            Run("pragma synchronous = full");

            // Checkpoint the write-ahead log of a crashed process. After a failed flush, the log's content becomes durable only
            // if it is written again.
            Run("pragma wal_checkpoint(truncate)");
        }

        if (length is > 0 and <= CheckedAtOpenBytes)
        {
            Require("ok", Scalar("pragma quick_check(1)"));
        }

        return true;
    }

    private bool IsInTransaction => sqlite3_get_autocommit(_connection.Handle) == 0;

    private int Run(string sql, params ReadOnlySpan<object?> values) => base.Execute(sql, values);

    private TResult InTransaction<TResult>(Func<SqlSession, TResult> work)
    {
        if (!IsInTransaction)
        {
            Begin();
        }

        try
        {
            return work(this);
        }
        catch
        {
            Undo();
            throw;
        }
    }

    /// <summary>Begins a transaction and replays the deferred writes of any transaction that was rolled back.</summary>
    private void Begin()
    {
        Run("begin immediate");
        try
        {
            foreach (Action work in _ahead)
            {
                work();
            }
        }
        catch
        {
            Undo();
            throw;
        }
    }

    /// <summary>Rolls back unless the error has already ended the transaction.</summary>
    private void Undo()
    {
        if (_connection.Handle is { IsInvalid: false, IsClosed: false } && IsInTransaction)
        {
            Run("rollback");
        }
    }

    private void Require(string expected, object? found)
    {
        if (!expected.Equals(found))
        {
            throw SqliteErrors.Damaged(Name, $"SQLite reports: {found}.");
        }
    }

    /// <summary>
    /// Returns the operating system's error code. If SQLite cannot create a file, it retries read-only and reports only that
    /// second error, so a probe file is created to find the real cause.
    /// </summary>
    private int SystemError(SqliteException error)
    {
        int known = _connection.Handle is { IsInvalid: false, IsClosed: false } handle ? SystemErrorOf(handle.DangerousGetHandle()) : 0;
        bool isOfNewFile = error.SqliteErrorCode == SQLITE_CANTOPEN || error.SqliteExtendedErrorCode is SQLITE_IOERR_SHMOPEN or SQLITE_IOERR_SHMLOCK;
        return isOfNewFile && !DiskRoom.IsUsedUp(known) ? ErrorOfNewFile() : known;
    }

    private int ErrorOfNewFile()
    {
        try
        {
            using var probe = new FileStream($"{_path}.probe", FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 1, FileOptions.DeleteOnClose);
            return 0;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return error.HResult;
        }
    }

    [LibraryImport("e_sqlite3", EntryPoint = "sqlite3_system_errno")]
    private static partial int SystemErrorOf(nint database);
}
