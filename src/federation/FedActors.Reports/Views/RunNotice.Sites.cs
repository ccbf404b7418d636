namespace FedActors.Reports.Views;

// Notices of a run that waits for its sites.
internal abstract partial record RunNotice
{
    private static Advice StartMoreNodes => $"start more nodes with {new NextStep.StartNode()}";

    private static string DescribeReady(IReadOnlyList<string> sites) => sites switch
    {
        [] => "none is ready",
        [var only] => $"{only} is ready",
        _ => $"{string.Join(", ", sites)} are ready",
    };

    public abstract record SiteWait : RunNotice
    {
        public override string CauseForSites => "waiting until enough sites can take part";
    }

    /// <summary>The run needs a number of sites, and any would do.</summary>
    /// <param name="Able">The number of sites that can take part.</param>
    public abstract record Shortage(int Able, int Needed) : SiteWait
    {
        public override Advice Next => $"{StartMoreNodes}; {ShowWhoIsAway}";
    }

    /// <summary>The run has too few sites to start a round.</summary>
    public abstract record RoundShortage(int Able, int Needed) : Shortage(Able, Needed);

    public sealed record NodesMissing(int Able, int Needed) : RoundShortage(Able, Needed)
    {
        public override string Cause => $"waiting for nodes: {Able} of {Needed} can take part";
    }

    public sealed record QuorumMissing(int Able, int Needed) : RoundShortage(Able, Needed)
    {
        public override string Cause =>
            $"waiting for nodes: a round needs {Needed} updates (run.uploads-min), but the available nodes can deliver "
            + $"only {Able}";
    }

    public sealed record MasksNeedMore(int Able, int Needed) : RoundShortage(Able, Needed)
    {
        public override string Cause =>
            $"waiting for nodes: secure aggregation needs {Needed} sites (aggregation.encryption), but only {Able} can take part";
    }

    /// <param name="Able">The number of sites that have described their tables.</param>
    /// <param name="IsQuorum">Whether the required number comes from <c>run.uploads-min</c>.</param>
    /// <param name="Misfits">One sentence for each site whose table does not match the run.</param>
    public sealed record TablesMissing(int Able, int Needed, bool IsQuorum, IReadOnlyList<string> Misfits)
        : Shortage(Able, Needed)
    {
        public override string Cause =>
            $"waiting for nodes to describe their tables: {Able} of {Needed} have done so"
            + (IsQuorum ? $", and a round needs {Needed} updates (run.uploads-min)" : "")
            + string.Concat(Misfits.Select(each => $". {each}"));

        public override Advice Next => Misfits.Count == 0 ? base.Next : $"fix those tables and restart their nodes";
    }

    /// <summary>Too few nodes can take part, and some connected nodes are configured for a different model.</summary>
    /// <param name="Site">One of the <paramref name="Count"/> sites that refuse the model.</param>
    public sealed record ModelRefused(RoundShortage Missing, int Count, string Site, string Reason)
        : Shortage(Missing.Able, Missing.Needed)
    {
        public override string Cause =>
            $"{Missing.Cause}. {(Count == 1 ? "1 node refuses" : $"{Count} nodes refuse")} the run's model; "
            + $"{Site} reports: {Reason}";

        public override Advice Next =>
            $"stop this run ({new NextStep.Stop()}) and start one whose `model` and `data` settings match those of the nodes, "
            + $"or give the nodes this run's settings and restart them. The nodes try to join again every 30 seconds";
    }

    /// <summary>Too few nodes can take part, and some connected nodes cannot be selected.</summary>
    /// <param name="Site">One of the <paramref name="Count"/> sites that cannot be selected.</param>
    public sealed record NodesUnfit(RoundShortage Missing, int Count, string Site, string Reason)
        : Shortage(Missing.Able, Missing.Needed)
    {
        public override string Cause =>
            $"{Missing.Cause}. {Site}{(Count > 1 ? $" and {Count - 1} more are" : " is")} connected but cannot be selected: "
            + Reason;

        public override Advice Next =>
            $"fix the problem at {Site}, or {StartMoreNodes}; {new NextStep.ListMembers()} lists all sites that are not selected";
    }

    /// <summary>The sites work in shifts, and some have not had their turn yet.</summary>
    public sealed record NextShift(int Served, int Expected, int Quorum = 1) : SiteWait
    {
        public override string Cause => $"waiting for the next shift: {Served} of {Expected} sites have had their turn";

        public override Advice Next =>
            $"no action is needed if the other sites will come online; {Resume} continues without them";

        private NextStep.Resume Resume => Served < Quorum ? new(MembersMin: Served, UploadsMin: Served) : new(MembersMin: Quorum);
    }

    /// <summary>The run has enough sites to begin, but some other sites have not yet accepted or declined it.</summary>
    public sealed record DecisionsPending(int Here) : SiteWait
    {
        public override string Cause => "waiting for sites to approve or reject the run";

