using System.Diagnostics;

namespace FedActors.Runs.Remote;

/// <summary>Turns a job into the settings of a cluster's run. A job without a file gets defaults for its sites.</summary>
internal sealed class RunComposer(ClusterConnection cluster, ServerStarter? server, CancellationToken cancellation)
{
    // A seed node that has just started or taken over reads its store first.
    private static readonly TimeSpan LoadingMax = TimeSpan.FromSeconds(10);

    // Nodes may have been started just before the run.
    private static readonly TimeSpan ConnectingMax = TimeSpan.FromSeconds(5);

    public FederationOptions Compose(RunJob job)
    {
        job = DefaultModel.IsOpen(job) && job.File is null ? ChooseModel(job) : job;
        IReadOnlyList<string> chosen = JobSettings.ChooseForCluster(job);
        if (job.File is null && chosen is [])
        {
            throw new UsageException("fedactors start needs FILE.conf, or options that say what to compute: --label COLUMN "
                + "trains a model, --model cnn classifies images, and --analysis KIND computes statistics.");
        }

        List<string> changes = Scenario.SettingsOf(job.CollectOverrides());
        StrategyCatalogue? installed = job.Overrides.Installed;
        string[] stated = [.. chosen, .. job.FindOwnNetwork()?.ListSettings(".") ?? [], .. changes];
        FederationOptions run = job.File is { } file
            ? ComposeFromFile(ConfigurationLoader.Load(file, [.. ChooseModel(file, changes), .. changes]), installed)
            : AddDefaults(stated, installed);
        if (job.AsksAboutSeries && LeavesTimeOpen(job.File, stated))
        {
            run = run with { Data = run.Data with { AsksAboutSeries = true } };
        }

        if (job.File is null || job.IsMasked || DefaultMasks.AppliesTo(run))
        {
            RunText.DescribeVisibility(run).ToList().ForEach(cluster.Messages.ReportStatus);
        }

        if (job.File is null)
        {
            RunText.DescribeDepartures(run).ToList().ForEach(cluster.Messages.ReportStatus);
        }

        return run;
    }

    /// <summary>Bounds the run's waits unless the file has its own value, which may be null.</summary>
    public static FederationOptions ReadFile(
        FederationReader reader, ConfigSection root, MessageSink messages, StrategyCatalogue? installed = null)
    {
        FederationOptions run = SettingWarnings.Read(reader, SettingPlace.Start, root, messages, installed);
        if (root.IsStated("run.members-min") && run.Run.MembersExpected is not null)
        {
            // The reader cannot tell a stated minimum of 1 from the default, which stored settings list.
            run = run with { Run = run.Run with { MembersExpected = run.Run.MembersMin } };
        }

        return root.IsStated("run.wait-max") ? run : run with { Run = run.Run.WithAutomaticWait() };
    }

    private RunJob ChooseModel(RunJob job)
    {
        // Wrong options are reported before the cluster is asked.
        _ = JobSettings.ChooseForCluster(job);
        List<string> changes = Scenario.SettingsOf(job.CollectOverrides());
        string? project = new RemoteRun(cluster.Module.Reader, changes).Project;
        if (!cluster.Signer.CoversMethod(project, JobSettings.Auto, cluster))
        {
            return job;
        }

        int sites = cluster.Signer.FindSites(project, cluster)?.Count ?? CountKnownSites();
        return DefaultModel.Choose(job, cluster.Module.Reader, changes, sites);
    }

    private string[] ChooseModel(string file, IReadOnlyList<string> changes)
    {
        string[] chosen = DefaultModel.ChooseForFile(cluster.Module.Reader, file, changes, SettingPlace.Start);
        ConfigSection root = ConfigurationLoader.Load(file, changes);
        string? project = root.HasValue("project") ? root.String("project", "") : null;
        return chosen is [] || cluster.Signer.CoversMethod(project, JobSettings.Auto, cluster) ? chosen : [];
    }

    private bool LeavesTimeOpen(string? file, string[] stated) => RunDefaults.LeavesTimeOpen(
        cluster.Module.Reader, added => ConfigurationLoader.Load(file, ["data.source=declared", .. stated, .. added]));

    private FederationOptions ComposeFromFile(ConfigSection root, StrategyCatalogue? installed)
    {
        FederationOptions run = ReadFile(cluster.Module.Reader, root, cluster.Messages, installed);

        // Without data.centres, a file does not say how many sites there are.
        if (root.HasValue("data.centres"))
        {
            QuorumNotice.Describe(run, run.Data.Centres).ToList().ForEach(cluster.Messages.ReportStatus);
        }

        return run;
    }

