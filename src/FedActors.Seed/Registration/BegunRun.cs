namespace FedActors.Seed.Registration;

/// <summary>
/// Lets a seed node resume the run in its configuration file even though the file's options have changed since the run began.
/// </summary>
internal static class BegunRun
{
    /// <summary>
    /// Returns the options with which the run began, if the configuration file differs from them only in quorum, pacing or
    /// defaults that changed between releases. The file's quorum is then stored in the same way as an operator's change, so
    /// that it also applies to the other seed nodes.
    /// </summary>
    /// <returns>
    /// The run's original options if they can be restored; otherwise the configuration file's options, which
    /// <see cref="RunInStore.Open"/> either stores as a correction or rejects.
    /// </returns>
    public static SeedOptions Resume(SeedOptions options, FederationStore store, ILogger log)
    {
        try
        {
            options = WithKept(options, store);
            FederationOptions own = options.Federation;
            if (options.Upstream.Count > 0 || store.Runs.Find(own.Name) is not { } known
                || store.LastEntry(own.Name) is null)
            {
                return options;
            }

            RunOptions begun = own.Reader.ReadStored(known).Run;
            var change = new Steering(
                own.Run.MembersMin == begun.MembersMin ? null : own.Run.MembersMin,
                own.Run.UploadsMin == begun.UploadsMin ? null : own.Run.UploadsMin);
            FederationOptions? resumed = options.WithEarlierDefaults.Prepend(own)
                .Select(read => read with { Run = AsBegun(read.Run, begun) })
                .Select(read => read.AsBegun(known))
                .FirstOrDefault(read => read.Configuration == known.Configuration);
            if (resumed is null)
            {
                return options;
            }

            if ((change with { Pacing = own.Run.Pacing }).Validate((own with { Run = begun }).SteeredRun) is { } flaw)
            {
                log.Event(LogLevel.Error, "quorum", $"the quorum was not changed: {flaw}", ("reason", flaw));
                return options;
            }

            store.Steering.Change(own.Name, change);
            store.Steering.ChangeByFile(own.Name, own.Run.Pacing, begun.Pacing);
            return known.Configuration == own.Configuration ? options : options with { Federation = resumed };
        }
        catch (Exception error) when (error is IOException or HoconException or MalformedInputException)
        {
            // An unreachable store or unreadable settings are reported later, when the run is opened.
            return options;
        }
    }

    /// <summary>Refuses the file's run if a setting that restricts or protects has no effect, unless it has begun.</summary>
    /// <exception cref="HoconException">The run must not begin.</exception>
    public static void RequireProtections(SeedOptions options, FederationStore store)
    {
        bool mayRefuse = options.Ineffective.Any(setting => setting.Protects || setting.IsExcluded);
        if (mayRefuse && store.LastEntry(options.Federation.Name) is null)
        {
            IneffectiveSetting.RequireProtections(options.Ineffective);
        }
    }

    /// <summary>Automatic pacing changes the default of run.late, which a run keeps for its whole life.</summary>
    private static RunOptions AsBegun(RunOptions file, RunOptions begun) =>
        new Steering(begun.MembersMin, begun.UploadsMin, begun.Pacing) { MembersExpected = file.MembersExpected }.ApplyTo(file)
            with { Late = file.IsAutoPaced == begun.IsAutoPaced ? file.Late : begun.Late };

    /// <summary>
    /// Describes how the options differ from those with which the run's rounds were committed, and how to fix the conflict.
    /// Returns null if they do not differ.
    /// </summary>
    public static string? Conflict(FederationStore store, FederationOptions options) =>
        store.Runs.Find(options.Name) is { } known && known.Configuration != options.Configuration && store.LastEntry(options.Name) is not null
            ? $"it began with settings that differ from this seed node's file: {ChangedSettings.Between(known, options)}. "
                + "Restore the original settings, or give the run another name to start again with the new ones."
            : null;

    /// <summary>
    /// Returns the options with what a run keeps outside its identity: its train/test split, and the lack of named code if an
    /// earlier release began it. Naming code now would void the sites' approvals, and so would a seed node that lacks the file
    /// and dropped its digest. A run also keeps the code that it brought, which is in the store.
    /// </summary>
    private static SeedOptions WithKept(SeedOptions options, FederationStore store)
    {
        string name = options.Federation.Name;
        if (store.Runs.Find(name) is not { } known || store.LastEntry(name) is null)
        {
            return options;
        }

        FederationOptions begun = options.Federation.Reader.ReadStored(known);
        bool lacksCode = begun.Model is { Code: null, CodeFile: not null, CodeDemand: CodeDemand.Same };
        FederationOptions Kept(FederationOptions run) => run with
        {
            Data = run.Data with { Split = begun.Data.Split },
            Model = lacksCode ? run.Model with { Code = null }
                : begun.Model.Code is { Archive: not null } sent ? run.Model with { Code = sent, Archive = null }
                : run.Model.WithCode(run.Model.Code is { Digest: not null } own ? own : begun.Model.Code),
        };
        return options with
        {
            Federation = Kept(options.Federation),
            WithEarlierDefaults = options.WithEarlierDefaults.Select(Kept),
        };
    }
}
