using System.Data.Common;
using System.Data.Odbc;
using System.Text.RegularExpressions;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace FedActors.Data.Sql;

/// <summary>Creates the database connection for a SQL source, and keeps the credentials out of error messages.</summary>
internal static partial class SqlConnections
{
    private static readonly string[] SecretKeys = ["pass", "pwd", "psw", "secret", "token", "key"];

    /// <summary>Creates a connection without opening it.</summary>
    /// <exception cref="MalformedInputException">The settings do not describe a valid connection.</exception>
    public static DbConnection Create(SqlOptions sql)
    {
        if (sql.Driver == SqlDriver.Host)
        {
            return sql.Hosted?.Invoke(sql.Service)?.CreateConnection() ?? throw new MalformedInputException("data.sql.driver", sql.Hosted is null
                ? "the \"host\" driver works only in a .NET program that hosts the node with AddFedActorsNode. Set the driver "
                    + "to \"postgresql\", \"sqlite\" or \"odbc\"."
                : "the host program has not registered a DbDataSource service "
                    + $"{(sql.Service is null ? "without a key" : $"with the key \"{sql.Service}\"")}. Register one in its "
                    + "service collection.");
        }

        string text = TextOf(sql).Trim();
        try
        {
            return sql.Driver switch
            {
                SqlDriver.Postgresql => Postgres(text),
                SqlDriver.Sqlite => Sqlite(text, sql.BaseDirectory),
                _ => new OdbcConnection(text),
            };
        }
        catch (Exception error) when (error is ArgumentException or FormatException or KeyNotFoundException or OverflowException)
        {
            // Do not include the driver's error message, because it may quote the password.
            string example = sql.Driver switch
            {
                SqlDriver.Postgresql => "Host=db;Database=ward;Username=reader;Password=...",
                SqlDriver.Sqlite => "Data Source=ward.db",
                _ => "DSN=ward;UID=reader;PWD=...",
            };
            throw new MalformedInputException("data.sql.connection",
                $"the driver cannot parse the connection string. Expected a string such as \"{example}\".");
        }
    }

    /// <summary>Returns the local files that hold the source's password or rows.</summary>
    public static string[] FilesOf(SqlOptions sql)
    {
        string[] files = sql.ConnectionFile is { } file ? [Path.Combine(sql.BaseDirectory, file)] : [];
        try
        {
            using DbConnection? local = sql.Driver == SqlDriver.Sqlite ? Create(sql) : null;
            return local?.DataSource is { } path ? [.. files, path, $"{path}-wal", $"{path}-journal"] : files;
        }
        catch (MalformedInputException)
        {
            // The error is reported when a run reads this source.
            return files;
        }
    }

    /// <summary>Removes the connection string and its secrets from a driver's message.</summary>
    public static string WithoutSecrets(string message, string connection)
    {
        IEnumerable<string> values =
            from setting in Setting().Matches(connection)
            let key = setting.Groups["key"].Value
            where key.Length == 0 || SecretKeys.Any(secret => key.Contains(secret, StringComparison.OrdinalIgnoreCase))
            select setting.Groups["value"].Value.Trim(' ', '"', '\'', '{', '}');

        // A driver that knows no quotes takes the pieces of a password for settings.
        return values.SelectMany(value => value.Split(';', '=', '"', '\'', '{', '}').Append(value)).Append(connection)
            .Where(secret => secret.Length > 0).OrderByDescending(secret => secret.Length)
            .Aggregate(message, (text, secret) => text.Replace(secret, "***", StringComparison.Ordinal));
    }

    private static string TextOf(SqlOptions sql)
    {
        try
        {
            return sql.ConnectionFile is { } file ? File.ReadAllText(Path.Combine(sql.BaseDirectory, file)) : sql.Connection
                ?? throw new MalformedInputException("data.sql.connection",
                    "no connection string is configured. Specify one here or in data.sql.connection-file.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException("data.sql.connection-file", "the file is missing or cannot be read. Specify a "
                + "file that contains the connection string.");
        }
    }

    private static NpgsqlConnection Postgres(string text)
    {
        bool isAddress = text.StartsWith("postgres://", StringComparison.Ordinal) || text.StartsWith("postgresql://", StringComparison.Ordinal);
        NpgsqlConnectionStringBuilder builder = isAddress ? OfAddress(text) : new(text);
        if (!text.Contains("gss", StringComparison.OrdinalIgnoreCase))
        {
            // Disable GSS encryption, because attempting it prints an error on machines without Kerberos.
            builder.GssEncryptionMode = GssEncryptionMode.Disable;
        }

        builder.Pooling = false;
        return new NpgsqlConnection(builder.ConnectionString);
    }

    private static NpgsqlConnectionStringBuilder OfAddress(string text)
    {
        (string place, string login) = LoginAddress.SplitDatabase(text);
        var address = new Uri(place);
        string?[] user = [.. login.Split(':', 2).Select(part => part.Length == 0 ? null : Uri.UnescapeDataString(part))];
        var builder = new NpgsqlConnectionStringBuilder
        {
            Host = address.IdnHost, Port = address.Port > 0 ? address.Port : NpgsqlConnection.DefaultPort, Username = user[0],
            Password = user.ElementAtOrDefault(1), Database = Uri.UnescapeDataString(address.AbsolutePath.TrimStart('/')),
        };
        foreach (string[] pair in address.Query.TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('=', 2)))
        {
            string value = Uri.UnescapeDataString(pair[^1]);
            builder[pair[0] switch { "sslrootcert" => "Root Certificate", "user" => "Username", var key => key }] =
                pair[0] == "sslmode" ? value.Replace("-", "", StringComparison.Ordinal) : value;
        }

        return builder;
    }

    private static SqliteConnection Sqlite(string text, string directory)
    {
        SqliteConnectionStringBuilder builder = text.Contains('=', StringComparison.Ordinal) ? new(text) : new() { DataSource = text };
        bool isPath = !builder.DataSource.StartsWith("file:", StringComparison.Ordinal);
        (builder.DataSource, builder.Mode, builder.Pooling) = (isPath ? Path.Combine(directory, builder.DataSource) : builder.DataSource, SqliteOpenMode.ReadOnly, false);
        return new SqliteConnection(builder.ConnectionString);
    }

    // A value in quotes or braces can have semicolons, and doubles its closing character.
    [GeneratedRegex("""(?<key>[^=;]*=)?\s*(?<value>("([^"]|"")*"|'([^']|'')*'|\{([^}]|\}\})*\})?[^;]*)""")]
    private static partial Regex Setting();
}
