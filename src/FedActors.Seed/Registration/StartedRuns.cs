namespace FedActors.Seed.Registration;

/// <summary>Runs that operators have started by command. They are kept in the store, so that any leader can find them.</summary>
internal static class StartedRuns
{
    /// <summary>Validates the settings of a run that an operator starts, and returns the run to be stored.</summary>
    /// <exception cref="MalformedInputException">The settings are invalid.</exception>
    /// <param name="completeStudy">Validates and completes a run of analyses.</param>
    public static RegisteredRun Check(
        IBlobStore blobs, string settings, string by, ILogger? log = null, Func<FederationOptions, FederationOptions>? completeStudy = null)
    {
        FederationOptions options = Read(settings, "the run's configuration", blobs, (root, read) =>
        {
            // The start command sends the fully resolved configuration, so also accept settings that occur only in stored runs.
            IneffectiveSetting[] ineffective = IneffectiveSettings.In(SettingPlace.Start | SettingPlace.Store, root, read);

            // Do not warn about each aggregation rule's attacker count: it is derived from the cohort and was not written by
            // the user.
            log?.Warn(ineffective.Where(setting => !setting.Path.EndsWith(".attackers", StringComparison.Ordinal)));
        });
        string? flaw = options.Data.IsOfFiles
            ? $"data.source = {options.Data.Source.ToString().ToLowerInvariant()} refers to files, which seed nodes do not "
                + "have. Set data.source = declared, so that each node reads its own data."
            : options.Strategy.Assembly is not null
            ? "strategy.assembly refers to executable code, which seed nodes load only for the run in their own configuration."
            : SubRuns.IsSubRun(options.Name)
            ? $"the name {options.Name} has a form that is reserved for the internal runs that compute column sums or scores; "
                + "give this run another name."
            : null;
        if (flaw is not null)
        {
            throw new MalformedInputException("the run", flaw);
        }

        options = options with { Run = options.Run with { StartedBy = by } };

        // Reject invalid settings now instead of when the run reaches the front of the queue.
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

    /// <summary>Returns the queued runs after the given one, in order, except those that were stopped.</summary>
    public static IEnumerable<RegisteredRun> After(FederationStore store, string after) => Behind(store, after).Where(run => run.Wish != RunWish.Stop);

    /// <summary>The options of a started run.</summary>
    /// <exception cref="MalformedInputException">This release cannot read the run's settings.</exception>
    public static FederationOptions OptionsOf(FederationStore store, string run) =>
        Read(store.Runs.Find(run)?.Settings ?? throw new MalformedInputException($"run {run}",
            "the run is not in the store."), $"settings of run {run}", store.Blobs);

    /// <summary>
    /// Whether the run was started by an operator instead of being defined in a seed node's configuration file.
    /// </summary>
    public static bool IsStarted(RegisteredRun run) => run.Settings.Contains("\"started-by\":\"", StringComparison.Ordinal);

    /// <summary>Parses a run's stored settings.</summary>
    /// <param name="check">Inspects the parsed settings and may throw to reject them.</param>
    /// <exception cref="MalformedInputException">This release cannot read the settings.</exception>
    public static FederationOptions Read(string settings, string source, IBlobStore blobs, Action<ConfigSection, FederationOptions>? check = null)
    {
        try
        {
            var root = new ConfigSection(HoconDocument.ParseText(settings, source));
            FederationOptions options = !root.HasValue(AnalysisAssembly.Name) ? FederationReader.ReadAlone(root)
                : throw root.Error(
                    AnalysisAssembly.Name, "this setting refers to executable code, which a seed node loads only from its own "
                        + "configuration.");
            check?.Invoke(root, options);
            return options with { Model = options.Model with { From = options.Model.From?.In(blobs.Find) } };
        }
        catch (HoconException error)
        {
            throw new MalformedInputException($"{error.Origin}", error.Path.Length == 0 ? error.Problem : $"{error.Path}: {error.Problem}");
        }
    }

    /// <summary>Returns the queued runs after the given one.</summary>
    public static IEnumerable<RegisteredRun> Behind(FederationStore store, string after)
    {
        // Read all runs before the concurrent runs. A concurrent run that starts between the two reads then appears only in the
        // second list and is not mistaken for a queued run.
        IReadOnlyList<RegisteredRun> all = store.Runs.All();
        IReadOnlySet<string> concurrent = store.ConcurrentRuns.All();
        return all.Skip(all.Index().FirstOrDefault(run => run.Item.RunId == after, (-1, null!)).Index + 1)
            .Where(run => IsStarted(run) && !concurrent.Contains(run.RunId));
    }
}