    private FederationOptions AddDefaults(IReadOnlyList<string> stated, StrategyCatalogue? installed)
    {
        var plan = new RemoteRun(cluster.Module.Reader, stated, installed);
        if (plan.BringsCode)
        {
            cluster.RequireUpgradedLeader();
        }

        IReadOnlyList<string>? listed = cluster.Signer.FindSites(plan.Project, cluster);
        int sites = listed?.Count ?? CountKnownSites();

        // A researcher cannot see which names other people's runs have taken.
        string name = $"{plan.Kind}-{DateTime.UtcNow:yyyyMMdd-HHmmss}";
        string[] settings = plan.Complete(name, sites);
        ConfigSection root = RemoteRun.Parse(settings);
        FederationOptions tried = RunUpload.WithOwnPython(cluster.Module.Reader.ReadForCluster(root, installed), cluster);
        root = RemoteRun.Parse([.. settings, .. RunDefaults.ChooseForApp(RemoteRun.Parse([.. stated]).HasValue, tried, server)]);
        FederationOptions run =
            SettingWarnings.Read(cluster.Module.Reader, SettingPlace.Start, root, cluster.Messages, installed);
        cluster.Module.DescribeNeeds(run, sites).ToList().ForEach(cluster.Messages.ReportStatus);
        if (!run.HasFixedSites)
        {
            // A study waits for offline sites, because only those that have consented could join it later.
            if (run is TrainingOptions { Run.MembersExpected: not null } && !plan.StatesSiteCount)
            {
                run = run with { Run = run.Run with { MembersExpected = CountFirstSites(run.Run, listed) } };
            }

            cluster.Messages.ReportStatus(DescribeBeginning(run));
            QuorumNotice.Describe(run, Math.Max(sites, run.Run.FirstMembers)).ToList().ForEach(cluster.Messages.ReportStatus);
        }

        if (plan.BringsCode && RunCode.NamedBy(run.Model) is { } code)
        {
            run = run with { Model = run.Model with { Code = code with { IsRequired = true } } };
        }

        return run;
    }

    private static string DescribeBeginning(FederationOptions run)
    {
        string text =
            $"The run begins with {Figures.Count(run.Run.FirstMembers, "site")}, and each round needs {run.Run.UploadsMin}.";
        if (run is not TrainingOptions { Data: { Request.Label: null, Source: DataSource.Declared } })
        {
            return text;
        }

        text += " Without --label, it expects image folders.";
        return run.Model.IsOfSiteCode ? $"{text} If your code loads its own data, add --set data.source=none." : text;
    }

    /// <summary>Returns the number of sites to begin with: those that are online if they form a quorum, and else all.</summary>
    /// <param name="listed">The sites of the run's project, or null for all sites.</param>
    private int CountFirstSites(RunOptions run, IReadOnlyList<string>? listed)
    {
        long began = Stopwatch.GetTimestamp();
        while (true)
        {
            IReadOnlyList<string> allOffline = cluster.Ask(client => client.StatusAsync(cancellation)).OfflineSites ?? [];
            string[] offline = [.. allOffline.Intersect(listed ?? allOffline)];
            if (offline is [])
            {
                return run.FirstMembers;
            }

            int online = run.FirstMembers - offline.Length;
            if (online < Math.Max(run.UploadsMin, Steering.MaskedMin(run)))
            {
                cluster.Messages.ReportStatus($"The run waits for sites that are offline: {Quote.List(offline)}.");
                return run.FirstMembers;
            }

            if (Stopwatch.GetElapsedTime(began) > ConnectingMax)
            {
                cluster.Messages.Warn($"the run begins without the sites that are offline: {string.Join(", ", offline)}. They "
                    + "join when they return. To wait for all sites, start a run with "
                    + $"--set run.members-min={run.FirstMembers}.");
                return online;
            }

            cancellation.WaitHandle.WaitOne(ClusterPoller.RetryPause);
        }
    }

    private int CountKnownSites()
    {
        long began = Stopwatch.GetTimestamp();
        while (true)
        {
            SeedStatus status = cluster.Ask(client => client.StatusAsync(cancellation));
            if (status.KnownSites is { } count)
            {
                return count;
            }

            if (Stopwatch.GetElapsedTime(began) > LoadingMax)
            {
                throw new MalformedInputException($"seed node {status.Seed}", "it does not report how many sites there are, "
                    + "because the cluster has no leader. See `fedactors status`, or describe the run in a file.");
            }

            cancellation.WaitHandle.WaitOne(ClusterPoller.RetryPause);
        }
    }
}
