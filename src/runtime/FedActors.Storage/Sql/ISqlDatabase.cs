using System.Data.Common;

namespace FedActors.Storage.Sql;

/// <summary>
/// A store's database, either SQLite or PostgreSQL. Both support the same tables, <c>clock_timestamp()</c>, and parameters
/// named $1, $2, ...
/// </summary>
internal interface ISqlDatabase
{
    /// <summary>The store's name as shown in messages.</summary>
    string Name { get; }

    /// <summary>The SQL fragments that differ between the two databases.</summary>
    SqlDialect Dialect { get; }

    /// <summary>Runs a read operation. It returns only what is durable, apart from the writes of <see cref="Ahead"/>.</summary>
    /// <param name="doing">Describes the operation in messages, for example "reading round 12".</param>
    /// <param name="work">The operation. It may be retried if the connection breaks.</param>
    TResult Do<TResult>(string doing, Func<SqlSession, TResult> work);

    /// <summary>Runs a transaction. Either all changes are durable when this returns, or none is made.</summary>
    TResult Together<TResult>(string doing, Func<SqlSession, TResult> work);

    /// <summary>
    /// Writes without waiting for a flush to disk. The changes become durable together with the next write; a crash before that
    /// write completes loses both writes.
    /// </summary>
    /// <param name="work">
    /// Returns the number of changed rows. Its last statement must include <see cref="SqlDialect.NotAwaited"/> as a condition.
    /// </param>
    int Ahead(string doing, Func<SqlSession, int> work);

    /// <summary>Runs a single conditional write. Its outcome is unknown if the database has not confirmed it.</summary>
    CommitOutcome Commit(string doing, Func<SqlSession, CommitOutcome> work);
}

/// <summary>Executes statements on one connection.</summary>
internal abstract class SqlSession
{
    /// <summary>Creates a command with its parameters $1, $2, ... bound.</summary>
    public abstract DbCommand Statement(string sql, params ReadOnlySpan<object?> values);

    public virtual int Execute(string sql, params ReadOnlySpan<object?> values) => Statement(sql, values).ExecuteNonQuery();

    public object? Scalar(string sql, params ReadOnlySpan<object?> values) =>
        Statement(sql, values).ExecuteScalar() is { } value and not DBNull ? value : null;

    public List<TRow> Rows<TRow>(Func<DbDataReader, TRow> read, string sql, params ReadOnlySpan<object?> values)
    {
        var rows = new List<TRow>();
        using DbDataReader reader = Statement(sql, values).ExecuteReader();
        while (reader.Read())
        {
            rows.Add(read(reader));
        }

        return rows;
    }
}

/// <summary>SQL fragments that PostgreSQL needs for concurrent access and SQLite does not.</summary>
/// <param name="ForShare">Takes a shared lock on the selected rows until the transaction commits.</param>
/// <param name="ForUpdate">Takes an exclusive lock on the selected rows.</param>
/// <param name="NotAwaited">An always-true condition that makes the commit asynchronous.</param>
internal sealed record SqlDialect(string ForShare, string ForUpdate, string NotAwaited);

/// <summary>
/// Converts timestamps, which embedded stores keep as microseconds since 1970. PostgreSQL uses its native type.
/// </summary>
internal static class StoreClock
{
    private const int TicksPerMicrosecond = (int)TimeSpan.TicksPerMicrosecond;

    public static long Microseconds(DateTimeOffset moment) => (moment.UtcTicks - DateTimeOffset.UnixEpoch.Ticks) / TicksPerMicrosecond;

    public static DateTimeOffset Read(DbDataReader row, int column) =>
        row.GetFieldType(column) == typeof(long) ? Moment(row.GetInt64(column)) : row.GetFieldValue<DateTimeOffset>(column);

    private static DateTimeOffset Moment(long microseconds) => DateTimeOffset.UnixEpoch.AddTicks(microseconds * TicksPerMicrosecond);
}
