using System.Security.Cryptography;

namespace FedActors.Cli.Local;

/// <summary>Remembers from which tables a local federation has computed each saved result.</summary>
internal sealed class ResultOrigin(LocalFederation federation)
{
    /// <summary>Returns the sites whose tables differ from those that were recorded for this end of the run.</summary>
    public string[] ListChanged(RunStatus run)
    {
        if (Read(run) is not { } recorded)
        {
            return [];
        }

        return [.. HashTables().Where(now => recorded.TryGetValue(now.Site, out string? then) && then != now.Digest)
            .Select(now => now.Site)];
    }

    /// <summary>Records the present tables, unless this end of the run has a record.</summary>
    public void Record(RunStatus run)
    {
        if (Read(run) is null)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(PathOf(run))!);
            IEnumerable<string> lines = HashTables().Select(table => $"{table.Digest} {table.Site}\n");
            ResultFiles.Write(PathOf(run), $"{DescribeEnd(run)}\n{string.Concat(lines)}");
        }
    }

    /// <summary>A run can be resumed, and a new store can have another run of the same name.</summary>
    private static string DescribeEnd(RunStatus run) => $"{run.Since?.ToUnixTimeMilliseconds()}";

    private static string Hash(string path)
    {
        string[] files = Directory.Exists(path) ? Directory.GetFiles(path, "*", SearchOption.AllDirectories) : [path];
        using var all = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (string file in files.Order(StringComparer.Ordinal))
        {
            using FileStream content = File.OpenRead(file);
            all.AppendData(SHA256.HashData(content));
        }

        return Convert.ToHexStringLower(all.GetHashAndReset());
    }

    private string PathOf(RunStatus run) =>
        Path.Combine(federation.Root, "origins", $"{Path.GetFileName(federation.ResultsOf(run.RunId))}.txt");

    private Dictionary<string, string>? Read(RunStatus run) =>
        File.Exists(PathOf(run)) && File.ReadAllLines(PathOf(run)) is [var end, .. var tables] && end == DescribeEnd(run)
            ? tables.Select(line => line.Split(' ', 2)).ToDictionary(fields => fields[^1], fields => fields[0])
            : null;

    private IEnumerable<(string Site, string Digest)> HashTables() =>
        from site in federation.Sites
        let data = LocalFederation.ReadNode(federation.NodeFileOf(site)).Federation.Data
        where data.Source == DataSource.Csv && Path.Exists(data.Csv.PathIn(null))
        select (site, Hash(data.Csv.PathIn(null)));
}
