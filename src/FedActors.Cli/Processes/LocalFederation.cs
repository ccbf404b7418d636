using System.Net;
using System.Text.RegularExpressions;
using FedActors.Storage.Sqlite;

namespace FedActors.Cli.Processes;

/// <summary>The directory that <c>fedactors init</c> writes and <c>fedactors up</c> runs.</summary>
internal sealed record LocalFederation(string Root)
{
    public const string SeedName = "seed-1", OperatorName = "operator", RunFileName = "run.conf";
    public const int DefaultPort = 7443;

    public const string Limits = "This federation serves only this machine, and keeps its root key beside the seed node. "
        + "For several machines, create one with `fedactors init --host NAME`.";

    public string Name => Path.GetFileName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(Root)));

    public string Authority => Path.Combine(Root, "ca");

    public string Kits => Path.Combine(Root, "kits");

    public string Logs { get; init; } = Path.Combine(Root, "logs");

    /// <summary>The folder through which <c>fedactors local</c> reaches the running <c>up</c>.</summary>
    public string Control => Path.Combine(Root, "control");

    public string RunFile => Path.Combine(Root, RunFileName);

    /// <summary>The table of columns. It exists only if <c>init</c> was given tables.</summary>
    public string ColumnsFile => Path.Combine(Root, KitColumns.FileName);

    /// <summary>The file that names the user's own network. It exists only after <c>init --model FILE</c>.</summary>
    public string NetworkFile => Path.Combine(Root, "network.conf");

    public string SeedFile => Path.Combine(KitOf(SeedName), KitDirectory.ConfigurationFile(PeerRole.Seed));

    public string OperatorKit => KitOf(OperatorName);

    /// <summary>The names of all node kits, including any that <c>fedactors provision</c> has added.</summary>
    public IReadOnlyList<string> Sites =>
    [
        .. Directory.EnumerateDirectories(Kits).Select(kit => Path.GetFileName(kit))
            .Where(name => File.Exists(NodeFileOf(name))).Order(StringComparer.Ordinal),
    ];

    public static string AddressOf(int port) => $"https://127.0.0.1:{port}";

    /// <summary>Returns the federation whose kit has this configuration file; null if the kit is elsewhere.</summary>
    public static LocalFederation? FindByKitFile(string file)
    {
        LocalFederation? found = new FileInfo(file).Directory?.Parent?.Parent is { } root ? new(root.FullName) : null;
        return found is not null && File.Exists(found.SeedFile) ? found : null;
    }

    public string KitOf(string name) => Path.Combine(Kits, name);

    public string NodeFileOf(string site) => Path.Combine(KitOf(site), KitDirectory.ConfigurationFile(PeerRole.Node));

    /// <summary>Lets a site read by a table of columns, if that file exists.</summary>
    public void ShareColumns(string site, string file)
    {
        if (File.Exists(file))
        {
            ResultFiles.Write(Path.Combine(KitOf(site), KitColumns.FileName),
                "# The node reads this site's table of columns for every run. Rows below the next line apply only to this site.\n"
                + $"include required({HoconText.PathFrom(KitOf(site), file)})\n");
        }
    }

    public string LogOf(string name) => Path.Combine(Logs, $"{name}.log");

    public string ResultsOf(string run) => Path.Combine(Root, "results", SiteNames.IsName(run) ? run : FileNames.Distinct(run));

    /// <summary>
    /// Reads every process's configuration, and checks that no process accepts connections from other machines.
    /// </summary>
    /// <returns>The seed node's port, its run's model, and the nodes' options in the order of <see cref="Sites"/>.</returns>
    public (int Port, ModelOptions Model, IReadOnlyList<NodeOptions> Nodes) Validate()
    {
        SeedOptions seed = TabularSettings.Reader.ReadSeed(ConfigurationLoader.Load(SeedFile, []));
        IPEndPoint listen = Loopback(SeedFile, "seed-node.listen", seed.Listen);
        return (listen.Port, seed.Federation.Model, [.. Sites.Select(NodeFileOf).Select(ReadNode)]);
    }

    public StoreAddress ReadStoreAddress() =>
        Options.Store(TabularSettings.Reader.ReadSeed(ConfigurationLoader.Load(SeedFile, [])).Store);

    /// <summary>Whether a seed node is using the federation's own store, whoever has started it.</summary>
    public bool IsSeedRunning() => ReadStoreAddress() is StoreAddress.Sqlite store && StoreDirectory.IsLocked(store.Directory);

    /// <summary>Checks that the folder holds a federation, and that root does not write to another user's.</summary>
    public void RequireOwn()
    {
        if (!File.Exists(SeedFile))
        {
            throw new UsageException($"there is no federation in {Root}: {SeedFile} is missing. Specify the directory that "
                + $"fedactors init created. {KitDirectory.HowToCreate}");
        }

        FileOwner.RequireNotForeign(Kits);
    }

    /// <summary>Replaces the seed node's port in the configuration of every kit.</summary>
    public void ChangePort(int from, int to)
    {
        var address = new Regex($"""(?<=(127\.0\.0\.1|localhost):){from}(?=")""", RegexOptions.None, TimeSpan.FromSeconds(1));
        string operatorFile = Path.Combine(OperatorKit, KitDirectory.ConfigurationFile(PeerRole.Operator));

        // Rewrite the seed node's file last, so that the user can repeat the port change if it is interrupted.
        foreach (string file in (string[])[.. Sites.Select(NodeFileOf), operatorFile, SeedFile])
        {
            ResultFiles.Write(file, address.Replace(File.ReadAllText(file), $"{to}"));
        }
    }

    /// <summary>Reads a node's configuration, and checks that the node accepts no connections from other machines.</summary>
    public static NodeOptions ReadNode(string file)
    {
        NodeOptions node = TabularSettings.Reader.ReadNode(ConfigurationLoader.Load(file, []));
        if (node.Probes is { } probes)
        {
            Loopback(file, "node.probes", probes);
        }

        return node;
    }

    private static IPEndPoint Loopback(string file, string setting, string address) =>
        IPEndPoint.TryParse(address, out IPEndPoint? endpoint) && IPAddress.IsLoopback(endpoint.Address) ? endpoint
        : throw new UsageException($"{file}: {setting} is {address}, but a local federation listens only on 127.0.0.1. To serve "
            + "other machines, start the processes with fedactors seed and fedactors node.");
}
