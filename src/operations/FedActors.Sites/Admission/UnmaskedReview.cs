namespace FedActors.Sites.Admission;

/// <summary>Decides whether a site lets the seed node see its training updates.</summary>
internal static class UnmaskedReview
{
    public static RunRefusal Refusal { get; } = new(
        DeclineCause.Policy, $"policy: {Lacks}", $"policy, rule {Lacks}");

    private const string Lacks = "permissions: the run does not mask updates. Remove the setting that excludes masks, such as a "
        + "robust rule or run.late = carry, or the site must add unmasked-updates to node.policy.permissions";

    public static bool IsAskedBy(RunDescription? run) =>
        run is null or { Study: null, Method.IsEvaluation: false, Protection.IsMasked: false };

    /// <param name="hasTrainer">Whether the data are read by the host program's own trainer.</param>
    public static bool Allows(NodeOptions options, string run, bool hasTrainer, SiteContext site) =>
        AllowsNew(options, run, hasTrainer) || HasBegunUnmasked(options, run, site);

    /// <summary>Whether the site's settings let it begin such a run.</summary>
    public static bool AllowsNew(NodeOptions options, string run, bool hasTrainer)
    {
        (DataSetRules rules, FederationOptions own) = (options.Rules, options.Federation);
        if (!hasTrainer && !HasOwnData(options))
        {
            return true;
        }

        // The request that a steward approves says that updates are not masked.
        return rules.Permissions.HasFlag(SitePermissions.UnmaskedUpdates) || rules.Approval == ApprovalMode.Manual
            || (own.StatesUnmaskedRun && own.Name == run);
    }

    /// <summary>Generated and published data, and a share of a data set that the run divides, are not the site's own.</summary>
    private static bool HasOwnData(NodeOptions options) => options.Federation switch
    {
        { DrawsUpdates: true } => false,
        { Data.Source: DataSource.None } => true,
        { Data: { IsOfFiles: true, Source: not DataSource.Idx, Centres: 1 } } => options.Centre is null,
        _ => false,
    };

    /// <summary>A run that has begun keeps the site's acceptance. Its records, and not the seed node, say how it began.</summary>
    private static bool HasBegunUnmasked(NodeOptions options, string run, SiteContext site)
    {
        if (site.Ledgers.Memory(options).Find(run) is not { } seen)
        {
            return false;
        }

        // Each data set has its own memory, but the node has one log and one list of disclosures.
        string state = site.Options.State;
        if (SiteLog.Read(state).Any(entry => entry is { Kind: "update", Masked: false } && entry.Run == run))
        {
            return true;
        }

        // A disclosure without a time is older than the log. Under masks, the site would have helped to unmask a round.
        return seen.Reveals == 0 && DisclosureLedger.ReadRecorded(state).Any(each => each.Time is null && each.Run == run);
    }
}
