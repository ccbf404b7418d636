namespace FedActors.Core.Lifecycle;

/// <summary>Works out from the roster and the sites' decisions whether a run has, may get, or has lost its sites.</summary>
internal sealed class RunSites(RunPlan plan)
{
    private const int NamedMax = 20;

    private readonly SortedDictionary<string, SiteVerdict> _verdicts = new(StringComparer.Ordinal);

    public SiteRoster Roster { get; set; } = SiteRoster.Empty;

    /// <summary>The stored objections. Unlike the verdicts, they outlast a failover and a new description.</summary>
    public IReadOnlyList<string> Excluded { get; set; } = [];

    /// <summary>The plan's minimum, as changed by operators.</summary>
    public int Quorum { get; set; } = plan.SitesMin;

    /// <inheritdoc cref="RunPlan.FewestSites"/>
    public int? Fewest { get; set; } = plan.FewestSites;

    /// <summary>What the current step has reported; null if it has not stalled.</summary>
    public SiteNeed? Need { get; set; }

    public int Min => Math.Max(Quorum, Need?.SitesMin ?? 0);

    /// <summary>Whether the sites that are connected and do not object are enough for the run to proceed.</summary>
    public bool AreEnough => Need is null or { Obstacle: null, AwaitsShift: false }
        && Required.Concat(Core).Concat(Awaited).All(IsAvailable) && Available >= Min;

    public int Available => Eligible.Count(IsAvailable);

    /// <summary>The number of available sites that have accepted the run.</summary>
    public int Willing =>
        Eligible.Count(site => IsAvailable(site) && (Ready.Contains(site) || VerdictOf(site)?.Decision == Acceptance.Accepted));

    /// <summary>Whether every connected site has decided.</summary>
    public bool HaveAnswered => Eligible.Where(Roster.Connected.Contains)
        .All(site => VerdictOf(site) is { Decision: not Acceptance.Considering } || Ready.Contains(site));

    /// <summary>Whether the run would have its number of sites, if the nodes that have failed were working.</summary>
    public bool LacksOnlyFailedSites => Available < Quorum && Available + Eligible.Count(HasFailed) >= Quorum;

    private IReadOnlyList<string> Ready => Need?.Ready ?? [];

    private IReadOnlyList<string> Required => Need is { Required: [_, ..] cohort } ? cohort : plan.Sites;

    private IReadOnlyList<string> Core => Need?.Core ?? [];

    private IEnumerable<string> Awaited => (Need?.Awaited ?? []).Where(site => !IsLost(site));

    private IEnumerable<string> Eligible => Required.Count > 0 ? Required : Roster.Known;

    public void Hear(SiteVerdict verdict) => _verdicts[verdict.Site] = verdict;

    public void ForgetVerdicts() => _verdicts.Clear();

    /// <summary>Returns the number of connected sites that are about to join.</summary>
    /// <param name="countsSilent">Whether to include sites that have not responded to the run.</param>
    public int Expected(bool countsSilent) =>
        Eligible.Count(site => IsAvailable(site) && (countsSilent || _verdicts.ContainsKey(site)));

    /// <summary>Returns whom a stalled run waits for.</summary>
    public LifecycleState.Waiting Wait()
    {
        string[] left = [.. Eligible.Where(site => !IsLost(site)).Order(StringComparer.Ordinal)];
        string[] approving =
            [.. left.Where(site => VerdictOf(site)?.Decision == Acceptance.Waiting && Roster.Connected.Contains(site))];
        bool lacksReadySites = AreEnough || Need is { AwaitsShift: true };
        string[] missing = [.. lacksReadySites ? left.Except(Ready) : left.Where(site => !IsAvailable(site))];
        if (missing.Except(Need?.Answered ?? []).ToArray() is [_, ..] unanswered)
        {
            missing = unanswered;
        }

        if (missing.Intersect(Core).ToArray() is [_, ..] indispensable)
        {
            (missing, approving) = (indispensable, [.. approving.Intersect(Core)]);
        }

        (WaitReason reason, IEnumerable<string> parties) = Need?.Obstacle switch
        {
            WaitReason.Operator => (WaitReason.Operator, []),
            { } obstacle => (obstacle, Ready.Order(StringComparer.Ordinal)),
            _ when Required.Count > 0 && Required.Count < Min => (WaitReason.Operator, []),
            _ when approving.Length > 0 => (WaitReason.Approval, approving),
            _ => (missing.Length > 0 ? WaitReason.Sites : WaitReason.Newcomers, missing.AsEnumerable()),
        };
        return new LifecycleState.Waiting(reason, [.. parties.Take(NamedMax)]);
    }

