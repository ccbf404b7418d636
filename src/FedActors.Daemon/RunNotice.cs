namespace FedActors.Daemon;

/// <summary>Why a run does not go on at this moment, or how it ended, as operators are told. A new kind has to say what they can do.</summary>
internal abstract record RunNotice
{
    private const string WhoIsAway = "`fedactors members` says who is away, and why";

    private const string DifferencingRule = "sums with and without a site disclose its part, so a site that has answered under masks "
        + "needs changed-sites in node.policy.permissions, or a manual approval";

    /// <summary>What to do about sites that have not accepted the run.</summary>
    public const string AskTheSites = "ask the sites that are named: `fedactors site pending` shows them the request, and `fedactors site log` why they decline it. "
        + "`fedactors stop` ends the run";

    private RunNotice()
    {
    }

    /// <summary>What is the matter, and whom it concerns, as a clause.</summary>
    public abstract string Cause { get; }

    /// <summary>What to do, as a clause.</summary>
    public abstract string Next { get; }

    /// <summary>The cause as every site may know it, without names, counts or words of other sites; null where there is nothing to tell.</summary>
    public string? CauseForSites => this switch
    {
        NodesMissing or QuorumMissing or MasksNeedMore or ModelRefused or NodesUnfit or TablesMissing or DecisionsPending
            or SitesMissing or TooFewSites or SitesNotCounted or SitesPrepare => "it waits until enough sites can take part",
        TablesDiffer or ColumnsNotAdded => "the sites have not agreed on their columns; the operators see why",
        WaitsForTurn => "it waits for another run that spends the same privacy budget",
        Validating => "it cross-validates its model first",
        AggregatorRestarts => "its aggregator starts again",
        NothingAbove => "it waits for the run above",
        AttemptFailed failed => $"round {failed.Round} is tried again",
        Ended { IsFailure: true } => Ended.FailureForSites,
        ColumnsAreAdded or AboveIsBusy or NotCommitted or Paused => Cause,
        _ => null,
    };

    /// <summary>Whether a round or the run has failed.</summary>
    public bool IsFailure => this is AttemptFailed or ColumnsNotAdded or AggregatorRestarts or Ended { End.Reason: RunEndReason.Failed };

    /// <summary>How many sites could take part if the run waits for more; else null.</summary>
    public int? SitesPresent => this switch
    {
        NodesMissing missing => missing.Able,
        QuorumMissing missing => missing.Able,
        MasksNeedMore missing => missing.Able,
        TablesMissing missing => missing.Here,
        _ => null,
    };

    private static string Ready(IReadOnlyList<string> sites) =>
        sites.Count == 0 ? "none is ready" : $"{string.Join(", ", sites)} {(sites.Count == 1 ? "is" : "are")} ready";

    public sealed record NodesMissing(int Able, int Needed) : RunNotice
    {
        public override string Cause => $"it waits for nodes: {Able} of {Needed} can take part";

        public override string Next => $"start further nodes with `fedactors node --kit DIR`; {WhoIsAway}";
    }

    public sealed record QuorumMissing(int Able, int Needed) : RunNotice
    {
        public override string Cause => $"it waits for nodes: a round needs the updates of {Needed} (run.uploads-min), and {Able} can deliver";

        public override string Next => $"start further nodes with `fedactors node --kit DIR`; {WhoIsAway}";
    }

    public sealed record MasksNeedMore(int Able, int Needed) : RunNotice
    {
        public override string Cause => $"it waits for nodes: masked updates need {Needed} sites (aggregation.encryption), and {Able} can take part";

        public override string Next => $"start further nodes with `fedactors node --kit DIR`; {WhoIsAway}";
    }

    /// <param name="Holder">The run that has the turn.</param>
    public sealed record WaitsForTurn(string Holder, string Population) : RunNotice
    {
        public override string Cause => $"it waits for run {Holder}, which spends the same privacy budget (population \"{Population}\")";

        public override string Next => $"nothing: it begins when {Holder} has ended. `fedactors stop --run {Holder}` ends that run now";
    }

    /// <summary>Nodes are missing, and some that came are set up for another model.</summary>
    /// <param name="Missing">The cause that says how many are missing.</param>
    /// <param name="Site">One of the <paramref name="Count"/> sites that refuse; <paramref name="Reason"/> is its reason.</param>
    public sealed record ModelRefused(string Missing, int Count, string Site, string Reason) : RunNotice
    {
        public override string Cause => $"{Missing}. {(Count == 1 ? "1 node refuses" : $"{Count} nodes refuse")} the run's model; {Site} says: {Reason}";

