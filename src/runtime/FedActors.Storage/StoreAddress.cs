using System.Net;

namespace FedActors.Storage;

/// <summary>
/// The location of a federation's store: <c>sqlite:DIRECTORY</c> or <c>postgres://user@host:port/database?schema=name</c>. The
/// password can be in the address, but PGPASSWORD or PGPASSFILE is preferable.
/// </summary>
internal abstract record StoreAddress
{
    private const string SqliteScheme = "sqlite:", SchemaDefault = "fedactors";

    // By default, connections to other machines are encrypted and verify the server's identity.
    private const string TlsAway = "verify-full", TlsHere = "prefer";

    private static readonly string[] PostgresSchemes = ["postgres://", "postgresql://"];

    private StoreAddress()
    {
    }

    /// <summary>A local directory with a SQLite database and blob files, for a single seed node.</summary>
    public sealed record Sqlite(string Directory) : StoreAddress
    {
        internal const string DatabaseFile = "federation.db";

        /// <summary>The database file, which every store directory must contain.</summary>
        public string DatabasePath => Path.Combine(Directory, DatabaseFile);

        public override string ToString() => $"{SqliteScheme}{Directory}";
    }

    /// <summary>A PostgreSQL schema, shared by any number of seed nodes.</summary>
    /// <param name="Host">Host name, address, or the directory of a Unix socket.</param>
    /// <param name="Password">The password; null to use PGPASSWORD or PGPASSFILE.</param>
    /// <param name="Schema">The schema that holds one federation's tables. It is created if missing.</param>
    /// <param name="TlsMode">
    /// One of disable, allow, prefer, require, verify-ca or verify-full. Remote databases default to verify-full.
    /// </param>
    public sealed record Postgres(string Host, int Port, string Database, string User, string? Password, string Schema, string TlsMode)
        : StoreAddress
    {
        /// <summary>Formats the address without the password.</summary>
        public override string ToString()
        {
            string host = Host.StartsWith('/') ? Uri.EscapeDataString(Host) : Host.Contains(':') ? $"[{Host}]" : Host;
            return string.Create(CultureInfo.InvariantCulture, $"postgres://{User}@{host}:{Port}/{Database}?schema={Schema}");
        }
    }

    /// <summary>Parses an address.</summary>
    /// <param name="source">
    /// The origin of the text, as shown in error messages: a file and setting, or a command-line option.
    /// </param>
    /// <exception cref="MalformedInputException">The text is not a valid store address.</exception>
    public static StoreAddress Parse(string text, string source = "store")
    {
        if (text.StartsWith(SqliteScheme, StringComparison.Ordinal))
        {
            string directory = text[SqliteScheme.Length..];
            return directory.Length > 0
                ? new Sqlite(directory)
                : throw new MalformedInputException(source, "\"sqlite:\" does not specify a directory; use sqlite:DIRECTORY.");
        }

        return PostgresSchemes.Any(scheme => text.StartsWith(scheme, StringComparison.Ordinal))
            ? ParsePostgres(text, source)
            : throw new MalformedInputException(
                source, $"\"{WithoutPassword(text)}\" is not a store address. Use sqlite:DIRECTORY for a store on this machine, "
                    + "or postgres://user@host:port/database?schema=name for a store that several seed nodes share.");
    }

    private static Postgres ParsePostgres(string text, string source)
    {
        const string Form = "Write postgres://user@host:port/database?schema=name.";
        string shown = WithoutPassword(text);

        // The host of a Unix socket is a directory. The Uri class rejects %2F in a host, so substitute a placeholder.
        string host = "";
        int at = text.IndexOf('@'), authority = text.IndexOf("://", StringComparison.Ordinal) + 3;
        int hostStart = at < 0 ? authority : at + 1, hostEnd = text.IndexOfAny([':', '/', '?'], hostStart);
        string written = text[hostStart..(hostEnd < 0 ? text.Length : hostEnd)];
        if (written.StartsWith("%2F", StringComparison.OrdinalIgnoreCase))
        {
            host = Uri.UnescapeDataString(written);
            text = string.Concat(text.AsSpan(0, hostStart), "socket", text.AsSpan(hostStart + written.Length));
        }

        if (!Uri.TryCreate(text, UriKind.Absolute, out Uri? uri) || uri.Host.Length == 0)
        {
            throw new MalformedInputException(source, $"\"{shown}\" cannot be read. {Form}");
        }

        string database = Uri.UnescapeDataString(uri.AbsolutePath.Trim('/'));
        string[] user = [.. uri.UserInfo.Split(':', 2).Select(Uri.UnescapeDataString)];
        if (database.Length == 0 || database.Contains('/') || user[0].Length == 0)
        {
            throw new MalformedInputException(source, $"\"{shown}\" must specify a user and one database. {Form}");
        }

        (string schema, string? tls) = ParseSettings(uri.Query, shown, source);
        host = host.Length > 0 ? host : uri.IdnHost.Trim('[', ']');
        return new Postgres(
            host, uri.Port > 0 ? uri.Port : 5432, database, user[0], user.Length > 1 ? user[1] : null, schema, tls ?? (IsHere(host) ? TlsHere : TlsAway));
    }

    private static bool IsHere(string host) =>
        host.StartsWith('/') || host.Equals("localhost", StringComparison.OrdinalIgnoreCase) || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address));

    private static (string Schema, string? Tls) ParseSettings(string query, string shown, string source)
    {
        (string schema, string? tls) = (SchemaDefault, null);
        foreach (string setting in query.TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            string[] pair = [.. setting.Split('=', 2).Select(Uri.UnescapeDataString)];
            (schema, tls) = pair switch
            {
                ["schema", var name] when IsSchemaName(name) => (name, tls),
                ["sslmode", "disable" or "allow" or "prefer" or "require" or "verify-ca" or "verify-full"] => (schema, pair[1]),
                ["schema", var name] => throw new MalformedInputException(
                    source, $"\"{name}\" is not a valid schema name. Use 1 to 63 characters of a-z, 0-9 and _, not starting "
                        + "with a digit or pg_."),
                _ => throw new MalformedInputException(
                    source, $"\"{shown}\" has the setting \"{pair[0]}\"; the supported settings are schema=NAME and "
                        + "sslmode=disable|allow|prefer|require|verify-ca|verify-full."),
            };
        }

        return (schema, tls);
    }

    private static bool IsSchemaName(string name) =>
        name.Length is >= 1 and <= 63
        && !char.IsAsciiDigit(name[0])
        && name.All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter == '_')
        && !name.StartsWith("pg_", StringComparison.Ordinal);

    private static string WithoutPassword(string text)
    {
        int authority = text.IndexOf("://", StringComparison.Ordinal), at = text.LastIndexOf('@');
        int colon = authority < 0 ? -1 : text.IndexOf(':', authority + 3);
        return at > colon && colon > 0 ? string.Concat(text.AsSpan(0, colon), text.AsSpan(at)) : text;
    }
}
