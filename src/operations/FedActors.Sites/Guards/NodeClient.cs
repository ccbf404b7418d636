namespace FedActors.Sites.Guards;

/// <summary>Creates a node's <see cref="ClientMachine"/> for one run, with the site's keys, policy and run history.</summary>
internal static class NodeClient
{
    /// <param name="metrics">The metrics that the site may disclose in addition to updates.</param>
    public static ClientMachine Create(RunGuard guard, SessionPlan plan, MetricsPolicy metrics, SiteRun? part, SiteMemory memory)
    {
        (NodeOptions options, NodeTask? task) = (plan.Options, plan.Task);
        QuerySite? queries = (plan.Work as SessionWork.Queries)?.Approved;
        var security = new SiteSecurity
        {
            Secrets = SystemRandomness.Instance,
            Trust = TrustOf(guard)?.Among(queries?.Peers),
            Policy = options.Rules.Policy,
            Metrics = metrics,
            Memory = memory,
            Dimension = task?.Shape.Dimension,
            Queries = queries,
        };
        int quorum = Math.Max(security.Policy?.CohortMin ?? 1,
            part is { IsManual: true, Description: { } run } ? run.Protection.UploadsMin : 1);
        bool permits = part?.Rules.Permissions.HasFlag(SitePermissions.ChangedSites) == true;
        bool refuses =
            part is { Rules.Approval: ApprovalMode.Automatic, Description: { Study.Privacy: null, Protection.IsMasked: true } }
            && !permits;
        Capabilities? capabilities = task is null ? new(1, 0, []) { RefusesChangedSites = refuses, PermitsChangedSites = permits }
            : CapabilitiesOf(options, task) with
            {
                UploadsMin = quorum > 1 ? quorum : null, Classes = ListClasses(task, part), PermitsOwnSums = PermitsOwnSums(part),
                SendsClassSums = SendsClassSums(part, task),
                HasApprovedEpochs = part is { NeedsApproval: true },
                OtherVersions = part?.Code?.Requirements.OtherVersions is [_, ..] versions
                    ? ShownText.Shorten(string.Join(", ", versions), Capabilities.VersionsLengthMax / 4) : null,
            };
        ClientId number = guard.Node.Tasks.Number;
        return security.CreateClient(number, task?.Trainer.Examples ?? 1, options.Federation.Clients, capabilities);
    }

    /// <summary>The sums show the site's classes and their sizes, and neither noise nor clipping can cover them.</summary>
    public static bool SendsClassSums(SiteRun? part, NodeTask task) =>
        PermitsOwnSums(part) && task.ClipNorm is null && part!.Rules.Metrics is { Noise: 0 } metrics
        && metrics.Allows(SiteMetrics.Columns | SiteMetrics.Examples | SiteMetrics.TestLoss);

    /// <summary>
    /// Opens the storage for a trained but uncommitted update. An update that was trained with different settings or data is
    /// never reused.
    /// </summary>
    public static FileFinishedUpdates OpenFinishedUpdates(RunGuard guard, NodeOptions options, NodeTask task)
    {
        string setting = $"{options.Federation.Configuration} part {options.Centre ?? guard.Node.Tasks.Number.Value} "
            + $"with {task.Trainer.Examples} examples{(options.Rules.Policy is { } policy ? $", telling {policy.Metrics}" : "")}"
            + (task.Code is { } code ? $", code {code.Code.Label}" : "");
        return new FileFinishedUpdates(
            guard.Host.Lane.PathOf("finished", options), setting,
            why => guard.Log.Event(LogLevel.Warning, "finished-update", why));
    }

    /// <summary>
    /// Returns the credentials that secure aggregation uses to sign and verify messages, or null if the kit cannot sign
    /// messages. Without credentials, the node declines only tasks that use secure aggregation.
    /// </summary>
    private static CertificateTrust? TrustOf(RunGuard guard)
    {
        CertificateTrust? trust = CertificateTrust.Of(guard.Node.Kit, guard.Node.Site.Time, out string? problem);
        if (problem is not null)
        {
            guard.Log.Event(LogLevel.Warning, "kit", problem);
        }

        return trust;
    }

    /// <summary>An automatic run needs the site's classes to protect them if the site drops out.</summary>
    private static int[]? ListClasses(NodeTask task, SiteRun? part) => part is { Description.Method.Automatic.Validates: true }
        ? Capabilities.ListClasses(task.ExamplesPerClass ?? task.Dataset?.CountClasses(), part.Rules.RowsMin) : null;

    private static bool PermitsOwnSums(SiteRun? part) =>
        part is { IsManual: false, Rules.PermitsOwnSumsInTraining: true, Description.Method.Automatic.Validates: true };

    private static Capabilities CapabilitiesOf(NodeOptions options, NodeTask task)
    {
        string kind = options.Federation.TrainerKind;
        string[] kinds = kind is not (FederationOptions.ProcessKind or FederationOptions.ScriptKind) ? [kind]
            : options.Federation.Model.IsOfSiteCode ? [FederationOptions.ProcessKind, FederationOptions.ScriptKind]
            : [FederationOptions.ProcessKind];
        bool tellsClasses = options.TellsExamplesPerClass && task.ExamplesPerClass?.Count <= Capabilities.ClassesMax;
        long memory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        return new Capabilities(options.Federation.ThreadCount, memory, kinds, tellsClasses ? task.ExamplesPerClass : null)
        {
            Code = task.Code is { Code.Label: var label } ? ShownText.Shorten(label, Capabilities.CodeLengthMax / 4, "") : null,
        };
    }
}
