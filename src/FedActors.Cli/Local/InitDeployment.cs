namespace FedActors.Cli.Local;

/// <summary>
/// <c>init --host</c>: writes the authority and the kits of the seed node and the administrator. It writes nothing for the
/// sites, which create their own keys and policies when they join.
/// </summary>
/// <param name="sites">The sites that runs wait for even before they have joined.</param>
internal sealed class InitDeployment(LocalFederation federation, InitHost host, IReadOnlyList<InitSite> sites)
{
    private string SeedKit => federation.KitOf(LocalFederation.SeedName);

    private string SiteList => $"[{string.Join(", ", sites.Select(site => HoconText.Quoted(site.Name)))}]";

    /// <summary>Writes the federation, and returns the lines that tell the user how to continue.</summary>
    public IEnumerable<string> Create(RunJob job, bool hasDistinctClasses, TimeSpan lifetime)
    {
        IReadOnlyList<string> changes = job.CollectOverrides().Settings;
        OwnNetwork? network = job.FindOwnNetwork();
        RefuseWhatSitesDecide(hasDistinctClasses, [.. changes.Where(each => network is null || !IsOfPacking(each))]);
        ILookup<bool, string> isOfSeed = changes.ToLookup(setting => setting.StartsWith("seed-node.", StringComparison.Ordinal));
        string[] settings = FirstRun(job, [.. isOfSeed[false]]);
        if (network is not null)
        {
            ConfigSection stated = RemoteRun.Parse([.. network.ListSettings("."), .. settings]);
            settings = [.. settings, .. RunDefaults.ChooseForApp(stated.HasValue, TabularSettings.Reader.ReadForCluster(stated))];
        }

        FederationOptions? run = settings is [] ? null
            : SettingWarnings.Read(
                TabularSettings.Reader, SettingPlace.Start, RemoteRun.Parse([.. network?.ListSettings(".") ?? [], .. settings]),
                Terminal.Errors);
        string[] notices = run is null ? [] :
        [
            $"The run {run.Name} waits for {Figures.Count(Math.Max(run.Run.Sites.Count, run.Run.FirstMembers), "site")} to join.",
            .. QuorumNotice.Describe(run, Math.Max(sites.Count, run.Run.FirstMembers)),
            .. PermissionNotice.DescribeRun(run, sites.Count),
            .. RunText.DescribeVisibility(run),
            .. RunText.DescribeDepartures(run),
        ];
        InitWriter.AllOrNothing(federation, () =>
        {
            Write(lifetime, [$"seed-node.sites={SiteList}", .. isOfSeed[true], .. settings.Where(each => !IsOfPacking(each))]);
            if (network is not null)
            {
                Pack(network, run!);
            }
        });
        return
        [
            $"Created a federation in {federation.Root}, whose seed node will be at {host.Address}.",
            $"{federation.Authority} contains the root key. Back it up, and keep it off the seed node.",
            host.Firewall,
            .. notices,
            "",
            $"1. Move only {SeedKit} to the server, and run there: {CommandText.Of("seed", "--kit", LocalFederation.SeedName)}",
            "2. Then invite the sites, and people as NAME:researcher: " + CommandText.Of(
                ["invite", .. sites.Select(site => site.Name).DefaultIfEmpty("NAME..."), "--ca", federation.Authority]),
        ];
    }

    private static bool IsOfPacking(string setting) => ((string[])["trainer.", "model.files", "model.checkpoint"])
        .Any(prefix => setting.StartsWith(prefix, StringComparison.Ordinal));

    private void Pack(OwnNetwork network, FederationOptions run)
    {
        var code = new InitCode(federation);
        code.RememberPython(run.Trainer);
        code.Pack(run, agreed: null);
        ResultFiles.Append(
            federation.SeedFile, HoconText.Lines(network.ListSettings(Path.GetDirectoryName(Path.GetFullPath(network.File))!)));
    }

    private void RefuseWhatSitesDecide(bool hasDistinctClasses, string[] changes)
    {
        string? mistake = sites.FirstOrDefault(site => site.File is not null) is { } given
            ? $"each site names its own data when it joins. Write {given.Name} instead of {given.Name}={given.File}."
            : Array.Find(changes, setting => InitPlan.IsOfNode(setting, hasImages: true)) is { } own
            ? $"each site decides its own settings. A site can set {own.Split('=')[0]} with `fedactors join --set`."
            : hasDistinctClasses
            ? $"init reads no data, so it cannot list the classes for {InitClasses.Distinct.Name}. State them in data.schema."
            : null;
        if (mistake is not null)
        {
            throw new UsageException($"with --host, {mistake}");
        }
    }

    /// <summary>Returns the settings of the run that the seed node starts by itself, if the options describe one.</summary>
    private string[] FirstRun(RunJob job, string[] changes)
    {
        IReadOnlyList<string> chosen = JobSettings.ChooseForCluster(job);
        ConfigSection stated = RemoteRun.Parse([.. chosen, .. changes]);
        if (job.File is not null || stated.HasValue("model.from"))
        {
            throw new UsageException("with --host, the seed node cannot read this machine's files. Pass a run file "
                + "or model.from to `fedactors start` when the sites have joined.");
        }

        if (chosen is [])
        {
            return changes is [] ? [] : throw new UsageException($"--set {changes[0].Split('=')[0]} has no effect without a "
                + "run. Add --label or --analysis, or pass the setting to `fedactors start` later.");
        }

        string known = RunDefaults.HasFixedSites(TabularSettings.Reader, stated)
            ? $"run.sites={SiteList}" : $"data.centres={Math.Max(sites.Count, stated.Int("run.members-min", 1))}";
        string[] listed = sites is [] ? [] : [known];
        return new RemoteRun(TabularSettings.Reader, [.. listed, .. chosen, .. changes]).Complete(federation.Name, sites.Count);
    }

    private void Write(TimeSpan lifetime, string[] seedSettings)
    {
        CertificateAuthority authority = InitWriter.CreateAuthority(federation);
        void Issue(IssueOrder order, KitSettings settings) => KitDirectory.Create(
            federation.KitOf(order.Name), authority.Issue(order with { Lifetime = lifetime, SignsAhead = true }), settings);

        Issue(new IssueOrder { Role = PeerRole.Seed, Name = LocalFederation.SeedName, Hosts = [host.Name] },
            new KitSettings { Listen = $"{host.Listen}", Advertise = host.Address });
        Issue(new IssueOrder { Role = PeerRole.Operator, Name = LocalFederation.OperatorName },
            new KitSettings { Seeds = [host.Address] });
        ResultFiles.Append(federation.SeedFile, HoconText.Lines(seedSettings));
        TabularSettings.Reader.ReadSeed(ConfigurationLoader.Load(federation.SeedFile, []));
    }
}