    /// <summary>Returns how the run can begin without the sites that it still expects, or null if it cannot.</summary>
    /// <remarks>The first commit lowers <see cref="Quorum"/> to <see cref="Fewest"/> or less, so no later wait ends so.</remarks>
    public ShortStart? PlanShortStart()
    {
        // If enough sites are connected, the run has been waiting for one that never got ready.
        string[] here = [.. Eligible.Where(IsAvailable)];
        here = here.Length < Quorum ? here : [.. here.Intersect(Ready)];
        bool suffice = here.Length >= Fewest && here.Length >= (Need?.SitesMin ?? 0) && Required.Concat(Core).All(here.Contains);
        if (!suffice || here.Length >= Quorum || Need is { Obstacle: not null })
        {
            return null;
        }

        IEnumerable<string> missing =
            Eligible.Except(here).Where(site => !IsLost(site) || HasFailed(site)).Order(StringComparer.Ordinal);
        return new ShortStart(here.Length, [.. missing.Take(NamedMax)]);
    }

    /// <summary>Returns the end of a run that can no longer get its sites, or null if it still can.</summary>
    /// <param name="expectsNewcomers">Whether the run was submitted for sites that the seed node does not know yet.</param>
    /// <param name="isUntried">Whether the run has no rounds, and the sites have had time to connect.</param>
    public LifecycleState.Ended? Loss(bool expectsNewcomers, bool isUntried)
    {
        if (FindCommonFailure(expectsNewcomers) is { } failure)
        {
            return failure;
        }

        // A site may have been revoked long ago, so the other causes come first.
        SiteVerdict[] lost = [.. Eligible.Where(IsLost).OrderBy(Roster.Revoked.Contains)
            .ThenBy(site => site, StringComparer.Ordinal).Select(site => VerdictOf(site)!)];
        int left = Eligible.Count() - lost.Length;
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.OutageCountsAsLoss) left = Available;
#endif

        // A column that all answering sites lack is a mistake in the run file, which absent sites would not fix.
        bool isMistyped = isUntried && lost.Count(site => site.Cause == DeclineCause.NoColumn) >= Math.Max(2, Min)
            && Eligible.Where(Roster.Connected.Contains).All(IsLost)
            && !_verdicts.Values.Any(verdict => verdict.Decision == Acceptance.Accepted);
        bool isIndispensable = Required.Count > 0 || Core.Any(IsLost);
        bool mayBeginShort =
            left >= Fewest && left >= (Need?.SitesMin ?? 0) && left + lost.Count(site => site.Failure is not null) >= Min;
        if (lost.Length == 0 || !(isIndispensable || isMistyped || (left < Min && !expectsNewcomers && !mayBeginShort)))
        {
            return null;
        }

        // If the core has lost a site, an earlier revocation outside it is not the cause.
        bool IsCause(SiteVerdict verdict) =>
            verdict.Cause != DeclineCause.Revoked || Required.Count > 0 || Core.Contains(verdict.Site) || !Core.Any(IsLost);
        bool isDeclined = lost.Any(site => site.Cause is DeclineCause.Policy or DeclineCause.Rejected);
        return new LifecycleState.Ended(isDeclined ? RunOutcome.Declined : RunOutcome.Failed, RunEndReason.Failed)
        {
            Lost = [.. lost.Where(IsCause).Take(NamedMax)],
            SitesLeft = isMistyped ? 0 : left,
        };
    }

    /// <summary>If all nodes fail for one cause, the run is too large or faulty, and waiting would not help.</summary>
    private LifecycleState.Ended? FindCommonFailure(bool expectsNewcomers)
    {
        SiteVerdict?[] left = [.. Eligible.Where(site => !IsLost(site)).Order(StringComparer.Ordinal).Select(VerdictOf)];
        if (left is not [{ Failure: { } cause }, ..] || left.Any(site => site?.Failure != cause)
            || (expectsNewcomers && left.Length < Min))
        {
            return null;
        }

        return new LifecycleState.Ended(RunOutcome.Failed, RunEndReason.Failed)
        {
            Lost = [.. left.OfType<SiteVerdict>().Take(NamedMax)],
            SitesLeft = 0,
        };
    }

    private bool HasFailed(string site) => VerdictOf(site) is { Failure: not null };

    private SiteVerdict? VerdictOf(string site) => Roster.Revoked.Contains(site)
        ? new SiteVerdict(site, Acceptance.Declined, DeclineCause.Revoked)
        : _verdicts.GetValueOrDefault(site);

    private bool IsLost(string site) => VerdictOf(site) is { IsFinal: true };

    private bool IsAvailable(string site) =>
        Roster.Connected.Contains(site) && !Excluded.Contains(site) && VerdictOf(site) is not { Objects: true };
}