        public override string Next => "stop this run (`fedactors stop`) and start one whose `model` and `data` settings are those of the nodes, which ask again every half minute; or give the nodes this run's settings and start them again";
    }

    /// <summary>Nodes are missing, and some that are here cannot be asked.</summary>
    /// <inheritdoc cref="ModelRefused"/>
    public sealed record NodesUnfit(string Missing, int Count, string Site, string Reason) : RunNotice
    {
        public override string Cause => $"{Missing}. {Site}{(Count > 1 ? $" and {Count - 1} more are" : " is")} here and cannot be asked: {Reason}";

        public override string Next => $"mend that at {Site}, or start further nodes with `fedactors node --kit DIR`; `fedactors members` lists all that are not selected";
    }

    /// <param name="Here">How many have said it.</param>
    /// <param name="IsQuorum">Whether so many are needed because a round needs their updates.</param>
    /// <param name="Misfits">What others have that does not go with the run, a sentence each.</param>
    public sealed record TablesMissing(int Here, int Needed, bool IsQuorum, IReadOnlyList<string> Misfits) : RunNotice
    {
        public override string Cause => $"it waits for nodes to say what their tables are like: {Here} of {Needed} are here"
            + (IsQuorum ? $", and a round needs the updates of {Needed} (run.uploads-min)" : "") + string.Concat(Misfits.Select(each => $". {each}"));

        public override string Next => Misfits.Count > 0 ? "mend those tables and start their nodes again" : $"start further nodes with `fedactors node --kit DIR`; {WhoIsAway}";
    }

    /// <summary>The run could begin, and further sites have yet to decide on it.</summary>
    public sealed record DecisionsPending(int Here) : RunNotice
    {
        public override string Cause => "it waits for sites to decide on it";

        public override string Next => $"ask them to decide with `fedactors site pending`; `fedactors resume --members-min {Here}` begins without them";
    }

    /// <summary>A run of analyses lacks sites that it needs by name.</summary>
    /// <param name="All">How many sites it has.</param>
    /// <param name="IsFixed">Whether its cohort is fixed, so that the others may have answered queries.</param>
    public sealed record SitesMissing(IReadOnlyList<string> Sites, int All, bool IsFixed) : RunNotice
    {
        public override string Cause => $"it waits for {string.Join(", ", Sites)}, because each of its sites must answer every query";

        public override string Next =>
            (IsFixed ? "start the missing nodes, and the run continues where it is"
                : "ask each of these sites to accept the run, or to start its node if that is down; `fedactors stop --yes` ends the run")
            + (Sites.Count == All ? "" : $". `fedactors resume {string.Join(' ', Sites.Select(site => $"--without {site}"))}` starts it again "
                + $"with the others{(IsFixed ? $"; {DifferencingRule}" : "")}");
    }

    /// <summary>A run of analyses has fewer sites than it needs by number.</summary>
    public sealed record TooFewSites(IReadOnlyList<string> Here, int Needed) : RunNotice
    {
        public override string Cause => $"it waits for {Needed} sites; {Ready(Here)}";

        public override string Next => "start further nodes with `fedactors node --kit DIR`, or ask their sites to accept the run"
            + (Here.Count > 0 ? $". `fedactors resume --members-min {Here.Count}` begins with fewer" : "");
    }

    /// <summary>A run of analyses says neither which sites it needs nor how many.</summary>
    public sealed record SitesNotCounted(IReadOnlyList<string> Here) : RunNotice
    {
        public override string Cause => $"its file does not say which sites take part (run.sites) or how many (run.members-min); {Ready(Here)}";

        public override string Next => "`fedactors resume --members-min N` begins as soon as N sites are ready";
    }

    public sealed record SitesPrepare : RunNotice
    {
        public override string Cause => "further sites are reading their data";

        public override string Next => "nothing: the first round follows when they have decided";
    }

    public sealed record TablesDiffer(string Reason) : RunNotice
    {
        public override string Cause => $"the sites' tables do not go together: {Reason}";

        public override string Next => "mend the table that is named and start that node again; the others wait. `fedactors data show FILE` shows a table as a node reads it";
    }

    public sealed record ColumnsAreAdded : RunNotice
    {
        public override string Cause => "the sites add up their columns";

        public override string Next => "nothing: the first round follows in a moment";
    }

    public sealed record Validating(string Step) : RunNotice
    {
        public override string Cause => $"it cross-validates its model first: {Step}";

        public override string Next => $"nothing, unless it waits for a node; {WhoIsAway}. `fedactors results --wait` shows the scores";
    }

