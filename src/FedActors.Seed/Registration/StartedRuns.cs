namespace FedActors.Seed.Registration;

/// <summary>Runs that operators have started by a command. They wait in the store, so that whichever seed leads finds them.</summary>
internal static class StartedRuns
{
    /// <summary>Validates the settings of a run that an operator starts, and returns it as the store is to keep it.</summary>
    /// <exception cref="MalformedInputException">It cannot be led: the message says why, and what to change.</exception>
    /// <param name="completeStudy">Validates and completes a run of analyses.</param>
    public static RegisteredRun Check(
        IBlobStore blobs, string settings, string by, ILogger? log = null, Func<FederationOptions, FederationOptions>? completeStudy = null)
    {
        FederationOptions options = Read(settings, "the run's configuration", blobs, (root, read) =>
        {
            // The command sends an effective configuration, which has the settings that are meant for the store.
            IneffectiveSetting[] ineffective = IneffectiveSettings.In(SettingPlace.Start | SettingPlace.Store, root, read);

            // It also has the attackers of every rule, derived from the cohort, which nobody wrote.
            log?.Warn(ineffective.Where(setting => !setting.Path.EndsWith(".attackers", StringComparison.Ordinal)));
        });
        string? flaw = options.Data.IsOfFiles
            ? $"data.source = {options.Data.Source.ToString().ToLowerInvariant()} names files, which the seeds do not have. Nodes have the data: set data.source = declared."
            : options.Strategy.Assembly is not null
            ? "strategy.assembly names a file with code, which seeds load only for the run in their own configuration."
            : SubRuns.IsSubRun(options.Name)
            ? $"the name {options.Name} has the form under which a run's column sums or scores are stored; give this one another name."
            : null;
        if (flaw is not null)
        {
            throw new MalformedInputException("the run", flaw);
        }

        options = options with { Run = options.Run with { StartedBy = by } };

        // What the settings do not allow is refused now, and not when the run's turn comes.
        if (options.Study is null)
        {
            ModelSize.Require(options.Run, FederatedTaskFactory.CreateForSeed(options));
        }
        else
        {
            options = completeStudy?.Invoke(options) ?? options;
        }

        return new RegisteredRun(options.Name, options.Configuration, EffectiveConfiguration.Json(options), default, RunWish.Run, default);
    }

    /// <summary>The started runs behind that one which nobody has stopped, in their order.</summary>
    public static IEnumerable<RegisteredRun> After(FederationStore store, string after) => Behind(store, after).Where(run => run.Wish != RunWish.Stop);

    /// <summary>The options of a started run.</summary>
    /// <exception cref="MalformedInputException">This release cannot read its settings.</exception>
    public static FederationOptions OptionsOf(FederationStore store, string run) =>
        Read(store.Runs.Find(run)?.Settings ?? throw new MalformedInputException($"run {run}", "the store does not have it."), $"settings of run {run}", store.Blobs);

    /// <summary>Whether an operator has started it, so that no seed's file describes it.</summary>
    public static bool IsStarted(RegisteredRun run) => run.Settings.Contains("\"started-by\":\"", StringComparison.Ordinal);

    /// <summary>The run that its settings in the store describe.</summary>
    /// <param name="check">Looks at what was read, and may refuse it.</param>
    /// <exception cref="MalformedInputException">This release cannot read them.</exception>
    public static FederationOptions Read(string settings, string source, IBlobStore blobs, Action<ConfigSection, FederationOptions>? check = null)
    {
        try
        {
            var root = new ConfigSection(HoconDocument.ParseText(settings, source));
            FederationOptions options = !root.HasValue(AnalysisAssembly.Name) ? FederationReader.ReadAlone(root)
                : throw root.Error(
                    AnalysisAssembly.Name, "it names a file with code, which a seed loads only from its own file.");
            check?.Invoke(root, options);
            return options with { Model = options.Model with { From = options.Model.From?.In(blobs.Find) } };
        }
        catch (HoconException error)
        {
            throw new MalformedInputException($"{error.Origin}", error.Path.Length == 0 ? error.Problem : $"{error.Path}: {error.Problem}");
        }
    }

    /// <summary>The runs of the queue behind that one.</summary>
    public static IEnumerable<RegisteredRun> Behind(FederationStore store, string after)
    {
        // In this order: a concurrent run that is started in between is in neither list, or only in the second.
        IReadOnlyList<RegisteredRun> all = store.Runs.All();
        IReadOnlySet<string> concurrent = store.ConcurrentRuns.All();
        return all.Skip(all.Index().FirstOrDefault(run => run.Item.RunId == after, (-1, null!)).Index + 1)
            .Where(run => IsStarted(run) && !concurrent.Contains(run.RunId));
    }
}
