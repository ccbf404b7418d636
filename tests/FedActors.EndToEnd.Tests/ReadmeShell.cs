using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// A temporary directory in which the documented commands are run verbatim. Only the ports are replaced, so that several such
/// tests can run on one machine.
/// </summary>
internal sealed partial class ReadmeShell : IDisposable
{
    /// <summary>The getting-started page.</summary>
    public const string Guide = "docs/GETTING-STARTED.md";

    private const string Launcher = "./fedactors ";

    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-readme-").FullName;
    private readonly Dictionary<string, string> _environment = [];
    private readonly List<HostProcess> _processes = [];
    private readonly Dictionary<string, string> _ports;

    public ReadmeShell()
    {
        File.CreateSymbolicLink(Path.Combine(_directory, "hocon"), Path.Combine(Cluster.Root, "hocon"));
        _ports = FreePorts.Take(3).Select((port, i) => (Shown: $":{7443 + i}", Free: $":{port}")).ToDictionary(port => port.Shown, port => port.Free);
    }

    /// <summary>The combined log of all processes.</summary>
    public ClusterLog Log { get; } = new();

    /// <summary>The commands of a section, block by block, without their comments.</summary>
    public static string[][] Blocks(string heading, string page = "README.md")
    {
        string text = File.ReadAllText(Path.Combine(Cluster.Root, page));
        string section = text[text.IndexOf($"\n## {heading}\n", StringComparison.Ordinal)..].Split("\n## ")[1];
        return [.. section.Split("\n```\n").Where((_, i) => i % 2 == 1).Select(block => Comment().Replace(block, "").Split('\n', StringSplitOptions.RemoveEmptyEntries))];
    }

    /// <summary>Returns the only inline command in the guide that starts with the given words.</summary>
    public static string Named(string command) =>
        Assert.Single(InText().Matches(File.ReadAllText(Path.Combine(Cluster.Root, Guide))).Select(match => match.Groups[1].Value).Distinct(), named => named.StartsWith(Launcher + command, StringComparison.Ordinal));

    /// <summary>Sets the password and port for the test's PostgreSQL server.</summary>
    public void Use(Contracts.Postgres.PostgresServer server)
    {
        _environment["PGPASSWORD"] = server.Password;
        _ports["@localhost/"] = string.Create(CultureInfo.InvariantCulture, $"@localhost:{server.Port}/");
    }

    /// <summary>Starts a seed node or a node in the background.</summary>
    public HostProcess Start(string command)
    {
        string[] words = Words(command);
        if (words[0] == "seed" && !words.Contains("--listen"))
        {
            words = [.. words, "--listen", $"0.0.0.0{_ports[":7443"]}"];
        }

        HostProcess process = HostProcess.Typed(Log, _directory, words, _environment);
        _processes.Add(process);
        return process;
    }

    /// <summary>Runs a command and asserts that it succeeds.</summary>
    public JsonElement Run(string command)
    {
        Log.Note($"test: {command}");
        return OperatorCommand.AskIn(_directory, Words(command));
    }

    /// <summary>Whether a file exists in the working directory.</summary>
    public bool Has(string file) => File.Exists(Path.Combine(_directory, file));

    /// <inheritdoc/>
    public void Dispose()
    {
        _processes.ForEach(process => process.Dispose());
        TestContext.Current.TestOutputHelper?.WriteLine($"{Log}");
        Directory.Delete(_directory, recursive: true);
    }

    private string[] Words(string command)
    {
        Assert.StartsWith(Launcher, command, StringComparison.Ordinal);
        return _ports.Aggregate(command[Launcher.Length..], (text, port) => text.Replace(port.Key, port.Value, StringComparison.Ordinal)).Split(' ');
    }

    [GeneratedRegex(@"(?m)\s+#.*$")]
    private static partial Regex Comment();

    [GeneratedRegex(@"`(\./fedactors [^`\n]+)`")]
    private static partial Regex InText();
}
