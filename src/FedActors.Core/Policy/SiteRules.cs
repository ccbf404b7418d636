namespace FedActors.Core.Policy;

/// <summary>Applies a site's policy, and its record of earlier runs, to the tasks of one client.</summary>
internal sealed class SiteRules(SiteSecurity site) : ISiteRules, IRevealLimit
{
    // The run of the last accepted task, and the last task whose privacy cost was recorded.
    private string? _run;
    private TaskKey? _paidFor;

    public long Announce(long examples) => site.Metrics.Release(examples);

    /// <summary>The aggregator learns only the rule's name. The details go to the site's own log.</summary>
    public string? Admit(ClientMessage.TrainTask task, List<ClientEffect> effects)
    {
        if ((site.Policy?.Judge(task, site.Dimension, site.Memory!) ?? FollowChain(task, effects)) is not { } refusal)
        {
            _run = task.Terms?.RunId;
            return null;
        }

        effects.Add(new ClientEffect.Report(
            $"policy, rule {refusal.Rule}: refused the task for round {task.Key.Round}. {refusal.Detail}."));
        return TaskRefusal.PolicyPrefix + refusal.Rule;
    }

    /// <summary>Discloses only the metrics that both the site's policy and the run's terms allow.</summary>
    public UpdateNote Disclose(ClientMessage.TrainTask task, UpdateNote note)
    {
        UpdateNote disclosed = site.Metrics.Within(task.MayBeTold).Release(note, site.Secrets);
        if (!task.MayMaskMetrics)
        {
            // A plain update shows its size anyway.
            return task.MayBeTold == SiteMetrics.All ? disclosed : disclosed with { Check = null };
        }

        bool tellsCheck = site.Metrics.For(note.Examples) is { Noise: 0 } policy && policy.Allows(SiteMetrics.TrainLoss);
        UpdateCheck? check = tellsCheck ? note.Check : null;
        return disclosed with
        {
            Metrics =
                SizeMetrics.Append(site.Metrics.Release(note.Metrics, site.Secrets), check, task.Masked!.Setting.MetricSlots),
            Check = check,
            HasMetricProblem = note.HasMetricProblem && site.Metrics.Allows(SiteMetrics.NamedMetrics),
        };
    }

    /// <summary>
    /// Records the privacy cost of an update before it is sent, once per attempt and session. The cost of a masked update is
    /// recorded later, by <see cref="Reveal"/>.
    /// </summary>
    public string? Release(ClientMessage.TrainTask task)
    {
        if (task.Masked is null && _paidFor != task.Key && site.Memory is { } memory
            && SitePolicy.CostOf(task) is > 0 and var cost)
        {
            _paidFor = task.Key;
            return memory.Spend(cost) || site.Policy?.TotalEpsilonMax is null ? null
                : $"{TaskRefusal.PolicyPrefix}total-epsilon-max";
        }

        return null;
    }

    public void Remember(string? run, ClientMessage.RoundCommitted? committed, List<ClientEffect> effects)
    {
        run ??= _run;
        if (run is not null && committed is not null && site.Memory?.Commit(run, committed) is { } contradiction)
        {
            effects.Add(new ClientEffect.Report(
                $"policy, rule chain: the aggregator of run {run} has reported conflicting histories, so no further task of "
                + $"that run is accepted. {contradiction}."));
        }
    }

    public void Reset() => (_run, _paidFor) = (null, null);

    public string? Validate(ClientMessage.TrainTask task)
    {
        SecAggSetting setting = task.Masked!.Setting;
        bool isKnown = setting.Repeats is { } repeated && FindOpened(setting).Any(sum => sum.Id == repeated.Id);
        return isKnown ? null : site.Memory?.RevealFlaw(setting.RunId, task.TrainedFor, task.TrainedFrom);
    }

    public IEnumerable<OpenedSum> FindOpened(SecAggSetting setting) =>
        site.Memory?.Sums.Where(sum => sum.Model == setting.Model && sum.Round == setting.Round) ?? [];

    public byte[]? GetTagKey() => site.Memory?.GetTagKey(site.Secrets!);

    public string? Reveal(ClientMessage.TrainTask task, OpenedSum? sum) =>
        site.Memory?.RevealSum(task.Masked!.Setting.RunId, task.TrainedFor, task.TrainedFrom, SitePolicy.CostOf(task), sum)
            != false ? null
        : Validate(task)
            ?? $"secure aggregation: this site will not reveal its shares for round {task.TrainedFor}, either because it could "
                + "not record the disclosure or because its privacy budget (node.policy.privacy.total-epsilon-max) is used up";

    /// <summary>
    /// Records that the site is about to answer masked queries in this cohort. Returns the reason for a refusal, or null if the
    /// site may answer.
    /// </summary>
    public string? AdmitCohort(CertifiedSite[] cohort)
    {
        QuerySite approved = site.Queries!;
        string[] names = [.. cohort.Select(each => each.Name)];
        if (approved.Core?.Except(names).ToArray() is [_, ..] missing)
        {
            return $"{QueryWork.Refused}the sum lacks {string.Join(" and ", missing)}, which must be in every sum of the run";
        }

        if (approved.ReviewCohort?.Invoke(names) is { } refusal)
        {
            return QueryWork.Refused + refusal;
        }

        ClientId[] clients = [.. cohort.Select(each => each.Client)];
        return approved switch
        {
            { AdmitCohort: { } admit } => admit(clients),
            { Core: null } => CountCohort(clients),
            _ => null,
        };
    }

    private string? CountCohort(ClientId[] cohort) => site.Memory?.AdmitCohort(site.Queries!.Subject, cohort) != false ? null
        : $"{QueryWork.Refused}the site has already answered this study as part of {SeenRun.RevealsMax} other sets of sites, or "
            + "cannot record the current set. Comparing sums over different sets of sites would disclose individual answers; "
            + "run the study with the same sites as before";

    /// <summary>
    /// Checks that the task continues the chain of journal records that this site has seen and, if so, records the task's round
    /// as started.
    /// </summary>
    private PolicyRefusal? FollowChain(ClientMessage.TrainTask task, List<ClientEffect> effects)
    {
        if (site.Memory is not { } memory || task.Terms is not { RunId: var run })
        {
            return null;
        }

        ClientMessage.RoundCommitted? last = task.GoesOnFrom();
        Remember(run, last, effects);
        if (memory.Find(run)?.Judge(task) is { } broken)
        {
            return broken;
        }

        int? perDay = site.Policy?.RoundsPerDay;
        if (!memory.Begin(run, task.TrainedFor, perDay, task.TrainedFrom, task.After is not null))
        {
            return new PolicyRefusal(
                "rounds-per-day", $"run {run}: today's limit of {perDay} rounds has been reached, or the round could not be "
                    + "recorded");
        }

        // Record the commit again, because the earlier call has no effect if the site has only just joined the run.
        Remember(run, last, effects);
        return null;
    }
}
