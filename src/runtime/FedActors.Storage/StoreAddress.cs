namespace FedActors.Storage;

/// <summary>
/// The location of a federation's store: <c>sqlite:DIRECTORY</c> or <c>postgres://user@host:port/database?schema=name</c>. The
/// password can be in the address, but PGPASSWORD or PGPASSFILE is preferable.
/// </summary>
internal abstract record StoreAddress
{
    private const string SqliteScheme = "sqlite:";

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
    /// <param name="Servers">The primary, and any replicas that may replace it, in any order.</param>
    /// <param name="Password">The password; null to use PGPASSWORD or PGPASSFILE.</param>
    /// <param name="Schema">The schema that holds one federation's tables. It is created if missing.</param>
    public sealed record Postgres(IReadOnlyList<Server> Servers, string Database, string User, string? Password, string Schema)
        : StoreAddress
    {
        /// <summary>Whether a process that only reads must use the primary too.</summary>
        public bool NeedsPrimary { get; init; }

        /// <summary>Formats the address without the password.</summary>
        public override string ToString() => $"postgres://{User}@{string.Join(',', Servers)}/{Database}?schema={Schema}";
    }

    /// <summary>A PostgreSQL server.</summary>
    /// <param name="Host">Host name, address, or the directory of a Unix socket.</param>
    /// <param name="TlsMode">
    /// One of disable, allow, prefer, require, verify-ca or verify-full. Remote databases default to verify-full.
    /// </param>
    public sealed record Server(string Host, int Port, string TlsMode)
    {
        public override string ToString() => Host switch
        {
            ['/', ..] => $"{Uri.EscapeDataString(Host)}:{Port}",
            _ when Host.Contains(':') => $"[{Host}]:{Port}",
            _ => $"{Host}:{Port}",
        };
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

        if (PostgresSchemes.Any(scheme => text.StartsWith(scheme, StringComparison.Ordinal)))
        {
            return new PostgresAddressParser(text, source).Parse();
        }

        // Any other form of address or connection string may hold a password.
        string shown = text.AsSpan().ContainsAny(":=@") ? "the value" : $"\"{text}\"";
        throw new MalformedInputException(source, $"{shown} is not a store address. Use sqlite:DIRECTORY for a store on this "
            + "machine, or postgres://user@host:port/database?schema=name for a store that several seed nodes share.");
    }
}
