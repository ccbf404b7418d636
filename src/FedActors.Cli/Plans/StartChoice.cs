namespace FedActors.Cli.Plans;

/// <summary>Reads the run of <c>fedactors start</c> from a file, or composes it from options.</summary>
internal static class StartChoice
{
    // A seed node that has just started or taken over reads its store first.
    private static readonly TimeSpan LoadingMax = TimeSpan.FromSeconds(10), LoadingPause = TimeSpan.FromMilliseconds(250);

    // Nodes may have been started just before the command.
    private static readonly TimeSpan ConnectingMax = TimeSpan.FromSeconds(5);

    /// <param name="file">The command's argument, or null.</param>
    public static FederationOptions Read(ParseResult parsed, string? file, ClusterConnection cluster)
    {
        if (file is not null && RunChoice.FirstGiven(parsed) is { } option)
        {
            throw new UsageException($"{file} and {option.Name} both define the run. Specify only one of them; --set changes "
                + "a file's settings.");
        }

        IReadOnlyList<string> chosen = RunChoice.SettingsOf(parsed);
        string[] changes = RunChoice.Changes(parsed, parsed.Settings);
        FederationOptions run = (file is null ? RunChoice.FileOf(parsed) : ConfigurationFile.Require(file)) is { } path
            ? ReadFile(ConfigurationLoader.Load(path, changes))
            : chosen is [] ? throw new UsageException("fedactors start needs FILE.conf, or options that say what to compute: "
                + "--label COLUMN trains a model, --model cnn classifies images, and --analysis KIND computes statistics.")
            : Compose(
                new RemoteRun([.. chosen, .. RunChoice.NetworkOf(parsed)?.Settings(".") ?? [], .. changes]), cluster);
        if (chosen is not [] || parsed.GetValue(RunChoice.Masks))
        {
            Array.ForEach(RunChoice.Visibility(run), Console.Error.WriteLine);
        }

        return run;
    }

    /// <summary>Bounds the run's waits unless the file has its own value, which may be null.</summary>
    internal static FederationOptions ReadFile(ConfigSection root)
    {
        FederationOptions run = SettingWarnings.Read(SettingPlace.Start, root);
        return root.IsStated("run.wait-max") ? run : run with { Run = run.Run.WithAutomaticWait() };
    }

    private static FederationOptions Compose(RemoteRun plan, ClusterConnection cluster)
    {
        if (plan.BringsCode)
        {
            RunUpload.RequireSupport(cluster);
        }

        IReadOnlyList<string>? listed = cluster.Signer.SitesOf(plan.Project, cluster);
        int sites = listed?.Count ?? KnownSites(cluster);

        // A researcher cannot see which names other people's runs have taken.
        string name = $"{plan.Kind}-{DateTime.UtcNow:yyyyMMdd-HHmmss}";
        FederationOptions run = SettingWarnings.Read(SettingPlace.Start, RemoteRun.Parse(plan.Complete(name, sites)));
        PermissionNotice.OfRun(run, sites).ToList().ForEach(Console.Error.WriteLine);
        if (run.Study is null)
        {
            if (run.Run.SelectsAll && !plan.StatesSiteCount)
            {
                run = run with { Run = run.Run with { MembersMin = CountFirstSites(run.Run, listed, cluster) } };
            }

            Console.Error.WriteLine($"The run begins with {Figures.Count(run.Run.MembersMin, "site")}, and each round needs "
                + $"{run.Run.UploadsMin}."
                + (run.Data is not { Request.Label: null, Source: DataSource.Declared } ? ""
                    : " Without --label, it expects image folders."
                        + (run.Model.IsOfSiteCode ? " If your code loads its own data, add --set data.source=none." : "")));
        }

        return plan.BringsCode && RunCode.NamedBy(run.Model) is { } code
            ? run with { Model = run.Model with { Code = code with { IsRequired = true } } } : run;
    }

    /// <summary>Returns the number of sites to begin with: those that are online if they form a quorum, and else all.</summary>
    /// <param name="listed">The sites of the run's project, or null for all sites.</param>
    private static int CountFirstSites(RunOptions run, IReadOnlyList<string>? listed, ClusterConnection cluster)
    {
        for (long began = TimeProvider.System.GetTimestamp(); ; Thread.Sleep(LoadingPause))
        {
            IReadOnlyList<string> all = cluster.Ask(client => client.StatusAsync()).OfflineSites ?? [];
            string[] offline = [.. all.Intersect(listed ?? all)];
            int online = run.MembersMin - offline.Length;
            if (offline is [])
            {
                return run.MembersMin;
            }

            if (online < Math.Max(run.UploadsMin, Steering.MaskedMin(run)))
            {
                Console.Error.WriteLine(Screen.Printable($"The run waits for sites that are offline: {Cells.List(offline)}."));
                return run.MembersMin;
            }

            if (TimeProvider.System.GetElapsedTime(began) > ConnectingMax)
            {
                ErrorLine.Warn([$"the run begins without the sites that are offline: {string.Join(", ", offline)}. They join "
                    + $"when they return. To wait for all sites, start a run with --set run.members-min={run.MembersMin}."]);
                return online;
            }
        }
    }

    private static int KnownSites(ClusterConnection cluster)
    {
        for (long began = TimeProvider.System.GetTimestamp(); ; Thread.Sleep(LoadingPause))
        {
            SeedStatus status = cluster.Ask(client => client.StatusAsync());
            if (status.KnownSites is { } count)
            {
                return count;
            }

            if (TimeProvider.System.GetElapsedTime(began) > LoadingMax)
            {
                throw new MalformedInputException($"seed node {status.Seed}", "it does not report how many sites there are, "
                    + $"because the cluster has no leader or runs an earlier release ({status.Software}). See `fedactors "
                    + "status`, or describe the run in a file.");
            }
        }
    }
}
