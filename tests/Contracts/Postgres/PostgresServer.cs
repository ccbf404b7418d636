using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Shared;

namespace Contracts.Postgres;

/// <summary>
/// A PostgreSQL server for tests, in a temporary directory and on a free loopback port. A watchdog shell stops the server and
/// deletes the directory when this process exits, even if it is killed.
/// </summary>
public sealed partial class PostgresServer : IDisposable
{
    // As in the documented setup, the administrator creates an ordinary user who owns the database.
    private const string Administrator = "postgres", User = "fedactors", Database = "fedactors";
    private const int Kill = 9, Continue = 18, Suspend = 19;
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(60);
    private static readonly Lazy<PostgresServer> SharedServer = new(StartShared);

    private readonly string _directory;
    private readonly bool _isDurable;
    private readonly Process _watch;

    /// <summary>Starts a private server that a test may kill or pause. Most tests use <see cref="Shared"/> instead.</summary>
    /// <param name="port">The port to listen on, or 0 for a free port.</param>
    /// <param name="isDurable">Whether commits wait for the disk, as in production. Tests are faster without this.</param>
    public PostgresServer(int port = 0, bool isDurable = false)
        : this(port, isDurable, Guid.NewGuid().ToString("n"),
            $"initdb -D data -U {Administrator} -A scram-sha-256 --pwfile=password -E UTF8 --locale=C -N")
    {
    }

    /// <param name="create">The command that creates the data directory.</param>
    private PostgresServer(int port, bool isDurable, string password, string create)
    {
        (_isDurable, Password) = (isDurable, password);
        Port = port == 0 ? FreePorts.Take() : port;
        _directory = Directory.CreateTempSubdirectory("fedactors-postgres-").FullName;
        File.WriteAllText(Path.Combine(_directory, "password"), Password);
        if (OwnUser is { } user)
        {
            Run("chown", "-R", user, _directory);
        }

        _watch = Launch(create);
        AwaitStart();
    }

    /// <summary>The server that all tests of this process share. Each test uses a separate schema.</summary>
    public static PostgresServer Shared => SharedServer.Value;

    /// <summary>A sentence that explains why PostgreSQL is unavailable, or null if it is available.</summary>
    public static string? Missing { get; } = FindBinaries() is null
        ? "PostgreSQL is not installed here: apt-get install postgresql (or ./fedactors test --all as root) brings it."
        : null;

    /// <summary>The loopback port.</summary>
    public int Port { get; }

    /// <summary>The database owner's password.</summary>
    public string Password { get; }

    /// <summary>The process ID of the postmaster.</summary>
    public int ProcessId => int.Parse(File.ReadLines(Path.Combine(_directory, "data", "postmaster.pid")).First(), CultureInfo.InvariantCulture);

    // The server refuses to run as root.
    private static string? OwnUser { get; } = Environment.UserName != "root" ? null
        : File.ReadLines("/etc/passwd").Any(line => line.StartsWith("postgres:", StringComparison.Ordinal)) ? "postgres" : "nobody";

    /// <summary>A store's address on this server, with the password.</summary>
    /// <param name="schema">The schema.</param>
    /// <param name="port">The port to connect to, if a proxy is in front of the server.</param>
    public string Address(string schema, int? port = null) => string.Create(
        CultureInfo.InvariantCulture, $"postgres://{User}:{Password}@127.0.0.1:{port ?? Port}/{Database}?schema={schema}&sslmode=disable");

    /// <summary>Returns the Npgsql connection string for a schema.</summary>
    public string ConnectionString(string schema) => string.Create(
        CultureInfo.InvariantCulture,
        $"Host=127.0.0.1;Port={Port};Database={Database};Username={User};Password={Password};Search Path={schema};Ssl Mode=Disable;Pooling=false");

    /// <summary>Suspends the server by sending SIGSTOP to each of its processes.</summary>
    public void Pause() => SignalAll(Suspend);

    /// <summary>Resumes a paused server.</summary>
    public void Resume() => SignalAll(Continue);

    /// <summary>Kills all server processes. The watchdog shell restarts the server, which then runs crash recovery.</summary>
    public void Crash() => SignalAll(Kill);

    /// <summary>Crashes the server, and waits until it has recovered.</summary>
    public void Restart()
    {
        Crash();
        AwaitStart();
    }

    /// <summary>Copies this server, and starts the copy as its replica.</summary>
    /// <param name="port">The port of a proxy through which the replica reaches this server.</param>
    public PostgresServer StartReplica(int port) => new(
        0, _isDurable, Password,
        $"PGPASSWORD={Password} pg_basebackup -h 127.0.0.1 -p {port} -U {Administrator} -D data -R -c fast -N");

    /// <summary>Runs a statement in the stores' database as its administrator, and returns the first value.</summary>
    public object? Administer(string sql)
    {
        using var connection = new Npgsql.NpgsqlConnection(
            ConnectionString("public").Replace($"Username={User}", $"Username={Administrator}", StringComparison.Ordinal));
        connection.Open();
        using var command = new Npgsql.NpgsqlCommand(sql, connection);
        return command.ExecuteScalar();
    }

