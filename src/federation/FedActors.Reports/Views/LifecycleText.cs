namespace FedActors.Reports.Views;

/// <summary>The words for a run's record and its sites' decisions, which statuses, logs and refusals share.</summary>
internal static class LifecycleText
{
    public const string UnnamedBudgetHolder = "another run, which spends the same privacy budget";

    /// <summary>Describes an ended run, as in "it has failed: the reason".</summary>
    public static string DescribeOutcome(RunRecord record, int committed)
    {
        LifecycleState.Ended end = record.End!;
        string outcome = end.Outcome switch
        {
            _ when record.FindPartialCause(committed) is not null => "it has expired with a partial result",
            RunOutcome.Declined => "it was declined",
            RunOutcome.Expired => "it has expired",
            RunOutcome.Failed => "it has failed",
            _ => "it has ended",
        };
        string deletion = record.IsDeleted ? ". Its models and results have been deleted" : "";
        return $"{outcome}: {ExplainEnd(end).TrimEnd('.')}{DescribeRefit(end)}{deletion}";
    }

    public static string ExplainEnd(LifecycleState.Ended end) => end switch
    {
        { Lost: { } lost } => string.Join(". ", lost.GroupBy(site => site.Text ?? site.Site).Select(DescribeSameLoss)),
        { Wait: not null, Detail: { } ofOperator } => ofOperator,

        // Sites also read how a run has ended, so the other run is not named.
        { Wait.For: WaitReason.PrivacyBudget } => $"it waited longer than run.wait-max for {UnnamedBudgetHolder}",
        { Wait: { } wait } => $"it waited longer than run.wait-max for {NameAwaited(wait)}",
        { IsReplaced: true } => "another run has taken its place in the seed node's settings",
        _ => end.Detail ?? "an operator stopped the run",
    };

    /// <summary>Omits the reason, which may quote another site's message.</summary>
    public static string DescribeFailureForSites(RunEndReason reason) =>
        $"it has {(reason.IsCutShort() ? "expired before its work was done" : "failed")}; the operators can see the reason";

    /// <summary>Returns a further sentence, after a full stop, if an expired analysis was to be repeated.</summary>
    public static string DescribeRefit(LifecycleState.Ended end) => end switch
    {
        { RefittedAs: { } next } => $". Run {next} repeats it with the remaining sites, as all sites had permitted",
        { RefitObstacle: { } obstacle } => $". It was not repeated with the remaining sites: {obstacle.TrimEnd('.')}",
        _ => "",
    };

    /// <summary>Completes "waiting for ...".</summary>
    public static string NameAwaited(LifecycleState.Waiting wait)
    {
        string parties = string.Join(", ", wait.Parties);
        return wait.For switch
        {
            WaitReason.Approval => $"approval at {parties}",
            WaitReason.Newcomers => "further sites to join the federation",
            WaitReason.Tables => $"{parties} to make their tables compatible",
            WaitReason.Operator => "an operator to state the number of sites",
            WaitReason.PrivacyBudget => $"run {parties}, which spends the same privacy budget",
            _ => parties,
        };
    }

    public static string DescribeVerdict(SiteVerdict verdict) => verdict switch
    {
        { Cause: DeclineCause.Revoked } => $"the certificate of {verdict.Site} is revoked",
        { Failure: { } failure, Cause: not DeclineCause.Misfit } => $"{verdict.Site} has failed: {failure.Describe()}",
        { Decision: Acceptance.Waiting } => $"{verdict.Site} has not approved the run yet",
        { Decision: Acceptance.Declined } => $"{verdict.Site} has declined the run: {verdict.Text}",
        _ => $"{verdict.Site} is preparing for the run",
    };

    /// <summary>Sites that were lost for the same reason share a sentence.</summary>
    private static string DescribeSameLoss(IGrouping<string, SiteVerdict> sites) => sites.Count() == 1
        ? DescribeVerdict(sites.First())
        : $"{string.Join(", ", sites.Select(site => site.Site))}: {sites.Key}";
}