        public override Advice Next =>
            $"ask the undecided sites to review the run with `fedactors site pending`; "
            + $"{new NextStep.Resume(MembersMin: Here)} starts the run without them";
    }

    /// <summary>The run has enough sites to begin, but some other sites are still reading their data.</summary>
    public sealed record SitesPrepare(int Here) : SiteWait
    {
        public override string Cause => "other sites are still reading their data";

        public override Advice Next =>
            $"the first round begins when those sites have accepted or declined the run; "
            + $"{new NextStep.Resume(MembersMin: Here)} starts the run without them";
    }

    /// <summary>A run of analyses is waiting for specific sites that it requires.</summary>
    /// <param name="All">The total number of sites in the run.</param>
    /// <param name="IsFixed">Whether the run's sites are fixed, so that those present may have answered queries.</param>
    public sealed record SitesMissing(IReadOnlyList<string> Sites, int All, bool IsFixed, FederationOptions? Run = null)
        : SiteWait
    {
        /// <summary>The sites that the run cannot do without, if it can do without others; otherwise null.</summary>
        public IReadOnlyList<string>? Core { get; init; }

        public override string Cause => $"waiting for {string.Join(", ", Sites)}, because " + Core switch
        {
            null => "each of the run's sites must answer every query",
            _ when AreOnlyLate => "the open query is overdue",
            _ => $"{string.Join(", ", Core)} must be in every sum, to hide those that have not granted \"own-sums\"",
        };

        public override Advice Next => Advise(Recall);

        /// <param name="recall">How to bring the missing nodes back.</param>
        public Advice Advise(Advice recall) => FewerSites.AdviseRestart(Sites, All, Run, hasAnswers: IsFixed) switch
        {
            _ when AreOnlyLate => $"wait; the run leaves a late site out once its time is up and a quorum has answered",
            { } restart => $"{recall}. {restart}",
            _ => recall,
        };

        public static SitesMissing Create(QueryOptions cohort, IEnumerable<ClientId> missing, FederationOptions run) =>
            new(cohort.NamesOf(missing), cohort.Cohort.Count, IsFixed: true, run)
            {
                Core = cohort.Core?.Count < cohort.Cohort.Count ? cohort.NamesOf(cohort.Core) : null,
            };

        private bool AreOnlyLate => Core?.Intersect(Sites).Any() == false;

        private Advice Recall => IsFixed switch
        {
            true => $"start the missing nodes; the run then resumes",
            false => $"ask each of these sites to accept the run, or to start its node if the node is down; {StopTheRun}",
        };
    }

    /// <summary>A run without these sites could be subtracted from earlier runs.</summary>
    /// <param name="Exposed">The sites whose totals that would reveal.</param>
    public sealed record ConsentMissing(IReadOnlyList<string> Sites, IReadOnlyList<string> Exposed) : SiteWait
    {
        public override string Cause => $"waiting for {string.Join(", ", Sites)}, because a result with fewer sites would "
            + $"reveal the totals of {string.Join(", ", Exposed)} without consent";

        public override Advice Next =>
            $"start the missing nodes, or ask {string.Join(" and ", Exposed)} to consent with `fedactors site consent`, "
            + $"which needs no running node. The end of run.wait-max does not replace that consent. {Departure}";

        private string Departure => Exposed.All(Sites.Contains)
            ? "If a site has left for good, run `fedactors revoke`; the other stewards can then approve runs without it"
            : "Nor does a revocation: too few of the sites that have been in the same sums would stay to hide each other";
    }

    /// <summary>A run of analyses has fewer sites than it requires.</summary>
    /// <param name="Least">The number of sites to which an operator may lower the minimum.</param>
    public sealed record TooFewSites(IReadOnlyList<string> Here, int Needed, int Least = 1) : SiteWait
    {
        public override string Cause => $"waiting for {Needed} sites; {DescribeReady(Here)}";

        public override Advice Next
        {
            get
            {
                Advice recruit = $"{StartMoreNodes}, or ask their sites to accept the run";
                if (Here.Count < Least)
                {
                    return recruit;
                }

                return $"{recruit}. {new NextStep.Resume(MembersMin: Here.Count)} starts the run with fewer sites";
            }
        }
    }

    /// <summary>A model's study has enough sites, but they all have the same class.</summary>
    public sealed record OneClass(IReadOnlyList<string> Here) : SiteWait
    {
        public override string Cause =>
            $"waiting for a site with another class, because all rows so far have the same; {DescribeReady(Here)}";

        public override Advice Next => $"{StartMoreNodes}, or check data.label and data.where; {StopTheRun}";
    }

    /// <summary>A run of analyses specifies neither which sites it needs nor how many.</summary>
    public sealed record SitesNotCounted(IReadOnlyList<string> Here) : SiteWait
    {
        public override string Cause =>
            "the run file does not specify which sites take part (run.sites) or how many (run.members-min); "
            + DescribeReady(Here);

        public override Advice Next => $"{new NextStep.ChooseSiteCount()} starts the run as soon as N sites are ready";
    }
}