    public sealed record ColumnsNotAdded(string Reason) : RunNotice
    {
        public override string Cause => $"adding up the sites' columns has failed: {Reason.TrimEnd('.')}";

        public override string Next => "fix that at the site; `policy: runs` says that its node.policy.runs lacks this run's name. It is tried again for two minutes. "
            + "Then the sites agree again if one has refused, and otherwise each scales numbers by its own rows";
    }

    public sealed record AggregatorRestarts(string Reason) : RunNotice
    {
        public override string Cause => $"its aggregator has crashed: {Reason.TrimEnd('.')}";

        public override string Next => "it starts again within 30 s and resumes after the last committed round; `fedactors stop --run NAME` ends the run";
    }

    /// <summary>A region whose run above is not led, or not reached.</summary>
    public sealed record NothingAbove(string Reason) : RunNotice
    {
        public override string Cause => $"it waits for the run above: {Reason}";

        public override string Next => "nothing, if that run has not begun; else ask its operators. The region joins by itself";
    }

    /// <summary>A region between two rounds of the run above.</summary>
    public sealed record AboveIsBusy(int? HandedUp) : RunNotice
    {
        public override string Cause => HandedUp is { } round ? $"the sum of round {round} is with the run above, whose next model it waits for" : "it waits for the run above to ask for a round";

        public override string Next => "nothing here: the region goes on when the run above does, whose operators see whether it is paused or what it waits for";
    }

    public sealed record AttemptFailed(int Round, int Attempt, string Reason) : RunNotice
    {
        public override string Cause => $"round {Round}, attempt {Attempt} failed: {DeclineAdvice.Explain(Reason).TrimEnd('.')}";

        public override string Next => $"it is tried again, run.attempts-max times in all. {char.ToUpperInvariant(WhoIsAway[0])}{WhoIsAway[1..]}";
    }

    public sealed record NotCommitted(int Round) : RunNotice
    {
        public override string Cause => $"round {Round} is not committed yet: the store does not take it";

        public override string Next => "see the alarm on the store; nodes keep what they have trained";
    }

    public sealed record Paused : RunNotice
    {
        public override string Cause => "an operator has paused it";

        public override string Next => "`fedactors resume` has it go on";
    }

    /// <param name="IsStarted">Whether an operator has started it, so that no seed's file describes it.</param>
    /// <param name="IsStudy">Whether it computes analyses.</param>
    public sealed record Ended(RunEnd End, bool IsStarted = false, bool IsStudy = false) : RunNotice
    {
        /// <summary>What to do about a run of analyses that has failed.</summary>
        public const string StudyAgain = "Correct the cause and start the run under a new name.";

        /// <summary>The reason of a failure quotes a site, and is not for the others.</summary>
        public const string FailureForSites = "it has failed; the operators see why";

        public override string Cause => $"it has {(IsFailure ? "failed" : "ended")}: {End.Detail.TrimEnd('.')}";

        public override string Next => IsStudy && IsFailure
            ? $"c{StudyAgain[1..^1]}" + (End.Detail.Contains("refused the query", StringComparison.Ordinal)
                ? ". If the site keeps refusing, `fedactors resume --without SITE` starts the run again without it" : "")
            : IsStudy ? $"{(End.Reason == RunEndReason.TargetReached ? "`fedactors results` shows them, " : "")}`fedactors start FILE.conf` begins the next run"
            : $"`fedactors model export` fetches its model, `fedactors start FILE.conf` begins the next run.{(GoOn(End, IsStarted) is { } more ? $" {more}" : "")}".TrimEnd('.');

        /// <summary>What has an ended run go on, as a sentence; null where nothing does.</summary>
        public static string? GoOn(RunEnd end, bool isStarted) => end.Reason switch
        {
            RunEndReason.Failed => $"Mend what made it fail and restart the leading seed: the run goes on with round {end.CommittedRounds + 1}.",
            RunEndReason.RoundsDone or RunEndReason.TargetReached or RunEndReason.NoImprovement or RunEndReason.TimeSpent when isStarted =>
                "To train its model further, export it and start a run with that file as model.from.",
            RunEndReason.RoundsDone => Raise("raise run.rounds"),
            RunEndReason.TargetReached => Raise("move run.target-accuracy or run.target-loss"),
            RunEndReason.NoImprovement => Raise("raise run.patience"),
            RunEndReason.TimeSpent => Raise("raise run.time-budget"),
            RunEndReason.BudgetSpent => "What was learned from these centres cannot be unlearned; a greater privacy.epsilon is a decision about their data, and makes another run.",
            _ => null,
        };

        private static string Raise(string how) => $"To go on with it, {how} in every seed's configuration and restart the leading seed.";
    }
}
