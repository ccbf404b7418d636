using Microsoft.Extensions.Logging;

namespace FedActors.Jobs;

/// <summary>Checks a job against its sites, and starts it in this process or in the simulator.</summary>
internal sealed class LocalStart(Job job, Site[] sites, SettingPlace place, ILogger? logger)
{
    // A round waits for a site that has stopped at a breakpoint, and the model does not depend on the clock.
    private const string WaitForAll = "run.deadline=1d";

    private readonly MessageSink _messages = LoggedMessages.For(logger);

    // In a comparison of faults, the number of sites that the current case lacks at its start.
    private int? _comparedLate;

    public UserFailure Failure { get; init; } = new() { SparesRun = place == SettingPlace.Simulate };

    public IReadOnlyList<Cue> LeaderCues { get; init; } = [];

    private bool IsSimulated => place == SettingPlace.Simulate;

    private bool HasOwnData => sites is [{ Content: SiteContent.Tensors or SiteContent.Loaded }, ..];

    private bool HasImages => sites is [{ Content: SiteContent.Files { AreImages: true } }, ..];

    public Run Begin(CancellationToken cancellation) => Failure.Translate(() =>
    {
        sites = Array.ConvertAll(sites, ChooseContent);
        using CancellationTokenRegistration start = cancellation.Register(Failure.Reading.Cancel);
        NamedCue[] cues = ListCues();
        (string name, RunJob complete) = Compose([.. cues.Select(each => each.Cue)]);
        Runner runner = IsSimulated
            ? new SimulationRunner(LocalStudies.AndTraining, _messages)
            : new InProcessRunner(LocalStudies.AndTraining, output: null, _messages);
        var handle = (LocalRunHandle)runner.Start(complete, cancellation);
        handle.ComparesSites = false;
        handle.KeepsPersonalModels = true;
        return new Run(name, handle, Failure, cues);
    });

    /// <summary>Checks the job, and returns it as a candidate in a comparison.</summary>
    /// <exception cref="InvalidJobException">The job is invalid, or an event depends on the job's rounds.</exception>
    public ComparedPolicy Enter(string name)
    {
        sites = Array.ConvertAll(sites, ChooseContent);
        NamedCue[] cues = ListCues();
        string[] causes = [.. cues.Where(each => each.Cue.Round > 1).Select(
            each => $"{each}, which each job of a comparison reaches at another time. State a time instead of a round.")];
        if (causes is not [])
        {
            throw new InvalidJobException(causes);
        }

        return Review(ComposePolicy(name));
    }

    /// <summary>Checks the job, and measures what the sites' faults cost it.</summary>
    /// <exception cref="InvalidJobException">The job is invalid.</exception>
    public FaultReport CompareFaults(int seeds, CancellationToken stop)
    {
        sites = Array.ConvertAll(sites, ChooseContent);
        Dictionary<int, ComparedPolicy> prepared = [];
        ComparedPolicy Prepare(int late)
        {
            _comparedLate = late;
            return prepared[late] = prepared.GetValueOrDefault(late) ?? ComposePolicy("the job");
        }

        using IFaultTrials trials = LocalStudies.AndTraining.OpenFaultTrials(Prepare(0), _messages, stop);
        return new FaultComparison(Prepare, trials) { Seeds = seeds }.Run();
    }

    private ComparedPolicy ComposePolicy(string name)
    {
        LocalJob local = LocalJob.From(Compose([.. ListCues().Select(each => each.Cue)]).Job);
        return new ComparedPolicy(name, job.Settings, local.File, local.Overrides);
    }

    private ComparedPolicy Review(ComparedPolicy policy)
    {
        SettingWarnings.Report(Scenario.Ineffective(policy.Path, policy.Overrides), _messages);
        DownloadedImages.Require(policy.ReadOptions().Data, policy.Overrides.DataDirectory, _messages);
        return policy;
    }

    private NamedCue[] ListCues() =>
    [
        .. sites.SelectMany((site, number) => site.Cues.Select(cue => new NamedCue(site.Name, cue with { Site = number }))),
        .. LeaderCues.Select(cue => new NamedCue("the leader", cue)),
    ];

    /// <summary>Decides between a site's table or images and the network's LoadData, as a node does.</summary>
    private Site ChooseContent(Site site)
    {
        if (job.Network is not { LoadsData: true } network || site.Content is SiteContent.Tensors or SiteContent.Loaded)
        {
            return site;
        }

        if (!RunJobs.LoadsOwnData(job))
        {
            _messages.Warn($"{site.Name}: {network.Type.Name}.LoadData is not called, because the job reads {site.Content.Kind}. "
                + "Only Job.Train calls it.");
            return site;
        }

        _messages.Warn($"{site.Name}: the site has {site.Content.Kind}, but trains on what {network.Type.Name}.LoadData returns. "
            + "Use Site.FromLoadData, or remove that method.");
        return site with { Content = new SiteContent.Loaded() };
    }

