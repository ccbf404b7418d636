namespace FedActors.Cli.Local;

/// <summary>
/// Writes the kit of a site that <c>init</c> has not planned. It copies the first site's settings, and has data of its own.
/// </summary>
internal sealed class AddedSite(LocalFederation federation, InitSite site)
{
    // These name a port, files, a speed or evidence that belong to the first site alone.
    private static readonly string[] Personal = ["node.probes", "node.data-sets", "node.emulate", SharedValues.Setting];

    /// <summary>The lines of <c>--set</c>, which override the copied settings.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    private string Kit => federation.KitOf(site.Name);

    /// <param name="speed">Examples per second; null for the machine's own speed.</param>
    public void WriteKit(double? speed)
    {
        if (Path.Exists(Kit))
        {
            throw new UsageException($"the site {site.Name} already exists. Choose another name, or start its node with: "
                + CommandText.Of("local", federation.Root, "restore", site.Name));
        }

        IReadOnlyList<NodeOptions> nodes = federation.Validate().Nodes;
        string first = ConfigurationLoader.LoadPart(federation.SeedFile, []).Strings("seed-node.sites")
            .Intersect(federation.Sites).FirstOrDefault()
            ?? throw new UsageException($"{federation.Kits} has no site from fedactors init whose settings could be copied.");
        string file = federation.NodeFileOf(first);
        ConfigSection copied = ConfigurationLoader.Load(file, []);
        string[] own =
        [
            .. Personal.Where(copied.HasValue).Select(path => $"{path}=null"),
            .. copied.HasValue("node.centre") ? ChoosePart(nodes) : NameFile(nodes, TabularSettings.Reader.ReadNode(copied)),
            .. speed is null ? (string[])[] : [$"node.emulate.speed={speed:R}"],
            .. Settings,
        ];

        // The kits lie side by side, so relative paths mean the same in both. A certificate is issued only for valid settings.
        NodeOptions node = TabularSettings.Reader.ReadNode(ConfigurationLoader.Load(file, own));
        CertificateAuthority authority = CertificateAuthority.Open(federation.Authority, ProvisionCommand.Passphrase());
        KitDirectory.Create(Kit, authority.Issue(new IssueOrder { Role = PeerRole.Node, Name = site.Name }), new KitSettings());
        ResultFiles.Write(federation.NodeFileOf(site.Name),
            $"# The settings of {site.Name}: a copy of those of {first}, and at the end its own.\n{File.ReadAllText(file)}\n"
            + $"# Only for {site.Name}:\n{HoconText.Lines(own)}");
        federation.ShareColumns(site.Name, federation.ColumnsFile);
        authority.SignAhead().WriteTo(federation.KitOf(LocalFederation.SeedName));
        Console.Out.WriteLine(Screen.Printable($"Created {Kit} with the settings and the policy of {first}."));
        WarnOfCopiedInputs(copied, first);
        if (InitProject.Trusting(federation).Any())
        {
            InitProject.Approve(federation, [site.Name], "fedactors local add was given this site's data");
            new InitCode(federation).ApproveAt(site.Name);
        }

        if (site.File is not null && SiteConsent.Read(node.Rules).IsGiven)
        {
            Console.Out.WriteLine(ConsentNotice.OfInit);
        }

        if (node.Rules.Permissions.HasFlag(SitePermissions.UnmaskedUpdates))
        {
            Console.Out.WriteLine(UnmaskedNotice.OfInit);
        }
    }

    /// <summary>Only a run's code knows whether such a value names the first site's data, or something that all share.</summary>
    private void WarnOfCopiedInputs(ConfigSection copied, string first)
    {
        const string CodeSettings = "trainer.settings";
        string[] stated = [.. Settings.Select(setting => setting.Split('=', 2)[0].Trim())];
        bool IsCopied(string path) => copied.Json(path) is not (null or "[]") && !stated.Contains(path);

        IEnumerable<string> keys = IsCopied(CodeSettings) ? copied.Section(CodeSettings).Value.Fields.Keys : [];
        string[] paths = [.. keys.Select(key => $"{CodeSettings}.{key}"), "trainer.arguments", "trainer.sandbox.files"];
        if (paths.Where(IsCopied).ToArray() is not [_, ..] same)
        {
            return;
        }

        ErrorLine.Warn([$"{site.Name} has copied {string.Join(", ", same)} from {first}, so a run's code may read the data of "
            + $"{first}. If {site.Name} needs other values, change them in {federation.NodeFileOf(site.Name)}, and then kill and "
            + "restore its node. To state them from the start, give add the option --set."]);
    }

    /// <summary>Gives the site a further part of the run's own data.</summary>
    private string[] ChoosePart(IReadOnlyList<NodeOptions> nodes)
    {
        if (site.File is not null)
        {
            throw new UsageException($"the sites of {federation.Root} take parts of the run's own data, so a site cannot bring "
                + $"a file. Give only its name: {CommandText.Of("local", federation.Root, "add", site.Name)}");
        }

        int part = nodes.Max(node => node.Federation.Data.Centres);
        FederationOptions run = nodes[0].Federation;
        if (run.Data.IsOfFiles || run.Data.Source == DataSource.None || run.Partition.Kind != PartitionKind.Iid)
        {
            ErrorLine.Warn([$"{site.Name} takes part {part + 1} of {part + 1} of data that the other sites have already divided, "
                + "so it shares rows with them."]);
        }

        return [$"data.centres={part + 1}", $"node.centre={part}"];
    }

    private string[] NameFile(IReadOnlyList<NodeOptions> nodes, NodeOptions first)
    {
        DataOptions data = first.Federation.Data;
        if (data.Source == DataSource.None)
        {
            return site.File is null ? [] : throw new UsageException($"the sites of {federation.Root} have no tables, because a "
                + $"run's code loads their data. Give only a name: {CommandText.Of("local", federation.Root, "add", site.Name)}");
        }

        bool needsImages = data.Source == DataSource.Pictures;
        if (site.File is not { } file || site.HasImages != needsImages)
        {
            throw new UsageException($"each site of {federation.Root} has its own {(needsImages ? "image folder" : "table")}. "
                + $"Name that of the new site: {CommandText.Of("local", federation.Root, "add", $"{site.Name}=PATH")}");
        }

        InitSite.RequireDistinctFiles([.. federation.Sites.Zip(nodes, (name, node) => new InitSite(name, FindFile(node))), site]);
        string path = HoconText.PathFrom(Kit, file);
        if (needsImages)
        {
            return [$"data.pictures.directory={path}"];
        }

        Table.Open(file, data.Csv.Table);
        IEnumerable<CsvOptions> others =
            nodes.Select(node => node.Federation.Data).Where(other => other.Source == DataSource.Csv).Select(other => other.Csv);
        return ["data.source=csv", $"data.csv.file={path}", .. InitEvidence.ForNewcomer(file, first, others)];
    }

    private static string? FindFile(NodeOptions node) => node.Federation.Data switch
    {
        { Source: DataSource.Csv } data => data.Csv.PathIn(null),
        { Source: DataSource.Pictures } data => data.Pictures.Directory,
        _ => null,
    };
}
