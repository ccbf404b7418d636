using Npgsql;
using Npgsql.PostgresTypes;

namespace FedActors.Data.Sql;

/// <summary>
/// Exports a query's result as CSV with PostgreSQL's COPY, in a read-only transaction. This avoids reading the rows one by one
/// through a data reader.
/// </summary>
internal static class PostgresCopy
{
    /// <summary>Writes the query result to a file, and returns the types of its columns, or null if it has no row.</summary>
    public static StoredType[]? Write(NpgsqlConnection connection, string query, TimeSpan timeout, Stream file)
    {
        using NpgsqlTransaction transaction = connection.BeginTransaction();

        // The server enforces the timeout. The client waits slightly longer, to receive the server's error.
        TimeSpan wait = timeout + TimeSpan.FromSeconds(5);
        using var command = new NpgsqlCommand(null, connection, transaction) { CommandTimeout = (int)wait.TotalSeconds };
        command.CommandText = "set transaction read only; set local datestyle = iso; set local intervalstyle = postgres; "
            + $"set local extra_float_digits = 3; set local statement_timeout = {(long)timeout.TotalMilliseconds}";
        command.ExecuteNonQuery();

        // The line break ends any SQL comment at the end of the query.
        command.CommandText = $"select * from ({query}\n) as q limit 0";
        PostgresType[] types;
        using (NpgsqlDataReader described = command.ExecuteReader())
        {
            new RowWriter(file).WriteHeader(described);
            types = [.. Enumerable.Range(0, described.FieldCount).Select(described.GetPostgresType)];
        }

        string values = string.Join(", ", types.Select((type, i) => AsText($"c{i}", type.Name)));
        string names = string.Join(", ", types.Select((_, i) => $"c{i}"));
        using var rows = (NpgsqlCopyTextReader)connection.BeginTextExport($"copy (select {values} from ({query}\n) as q ({names})) to stdout (format csv)");
        rows.Timeout = (int)wait.TotalMilliseconds;
        long header = file.Position;
        rows.BaseStream.CopyTo(file);
        return file.Position > header ? Array.ConvertAll(types, StoredTypeOf) : null;
    }

    private static StoredType StoredTypeOf(PostgresType type) => type is PostgresEnumType ? StoredType.Levels : type.Name switch
    {
        "smallint" or "integer" or "bigint" or "real" or "double precision" or "numeric" or "money" => StoredType.Number,
        "interval" => StoredType.Days,
        "text" or "character varying" or "character" or "citext" => StoredType.Text,
        _ => StoredType.Other,
    };

    /// <summary>
    /// Returns the SQL expression for a column, converting the types that PostgreSQL formats differently from other sources.
    /// </summary>
    private static string AsText(string column, string type) => type switch
    {
        "boolean" => $"case when {column} then 'yes' when not {column} then 'no' end",
        "real" or "double precision" => $"nullif(nullif(nullif({column}, 'infinity'), '-infinity'), 'nan')",
        "numeric" => $"nullif(nullif(nullif({column}::text, 'Infinity'), '-Infinity'), 'NaN')",
        "date" or "timestamp without time zone" => $"nullif(nullif({column}, 'infinity'), '-infinity')",
        "timestamp with time zone" => $"nullif(nullif({column}, 'infinity'), '-infinity') at time zone 'UTC'",
        "time with time zone" => $"({column} at time zone 'UTC')::time",
        "interval" => AsText($"extract(epoch from {column})::float8 / 86400", "double precision"),
        "money" => $"{column}::numeric",
        _ => column,
    };
}
