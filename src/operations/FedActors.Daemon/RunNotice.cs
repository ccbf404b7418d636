namespace FedActors.Daemon;

/// <summary>
/// A notice that explains to operators why a run is not progressing, or how it ended. Every kind of notice must also state what
/// operators can do.
/// </summary>
internal abstract record RunNotice
{
    private const string WhoIsAway = "`fedactors members` shows which sites are disconnected, and why";

    private const string DifferencingRule = "a site that has answered this or an earlier run under secure aggregation must then "
        + "approve the change, because comparing the two sums would reveal the removed sites' data. It approves manually, or "
        + "restarts its node with \"changed-sites\" in node.policy.permissions";

    /// <summary>The advice for sites that have not accepted the run.</summary>
    public const string AskTheSites = "contact these sites: they can see the request with `fedactors site pending`, and the "
        + "reason for declining it with `fedactors site log`. `fedactors stop --yes` ends the run";

    private RunNotice()
    {
    }

    /// <summary>A clause that describes the cause and the sites concerned.</summary>
    public abstract string Cause { get; }

    /// <summary>A clause that describes what the operator can do.</summary>
    public abstract string Next { get; }

    /// <summary>
    /// The cause in a form that can be shown to all sites, without other sites' names, counts or messages. Null if there is
    /// nothing to report.
    /// </summary>
    public string? CauseForSites => this switch
    {
        NodesMissing or QuorumMissing or MasksNeedMore or ModelRefused or NodesUnfit or TablesMissing or DecisionsPending
            or SitesMissing or TooFewSites or SitesNotCounted or SitesPrepare or NextShift =>
            "waiting until enough sites can take part",
        TablesDiffer or ColumnsNotAdded => "the sites could not establish a common set of columns; the operators can see the "
            + "reason",
        Validating => "cross-validating the model before training",
        AggregatorRestarts => "the run's aggregator is restarting",
        NothingAbove => "waiting for the parent run",
        AttemptFailed failed => $"retrying round {failed.Round}",
        Ended { IsFailure: true } ended => Ended.DescribeForSites(ended.End.Reason),
        ColumnsAreAdded or AboveIsBusy or NotCommitted or Paused => Cause,
        _ => null,
    };

    /// <summary>Whether a round or the run has failed.</summary>
    public bool IsFailure => this is AttemptFailed or ColumnsNotAdded or AggregatorRestarts or Ended { End.Reason: RunEndReason.Failed }
        || (this is Ended ended && ended.End.Reason.IsCutShort());

    /// <summary>The number of sites that can take part if the run is waiting for more; otherwise null.</summary>
    public int? SitesPresent => this switch
    {
        NodesMissing missing => missing.Able,
        QuorumMissing missing => missing.Able,
        MasksNeedMore missing => missing.Able,
        TablesMissing missing => missing.Here,
        _ => null,
    };

    /// <summary>Returns the advice to repeat an analysis without some of its sites, or null if too few would be left.</summary>
    /// <param name="hasAnswers">Whether sites may already have answered queries.</param>
    public static string? Without(IReadOnlyList<string> sites, int all, FederationOptions? run, bool hasAnswers)
    {
        bool isMasked = run?.ForStudyOf(all).Run.Encryption is not null;
        bool losesMasks = isMasked && all - sites.Count < SecAggSetting.CohortMin;
        return sites.Count == all || (losesMasks && !run!.MasksByDefault) ? null
            : run?.Study?.Privacy is not null ? "`fedactors start` can begin a new run with only the others in run.sites"
            : $"{FormatWithout(sites)} restarts the run with the remaining sites"
                + (losesMasks ? ", which are too few for secure aggregation" : "")
                + (hasAnswers && run is { Study.TrainsTrees: true, IsAutomatic: false, Validation: null }
                    ? ", and keeps the trees grown so far" : "")
                + (hasAnswers || isMasked ? $"; {DifferencingRule}" : "");
    }

    /// <summary>Whether an analysis can be restarted without some of its sites, provided that the others agree.</summary>
    public static bool CanRestart(int absent, int all, FederationOptions run) =>
        run.PersonPrivacy is null && all - absent >= (run.Run.Encryption is null ? 1 : SecAggSetting.CohortMin);

    public static string FormatWithout(IEnumerable<string> sites) =>
        $"`fedactors resume {string.Join(' ', sites.Select(site => $"--without {site}"))}`";

    private static string Ready(IReadOnlyList<string> sites) =>
        sites.Count == 0 ? "none is ready" : $"{string.Join(", ", sites)} {(sites.Count == 1 ? "is" : "are")} ready";

    public sealed record NodesMissing(int Able, int Needed) : RunNotice
    {
        public override string Cause => $"waiting for nodes: {Able} of {Needed} can take part";

        public override string Next => $"start more nodes with `fedactors node --kit DIR`; {WhoIsAway}";
    }

    public sealed record QuorumMissing(int Able, int Needed) : RunNotice
    {
        public override string Cause => $"waiting for nodes: a round needs {Needed} updates (run.uploads-min), but the "
            + $"available nodes can deliver only {Able}";