    /// <exception cref="InvalidJobException">The job or its sites are invalid. It has the causes of both.</exception>
    private (string Name, RunJob Job) Compose(Cue[] cues)
    {
        List<string> causes = [.. ValidateSites(), .. CompareSlots()];
        RehearsedSite[] nodes =
            [.. sites.Select(site => Collect(causes, () => ReadSite(site), $"{site.Name}: ")).OfType<RehearsedSite>()];
        RunJob? complete = Collect(causes, () => Complete(nodes, cues));
        string? name = complete is null ? null : Collect(causes, () => ReadName(complete));
        return causes is [] ? (name!, complete!) : throw new InvalidJobException(causes);
    }

    /// <summary>Returns null if the step is invalid, so that the later steps can add their causes.</summary>
    private static T? Collect<T>(List<string> causes, Func<T> step, string prefix = "")
        where T : class
    {
        try
        {
            return JobErrors.Translate(step);
        }
        catch (InvalidJobException error)
        {
            causes.AddRange(error.Causes.Select(cause => prefix + cause));
            return null;
        }
    }

    private IEnumerable<string> ValidateSites()
    {
        if (sites is [] && job.Definition.File is null)
        {
            string example = RunJobs.LoadsOwnData(job) ? "FromLoadData(\"north\")" : "From(\"north\", rows)";
            yield return $"The federation has no site. Give it some, such as Site.{example}.";
        }

        foreach ((string name, int count) in sites.CountBy(site => site.Name, StringComparer.OrdinalIgnoreCase)
            .Where(each => each.Value > 1))
        {
            yield return $"{count} sites are named {name}. Give each site its own name.";
        }

        if (sites.DistinctBy(site => site.Content.Kind).ToArray() is [var first, var other, ..])
        {
            yield return $"{first.Name} has {first.Content.Kind}, but {other.Name} has {other.Content.Kind}.";
        }

        if (sites is [var any, ..] && job.Definition.File is null && FindMisfit() is { } needed)
        {
            yield return $"{any.Name} has {any.Content.Kind}, but the job needs {needed}.";
        }

        foreach (Site site in sites.Where(site => !site.Cues.IsEmpty && !IsSimulated))
        {
            yield return $"{new NamedCue(site.Name, site.Cues[0])}, but only a {nameof(SimulatedFederation)} can do that.";
        }

        foreach (Site site in sites.Where(site => !IsSimulated && SiteNodes.ListDeviceSettings(site).Any()))
        {
            yield return $"{site.Name} has {SiteNodes.ListDeviceSettings(site).First()}, but only a "
                + $"{nameof(SimulatedFederation)} or a real node can emulate a device.";
        }

        if (sites is not [] && Array.TrueForAll(sites, JoinsLate))
        {
            yield return "Every site joins late, so the run cannot begin. Let one site be present from the start.";
        }

        foreach (string cause in sites.SelectMany(site => NamedCue.Validate(site).Concat(SiteNodes.Validate(site))))
        {
            yield return cause;
        }
    }

    /// <summary>Compares all names of slots at once. The sites themselves disclose no rare ones, and none if private.</summary>
    private IEnumerable<string> CompareSlots() =>
        from site in sites
        from vector in (site.Content as SiteContent.Table)?.Rows.Slots ?? []
        group (Site: site.Name, vector.Names) by vector.Vector into all
        let first = all.First()
        from other in all.Where(each => !each.Names.SequenceEqual(first.Names)).Take(1)
        select $"The vector {all.Key} has the slots {Quote.List(first.Names)} at {first.Site}, but {Quote.List(other.Names)} at "
            + $"{other.Site}. Pass the columns that it was made from instead, or use one fitted transformer for all sites.";

    /// <summary>Returns what the job needs if the sites have something else; otherwise null.</summary>
    private string? FindMisfit()
    {
        if (job.NeedsImages)
        {
            return HasImages ? null : "image folders";
        }

        if (HasImages)
        {
            return "tables. For images, use Job.ClassifyImages";
        }

        if (sites[0].Content is SiteContent.Loaded && job.Network is not { LoadsData: true })
        {
            return "tables, because it has no network with that method";
        }

        return HasOwnData && job.Network is null
            ? "tables. For a TorchSharp data set, use Job.Train with your own network"
            : null;
    }

    private static bool JoinsLate(Site site) => site.Cues.Any(cue => cue.IsLateJoin);

