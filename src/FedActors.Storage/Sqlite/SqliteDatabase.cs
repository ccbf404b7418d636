using Microsoft.Data.Sqlite;
using static SQLitePCL.raw;

namespace FedActors.Storage.Sqlite;

/// <summary>
/// The one connection to an embedded store's database: one caller at a time, statements prepared once, SQLite's errors turned into
/// sentences.
/// </summary>
internal sealed partial class SqliteDatabase : SqlSession, ISqlDatabase, IDisposable
{
    private const int BusySeconds = 5;
    private const long CheckedAtOpenBytes = 256L << 20;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, SqliteCommand> _statements = [];

    // Done in the open transaction and not committed yet: done again where that transaction is lost.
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

    /// <summary>Reads, or does whatever needs the database for itself and changes no row; also sees what was written <see cref="Ahead"/>.</summary>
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

    /// <summary>Changes rows: all of it is on the disk when this returns, with what was written <see cref="Ahead"/> of it, or nothing is changed.</summary>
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
    /// Changes rows without waiting for the disk: they become durable together with whatever is written next by <see cref="Together"/>, in the same
    /// transaction. Until then a crash takes them.
    /// </summary>
    /// <param name="work">Answers how many rows it changed; done a second time where the transaction is lost, as by a full disk.</param>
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

    /// <summary>Makes durable what was written <see cref="Ahead"/>; where the disk has no room for it, it stays ahead.</summary>
    public void TrySettle()
    {
        lock (_lock)
        {
            try
            {
                if (_ahead.Count > 0)
                {
                    Together("writing what is ahead", _ => true);
                }
            }
            catch (StoreException)
            {
                // Whoever writes next is told; and of a disk that failed everybody is, from now on.
            }
        }
    }

    /// <summary>A statement, prepared when it is used for the first time.</summary>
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
                var value => value,
            };
        }

        return command;
    }

    /// <summary>A statement that changes rows, within <see cref="Together"/> or <see cref="Ahead"/>.</summary>
    public override int Execute(string sql, params ReadOnlySpan<object?> values)
    {
        Invariant.Require(IsInTransaction);
        return Run(sql, values);
    }

    /// <summary>Moves the log into the database file, so that neither needs the other.</summary>
    /// <returns>Whether all of it was moved; false where another program still reads it.</returns>
    public bool Fold()
    {
        const string Doing = "folding the log into the database";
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
            // Closing leaves the log where it is, also after a start that failed: only folding it ends what the directory's note says.
            sqlite3_db_config(_connection.Handle, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, out _);
            Require("wal", Scalar("pragma journal_mode = wal"));
            Run("pragma synchronous = full");

            // What a process that died left in the log is written to the database anew: after a failed flush only this makes it durable.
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

    /// <summary>Opens a transaction, with what was written ahead in one that is lost.</summary>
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

    /// <summary>Some errors end the transaction by themselves.</summary>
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
            throw SqliteErrors.Damaged(Name, $"SQLite says: {found}.");
        }
    }

    /// <summary>
    /// The operating system's code behind an error. Where SQLite could not make a file it tries to read it instead, and then knows only why that failed:
    /// a file made here tells.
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