    /// <summary>Ends the server at once and for good.</summary>
    public void Stop()
    {
        // The watchdog shell exits when its standard input is closed.
        _watch.StandardInput.Close();
        if (!_watch.WaitForExit(StartMax))
        {
            _watch.Kill(entireProcessTree: true);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Stop();
        _watch.Dispose();
    }

    private static PostgresServer StartShared()
    {
        var server = new PostgresServer();
        AppDomain.CurrentDomain.ProcessExit += (_, _) => server.Dispose();
        return server;
    }

    private Process Launch(string create)
    {
        // The loop restarts a killed server. Standard input closes when this process exits, which stops everything.
        string script = string.Create(CultureInfo.InvariantCulture, $"""
            cd '{_directory}' || exit 1
            PATH='{FindBinaries()}':$PATH
            {create} >initdb.log 2>&1 || exit 1
            (
                while [ ! -e stop ]; do
                    rm -f data/postmaster.pid
                    postgres -D data {(_isDurable ? "" : "-F")} -p {Port} -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c max_connections=200 \
                        -c shared_buffers=32MB -c wal_retrieve_retry_interval=100ms \
                        -c log_min_messages=fatal >>server.log 2>&1 </dev/null
                    [ -e stop ] || sleep 0.2
                done
            ) &
            cat >/dev/null
            touch stop
            pid=$(head -n 1 data/postmaster.pid 2>/dev/null) && kill -CONT "$pid" && kill -QUIT "$pid"
            wait
            cd / && rm -rf '{_directory}'
            """);
        List<string> command = OwnUser is null
            ? ["sh", "-c", script]
            : ["setpriv", "--reuid", OwnUser, "--regid", Primary(OwnUser), "--clear-groups", "sh", "-c", script];
        return Process.Start(new ProcessStartInfo(command[0], command.Skip(1)) { RedirectStandardInput = true, WorkingDirectory = "/" })!;
    }

    private void AwaitStart()
    {
        for (long since = Stopwatch.GetTimestamp(); ;)
        {
            if (Accepts())
            {
                return;
            }

            if (_watch.HasExited || Stopwatch.GetElapsedTime(since) > StartMax)
            {
                string[] logs = [.. Directory.EnumerateFiles(_directory, "*.log").Select(File.ReadAllText)];
                Dispose();
                throw new InvalidOperationException($"PostgreSQL did not start in {StartMax.TotalSeconds} s: {string.Join('\n', logs)}");
            }

            Thread.Sleep(20);
        }
    }

    /// <summary>Whether the stores' database accepts connections. The first call creates the database.</summary>
    private bool Accepts()
    {
        try
        {
            using var connection = new Npgsql.NpgsqlConnection(ConnectionString("public")
                .Replace($"Database={Database}", "Database=postgres", StringComparison.Ordinal)
                .Replace($"Username={User}", $"Username={Administrator}", StringComparison.Ordinal));
            connection.Open();
            using var look = new Npgsql.NpgsqlCommand($"select 1 from pg_database where datname = '{Database}'", connection);
            if (look.ExecuteScalar() is null)
            {
                // The user needs createrole, because some tests create users with fewer privileges.
                foreach (string command in (string[])[$"create role {User} login createrole password '{Password}'", $"create database {Database} owner {User}"])
                {
                    using var make = new Npgsql.NpgsqlCommand(command, connection);
                    make.ExecuteNonQuery();
                }
            }

            return true;
        }
        catch (Npgsql.NpgsqlException)
        {
            return false;
        }
    }

    private void SignalAll(int signal)
    {
        int first = ProcessId;
        foreach (int process in Children(first).Append(first))
        {
            Signal(process, signal);
        }
    }

    private static IEnumerable<int> Children(int process) => File
        .ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{process}/task/{process}/children"))
        .Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(text => int.Parse(text, CultureInfo.InvariantCulture));

    private static string? FindBinaries() =>
        (Directory.Exists("/usr/lib/postgresql") ? Directory.GetDirectories("/usr/lib/postgresql").OrderDescending().Select(version => Path.Combine(version, "bin")) : [])
            .Concat((Environment.GetEnvironmentVariable("PATH") ?? "").Split(':'))
            .FirstOrDefault(directory => File.Exists(Path.Combine(directory, "initdb")) && File.Exists(Path.Combine(directory, "postgres")));

    private static string Primary(string user) => File.ReadLines("/etc/passwd").First(line => line.StartsWith($"{user}:", StringComparison.Ordinal)).Split(':')[3];

    private static void Run(string program, params string[] arguments)
    {
        using Process process = Process.Start(program, arguments);
        process.WaitForExit();
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} ended with code {process.ExitCode}.");
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Signal(int process, int signal);
}
