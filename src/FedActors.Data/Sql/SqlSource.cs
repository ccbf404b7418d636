using System.Data.Common;
using Npgsql;

namespace FedActors.Data.Sql;

/// <summary>Runs a site's query once and stores the result as CSV, which is then read like any other table.</summary>
internal static class SqlSource
{
    /// <summary>The name by which messages refer to the query result.</summary>
    public const string Name = "data.sql.query";

    private static readonly SearchValues<char> NeedQuotes = SearchValues.Create(",\"\r\n");

    /// <summary>Returns the options adjusted to the CSV format in which the query result is stored.</summary>
    public static TableOptions AsWritten(TableOptions options) =>
        options with { Delimiter = ',', Decimal = options.Decimal ?? '.', HasHeader = true, Encoding = "utf-8", Sheet = null };

    /// <exception cref="MalformedInputException">The database cannot be reached, or the query fails or returns no row.</exception>
    public static SnapshotFile Read(SqlOptions sql)
    {
        using DbConnection connection = SqlConnections.Create(sql);
        string secrets = connection.ConnectionString, query = sql.Query!.TrimEnd(';', ' ', '\t', '\r', '\n');
        bool isOpen = false;
        try
        {
            connection.Open();
            isOpen = true;
            return SnapshotFile.Write(file =>
            {
                if (!(connection is NpgsqlConnection postgres ? PostgresCopy.Write(postgres, query, sql.Timeout, file) : Write(connection, query, sql.Timeout, file)))
                {
                    throw new MalformedInputException(Name,
                        "the query returned no rows. Expected a SELECT statement that returns at least one row.");
                }
            });
        }
        catch (Exception error) when (error is not (MalformedInputException or OutOfMemoryException))
        {
            // Drivers throw many exception types. Do not keep the original as an inner exception, because its message may
            // contain credentials that would then be logged.
            string cause = SqlConnections.WithoutSecrets(error.Message, secrets).ReplaceLineEndings(" ").TrimEnd('.', ' ');
            throw !isOpen ? new MalformedInputException("data.sql.connection", $"the database cannot be opened: {cause}. Check the server, the driver and the connection string.")
                : error is IOException or UnauthorizedAccessException
                    ? new MalformedInputException(Name,
                        $"the result cannot be stored in {Path.GetTempPath()}: {cause}. Free up disk space, or set TMPDIR.")
                : new MalformedInputException(Name,
                    $"the query failed: {cause}. Expected one SELECT statement that completes within data.sql.timeout.");
        }
    }

    /// <summary>
    /// Column names are always quoted, so that the file's first bytes cannot be mistaken for the signature of another format.
    /// </summary>
    public static void WriteHeader(DbDataReader result, Stream file) =>
        file.Write(Encoding.UTF8.GetBytes(string.Join(',', Enumerable.Range(0, result.FieldCount).Select(i => Quoted(result.GetName(i)))) + "\n"));

    /// <summary>Writes the query result to a file, and returns whether the result has at least one row.</summary>
    private static bool Write(DbConnection connection, string query, TimeSpan timeout, Stream file)
    {
        // The transaction is never committed, so a statement that writes has no lasting effect.
        using DbTransaction? transaction = Begin(connection);
        using DbCommand command = connection.CreateCommand();
        (command.Transaction, command.CommandText, command.CommandTimeout) = (transaction, query, (int)timeout.TotalSeconds);

        // SQLite applies a command's timeout only to waiting for locks, so enforce the timeout with cancellation.
        using var deadline = new CancellationTokenSource(timeout);
        using CancellationTokenRegistration interrupt = deadline.Token.Register(() =>
        {
            if (connection is Microsoft.Data.Sqlite.SqliteConnection sqlite)
            {
                SQLitePCL.raw.sqlite3_interrupt(sqlite.Handle);
            }
        });
        using DbDataReader result = command.ExecuteReader();
        WriteHeader(result, file);
        bool[] isFlag = [.. Enumerable.Range(0, result.FieldCount).Select(i => result.GetDataTypeName(i).StartsWith("bool", StringComparison.OrdinalIgnoreCase))];
        using var text = new StreamWriter(file, new UTF8Encoding(false), leaveOpen: true);
        bool hasRow = false;
        for (; result.FieldCount > 0 && result.Read(); hasRow = true)
        {
            deadline.Token.ThrowIfCancellationRequested();
            for (int i = 0; i < isFlag.Length; i++)
            {
                string cell = TextOf(result.GetValue(i), isFlag[i]);
                text.Write(cell.AsSpan().ContainsAny(NeedQuotes) ? Quoted(cell) : cell);
                text.Write(i + 1 < isFlag.Length ? ',' : '\n');
            }
        }

        return hasRow;
    }

    /// <summary>
    /// Begins a transaction. Returns null if the driver does not support transactions, as with some drivers for data warehouses
    /// and files.
    /// </summary>
    private static DbTransaction? Begin(DbConnection connection)
    {
        try
        {
            return connection is Microsoft.Data.Sqlite.SqliteConnection sqlite ? sqlite.BeginTransaction(deferred: true) : connection.BeginTransaction();
        }
        catch (Exception error) when (error is NotSupportedException || (error as System.Data.Odbc.OdbcException)?.Errors is [{ SQLState: "HYC00" or "IM001" }, ..])
        {
            return null;
        }
    }

    /// <param name="isFlag">Whether the column is declared as Boolean. SQLite returns 0 and 1 for such columns.</param>
    private static string TextOf(object value, bool isFlag) => value switch
    {
        DBNull => "",
        long flag and (0 or 1) when isFlag => TypedText.Of(flag == 1),
        DateOnly day => TypedText.Of(day.ToDateTime(default)),
        TimeOnly time => TypedText.Of(time.ToTimeSpan()),
        DateTimeOffset instant => TypedText.Of(instant.UtcDateTime),
        byte[] bytes => $"\\x{Convert.ToHexStringLower(bytes)}",
        _ => TypedText.Of(value),
    };

    private static string Quoted(string text) => $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
}