    private int CountPresent(RehearsedSite[] nodes)
    {
        bool IsDown(Site site) => nodes.Any(node => node.Name == site.Name && !node.Machine.IsUpAt(TimeSpan.Zero));
        return sites.Length - (_comparedLate ?? sites.Count(site => JoinsLate(site) || IsDown(site)));
    }

    private RehearsedSite ReadSite(Site site)
    {
        NodeOptions node = SiteNodes.Read(site, job, Failure, _messages.WarnOnce);
        IneffectiveSetting.RequireProtections(node.Ineffective);
        _messages.WarnAll(node.Ineffective.Select(setting => $"{site.Name}: {setting}"));
        FederationOptions own = node.Federation;
        CallerProgram? caller = job.Network?.CreateProgram(sites, own.Trainer.Threads, Failure, _messages);
        return new RehearsedSite(site.Name, own with { Trainer = own.Trainer with { Caller = caller } }, node.Rules)
        {
            Noise = site.Noise, Machine = node.Emulate,
        };
    }

    private RunJob Complete(RehearsedSite[] nodes, Cue[] cues)
    {
        RunJob translated = RunJobs.Translate(job, HasOwnData);

        // Events are stated in rounds, as the linear model has them.
        if (cues is [] && nodes.All(node => AutoPermission.IsGrantedBy(node.Rules)))
        {
            translated = RunJobs.ChooseModel(translated, nodes.Length);
        }

        StrategyCatalogue installed = job.Code.ToCatalogue(
            Failure.Report, site => sites.ElementAtOrDefault(site.Value)?.Name ?? $"site {site.Value}");
        bool hasNoTables = job.NeedsImages || (HasOwnData && translated.Network is not null);
        string[] stated = RunJobs.ListSettings(translated, hasNoTables, ".");
        string[] source = nodes is [] ? [] : ["data.source=declared"];
        ConfigSection Parse(string[] more) => ConfigurationLoader.Load(translated.File, [.. source, .. stated, .. more]);
        string[] asking = translated.AsksAboutSeries ? RunDefaults.AskAboutSeries(TabularSettings.Reader, Parse) : [];
        var plan = new JobPlan(translated.File, [.. stated, .. asking], installed);
        string[] standby = LeaderCues.Count > 0 ? ["cluster.seeds=2"] : [];
        var overrides = new ScenarioOverrides
        {
            Settings = plan.Complete([.. ChooseForSites(plan, nodes), .. standby]),
            Sites = plan.IsStudy && job.Definition.Label is null ? Array.ConvertAll(nodes, RemoveThreshold) : nodes,
            Rehearse = TrainingRehearsal.CreateTask,
            Installed = installed,
            Cues = cues,
        };
        return new RunJob { File = translated.File, Overrides = overrides };
    }

    /// <summary>An analysis in a program's own process is exact, whatever threshold a site has for models.</summary>
    private static RehearsedSite RemoveThreshold(RehearsedSite site) => site with { Rules = site.Rules with { CellMin = 1 } };

    private IEnumerable<string> ChooseForSites(JobPlan plan, RehearsedSite[] nodes)
    {
        if (sites is [])
        {
            return job.Definition.File is null ? ["data.source=declared"] : [];
        }

        int quorumMin = nodes.Select(node => node.Rules.Policy?.CohortMin ?? 1).DefaultIfEmpty(1).Max();
        string[] names = [.. sites.Select(site => site.Name)];
        IEnumerable<string> settings =
            RunDefaults.ChooseForSites(
                TabularSettings.Reader, plan.Stated, names, Math.Max(1, CountPresent(nodes)), quorumMin, usesSiteData: true);
        if (IsSimulated)
        {
            return settings;
        }

        IEnumerable<string> kept = settings.Except([RunDefaults.BoundedWait, "run.deadline=auto"]);
        return plan.IsStudy ? [.. kept] : [.. kept, WaitForAll];
    }

    /// <summary>Reads all of the run's settings, so that an invalid one is found before the run starts.</summary>
    private string ReadName(RunJob complete)
    {
        ConfigSection root = ConfigurationLoader.Load(complete.File, Scenario.SettingsOf(complete.Overrides));
        FederationOptions run = TabularSettings.Reader.ReadAlone(root, complete.Overrides.Installed);
        RunOptions rounds = run.Run;
        int needed = complete.Overrides.Sites.Select(site => site.Rules.Policy?.CohortMin ?? 1).DefaultIfEmpty(1).Max();
        if (run is TrainingOptions && rounds.UploadsMin < needed)
        {
            throw new UsageException($"a site's node.policy.cohort-min is {needed}, so it would decline rounds that may have "
                + $"only {rounds.UploadsMin} updates (run.uploads-min).");
        }

        return run.Name;
    }
}
