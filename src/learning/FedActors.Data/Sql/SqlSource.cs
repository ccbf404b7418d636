using System.Data.Common;
using Npgsql;

namespace FedActors.Data.Sql;

/// <summary>Runs a site's query once and stores the result as CSV, which is then read like any other table.</summary>
internal static class SqlSource
{
    /// <summary>The name by which messages refer to the query result.</summary>
    public const string Name = "data.sql.query";

    /// <summary>Returns the options adjusted to the CSV format in which the query result is stored.</summary>
    public static TableOptions AsWritten(TableOptions options, StoredType[] types) => options with
    {
        Delimiter = ',', Decimal = options.Decimal ?? '.', HasHeader = true, Encoding = "utf-8", Sheet = null, FooterRows = null,
        StoredTypes = types,
    };

    /// <exception cref="MalformedInputException">The database cannot be reached, or the query fails or returns no row.</exception>
    public static (SnapshotFile Rows, TableOptions Options) Read(SqlOptions sql, TableOptions options)
    {
        using DbConnection connection = SqlConnections.Create(sql);
        string secrets = connection.ConnectionString, query = sql.Query!.TrimEnd(';', ' ', '\t', '\r', '\n');
        bool isOpen = false;
        try
        {
            connection.Open();
            isOpen = true;
            StoredType[]? types = null;
            SnapshotFile rows = SnapshotFile.Write(file => types = (connection is NpgsqlConnection postgres
                    ? PostgresCopy.Write(postgres, query, sql.Timeout, file) : Write(connection, query, sql.Timeout, file))
                ?? throw new MalformedInputException(Name,
                    "the query returned no rows. Expected a SELECT statement that returns at least one row."));
            return (rows, AsWritten(options, types!));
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

    /// <summary>Writes the query result to a file, and returns the types of its columns, or null if it has no row.</summary>
    private static StoredType[]? Write(DbConnection connection, string query, TimeSpan timeout, Stream file)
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
        var writer = new RowWriter(file);
        writer.WriteAll(result, deadline.Token);
        return writer.Finish();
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
}