        public override string Next => $"start more nodes with `fedactors node --kit DIR`; {WhoIsAway}";
    }

    public sealed record NextShift(int Served, int Expected, int Quorum = 1) : RunNotice
    {
        public override string Cause => $"waiting for the next shift: {Served} of {Expected} sites have had their turn";

        public override string Next => "no action is needed if the other sites will come online; "
            + $"`fedactors resume --members-min {Math.Min(Served, Quorum)}{(Served < Quorum ? $" --uploads-min {Served}" : "")}` "
            + "continues without them";
    }

    public sealed record MasksNeedMore(int Able, int Needed) : RunNotice
    {
        public override string Cause => $"waiting for nodes: secure aggregation needs {Needed} sites (aggregation.encryption), "
            + $"but only {Able} can take part";

        public override string Next => $"start more nodes with `fedactors node --kit DIR`; {WhoIsAway}";
    }

    /// <summary>Too few nodes can take part, and some connected nodes are configured for a different model.</summary>
    /// <param name="Missing">The clause that states how many nodes are missing.</param>
    /// <param name="Site">
    /// One of the <paramref name="Count"/> sites that refuse the model; <paramref name="Reason"/> is that site's reason.
    /// </param>
    public sealed record ModelRefused(string Missing, int Count, string Site, string Reason) : RunNotice
    {
        public override string Cause => $"{Missing}. {(Count == 1 ? "1 node refuses" : $"{Count} nodes refuse")} the run's "
            + $"model; {Site} reports: {Reason}";

        public override string Next =>
            "stop this run (`fedactors stop --yes`) and start one whose `model` and `data` settings match "
            + "those of the nodes, or give the nodes this run's settings and restart them. The nodes try to join again every "
            + "30 seconds";
    }

    /// <summary>Too few nodes can take part, and some connected nodes cannot be selected.</summary>
    /// <inheritdoc cref="ModelRefused"/>
    public sealed record NodesUnfit(string Missing, int Count, string Site, string Reason) : RunNotice
    {
        public override string Cause => $"{Missing}. {Site}{(Count > 1 ? $" and {Count - 1} more are" : " is")} connected but "
            + $"cannot be selected: {Reason}";

        public override string Next => $"fix the problem at {Site}, or start more nodes with `fedactors node --kit DIR`; "
            + "`fedactors members` lists all sites that are not selected";
    }

    /// <param name="Here">The number of sites that have described their tables.</param>
    /// <param name="IsQuorum">Whether the required number comes from <c>run.uploads-min</c>.</param>
    /// <param name="Misfits">One sentence for each site whose table does not match the run.</param>
    public sealed record TablesMissing(int Here, int Needed, bool IsQuorum, IReadOnlyList<string> Misfits) : RunNotice
    {
        public override string Cause => $"waiting for nodes to describe their tables: {Here} of {Needed} have done so"
            + (IsQuorum ? $", and a round needs {Needed} updates (run.uploads-min)" : "")
            + string.Concat(Misfits.Select(each => $". {each}"));

        public override string Next => Misfits.Count > 0 ? "fix those tables and restart their "
            + "nodes" : $"start more nodes with `fedactors node --kit DIR`; {WhoIsAway}";
    }

    /// <summary>The run has enough sites to begin, but some other sites have not yet accepted or declined it.</summary>
    public sealed record DecisionsPending(int Here) : RunNotice
    {
        public override string Cause => "waiting for sites to approve or reject the run";

        public override string Next => "ask the undecided sites to review the run with `fedactors site pending`; `fedactors "
            + $"resume --members-min {Here}` starts the run without them";
    }

    /// <summary>A run of analyses is waiting for specific sites that it requires.</summary>
    /// <param name="All">The total number of sites in the run.</param>
    /// <param name="IsFixed">
    /// Whether the run's set of sites is already fixed, in which case the sites that are present may have answered queries.
    /// </param>
    public sealed record SitesMissing(IReadOnlyList<string> Sites, int All, bool IsFixed, FederationOptions? Run = null)
        : RunNotice
    {
        public override string Cause => $"waiting for {string.Join(", ", Sites)}, because each of the run's sites must answer "
            + "every query";

        public override string Next =>
            (IsFixed ? "start the missing nodes; the run then resumes"
                : "ask each of these sites to accept the run, or to start its node if the node is down; `fedactors stop --yes` "
                    + "ends the run")
            + (Without(Sites, All, Run, IsFixed) is { } without ? $". {without}" : "");
    }

    /// <summary>A run of analyses has fewer sites than it requires.</summary>
    /// <param name="Least">The number of sites to which an operator may lower the minimum.</param>
    public sealed record TooFewSites(IReadOnlyList<string> Here, int Needed, int Least = 1) : RunNotice
    {
        public override string Cause => $"waiting for {Needed} sites; {Ready(Here)}";

        public override string Next => "start more nodes with `fedactors node --kit DIR`, or ask their sites to accept the run"
            + (Here.Count >= Least ? $". `fedactors resume --members-min {Here.Count}` starts the run with fewer sites" : "");
    }

