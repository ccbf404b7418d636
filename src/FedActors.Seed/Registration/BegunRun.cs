namespace FedActors.Seed.Registration;

/// <summary>Lets a seed resume the run of its own file although the file now gives other options than the run began with.</summary>
internal static class BegunRun
{
    /// <summary>
    /// The options with which the run began, if the file differs from them only in its quorum or in defaults that a release has changed.
    /// The file's quorum is then stored like an operator's change, so that it also holds for the other seeds.
    /// </summary>
    /// <returns>The file's own options in every other case; <see cref="RunInStore.Open"/> corrects or refuses those.</returns>
    public static SeedOptions Resume(SeedOptions options, FederationStore store, ILogger log)
    {
        try
        {
            options = WithSplit(options, store);
            FederationOptions own = options.Federation;
            if (options.Upstream.Count > 0 || store.Runs.All().FirstOrDefault(run => run.RunId == own.Name) is not { } known
                || known.Configuration == own.Configuration || store.LastEntry(own.Name) is null)
            {
                return options;
            }

            RunOptions begun = FederationReader.ReadText(known.Settings, $"settings of run {own.Name}").Run;
            var change = new QuorumChange(
                own.Run.MembersMin == begun.MembersMin ? null : own.Run.MembersMin,
                own.Run.UploadsMin == begun.UploadsMin ? null : own.Run.UploadsMin);
            FederationOptions? resumed = new[] { own, options.WithEarlierDefaults }.OfType<FederationOptions>()
                .Select(read => read with { Run = new QuorumChange(begun.MembersMin, begun.UploadsMin).ApplyTo(read.Run) })
                .Select(read => TableTraining.AsBegun(read, known))
                .FirstOrDefault(read => read.Configuration == known.Configuration);
            if (resumed is null)
            {
                return options;
            }

            if (change.Validate(begun) is { } flaw)
            {
                log.Event(LogLevel.Error, "quorum", $"the quorum is not changed: {flaw}", ("reason", flaw));
                return options;
            }

            store.Quorums.Change(own.Name, change);
            return options with { Federation = resumed };
        }
        catch (Exception error) when (error is IOException or HoconException or MalformedInputException)
        {
            // Opening the run reports a store that does not answer, and settings that this release cannot read.
            return options;
        }
    }

    /// <summary>How the options differ from those with which the run has committed rounds, with the fix; null if they do not.</summary>
    public static string? Conflict(FederationStore store, FederationOptions options) =>
        store.Runs.Find(options.Name) is { } known && known.Configuration != options.Configuration && store.LastEntry(options.Name) is not null
            ? $"it has begun with other settings than this seed's file has: {ChangedSettings.Between(known, options)}. "
                + "Restore them, or give the run another name to compute it with these."
            : null;

    /// <summary>The test split is no part of a run's identity, and a begun run keeps its own.</summary>
    private static SeedOptions WithSplit(SeedOptions options, FederationStore store)
    {
        string name = options.Federation.Name;
        if (store.Runs.All().FirstOrDefault(run => run.RunId == name) is not { } known || store.LastEntry(name) is null)
        {
            return options;
        }

        SplitKind split = FederationReader.ReadText(known.Settings, $"settings of run {name}").Data.Split;
        FederationOptions Split(FederationOptions run) => run with { Data = run.Data with { Split = split } };
        return split == options.Federation.Data.Split ? options : options with
        {
            Federation = Split(options.Federation), WithEarlierDefaults = options.WithEarlierDefaults is { } earlier ? Split(earlier) : null,
        };
    }
}