    /// <summary>A run of analyses specifies neither which sites it needs nor how many.</summary>
    public sealed record SitesNotCounted(IReadOnlyList<string> Here) : RunNotice
    {
        public override string Cause => "the run file does not specify which sites take part (run.sites) or how many "
            + $"(run.members-min); {Ready(Here)}";

        public override string Next => "`fedactors resume --members-min N` starts the run as soon as N sites are ready";
    }

    public sealed record SitesPrepare(int Here) : RunNotice
    {
        public override string Cause => "other sites are still reading their data";

        public override string Next => "the first round begins when those sites have accepted or declined the run; "
            + $"`fedactors resume --members-min {Here}` starts the run without them";
    }

    public sealed record TablesDiffer(string Reason) : RunNotice
    {
        public override string Cause => $"the sites' tables are incompatible: {Reason}";

        public override string Next => "fix the incompatible table and restart that site's node; the other nodes will wait. "
            + "`fedactors data show FILE` shows how a node reads a table";
    }

    public sealed record ColumnsAreAdded : RunNotice
    {
        public override string Cause => "the sites are computing their column sums";

        public override string Next => "no action is needed: the first round will start shortly";
    }

    public sealed record Validating(string Step) : RunNotice
    {
        public override string Cause => $"cross-validating the model before training: {Step}";

        public override string Next => $"no action is needed unless the run is waiting for a node; {WhoIsAway}. `fedactors "
            + "results --wait` shows the scores, and `fedactors resume --members-min N` continues with N sites";
    }

    public sealed record ColumnsNotAdded(string Reason) : RunNotice
    {
        public override string Cause => $"failed to compute the sites' column sums: {Reason.TrimEnd('.')}";

        public override string Next => "fix the problem at the site; if the reason is `policy: runs`, add this run's name to "
            + "that site's node.policy.runs. The step is retried for two minutes. After that, if a site has refused, the "
            + "columns are determined again without that site; otherwise each site scales numeric columns using only its own "
            + "rows";
    }

    public sealed record AggregatorRestarts(string Reason) : RunNotice
    {
        public override string Cause => $"the run's aggregator has crashed: {Reason.TrimEnd('.')}";

        public override string Next => "the aggregator restarts within 30 s and resumes after the last committed round; "
            + "`fedactors stop --yes` ends the run";
    }

    /// <summary>This federation is a region, and its parent run has no leader or is unreachable.</summary>
    public sealed record NothingAbove(string Reason) : RunNotice
    {
        public override string Cause => $"waiting for the parent run: {Reason}";

        public override string Next => "wait if the parent run has not started yet; otherwise contact its operators. The region "
            + "joins automatically when the parent run is available";
    }

    /// <summary>This federation is a region, and is waiting for the next round of its parent run.</summary>
    public sealed record AboveIsBusy(int? HandedUp) : RunNotice
    {
        public override string Cause => HandedUp is { } round ? $"the region has sent the sum of round {round} to the parent "
            + "run and is waiting for the next model" :
            "waiting for the parent run to request a round";

        public override string Next => "no action is needed in this region, which continues when the parent run does. The "
            + "parent run's operators can see whether it is paused or waiting";
    }

    public sealed record AttemptFailed(int Round, int Attempt, string Reason) : RunNotice
    {
        public override string Cause => $"round {Round}, attempt {Attempt} failed: {Reason.TrimEnd('.')}";

        public override string Next => "the round is retried, up to run.attempts-max attempts. "
            + $"{char.ToUpperInvariant(WhoIsAway[0])}{WhoIsAway[1..]}";
    }

    /// <summary>Automatic pacing is waiting for sites that are still working.</summary>
    public sealed record SlowSites(string Sites, TimeSpan Left) : RunNotice
    {
        public override string Cause =>
            $"waiting for {Sites} to finish a slow task, for at most {Figures.Seconds(Left.TotalSeconds)}";

        public override string Next => "no action is needed; `fedactors steer --deadline-max 1m` shortens such waits";
    }

    public sealed record NotCommitted(int Round) : RunNotice
    {
        public override string Cause => $"round {Round} is not committed yet: the write to the store is failing";

        public override string Next => "see the alarm about the store for details; nodes keep their finished updates";
    }

    public sealed record Paused : RunNotice
    {
        public override string Cause => "an operator has paused the run";

        public override string Next => "`fedactors resume` continues the run";
    }

    /// <summary>The run has ended. Its record supplies the outcome and further advice.</summary>
    public sealed record Ended(RunEnd End) : RunNotice
    {
        /// <summary>The failure message sent to sites. It omits the reason, which may quote another site's message.</summary>
        public static string DescribeForSites(RunEndReason reason) =>
            $"it has {(reason.IsCutShort() ? "expired before its work was done" : "failed")}; the operators can see the reason";

        public override string Cause => $"it has {(IsFailure ? "failed" : "ended")}: {End.Detail.TrimEnd('.')}";

        public override string Next => "`fedactors start FILE.conf` begins the next run";
    }
}
