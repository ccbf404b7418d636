using System.Text.RegularExpressions;

namespace FedActors.Seed.State;

/// <summary>Turns a run's typed state into the sentences that operators read: what happened, and which command helps.</summary>
internal static partial class RunAdvice
{
    private const string Holder = "another run, which spends the same privacy budget";

    /// <summary>Makes the commands in a piece of advice name their run, so that they cannot act on another one.</summary>
    public static string For(string run, string advice) =>
        CommandOfRun().Replace(advice, command => $"{command.Value} --run {Quoted(run)}");

    /// <summary>Adds a run's record to its status. The record decides wherever the two disagree.</summary>
    /// <param name="options">The run's options with its current quorum; null if they cannot be read.</param>
    public static RunStatus Project(RunStatus status, RunRecord record, FederationOptions? options)
    {
        RunNotice paused = new RunNotice.Paused();
        status = status is { Phase: "paused" }
            ? status with { Phase = "waiting", Wish = "run", Detail = null, Next = null } : status;
        status = RunLife.Add(status, record, status.Committed) with { IsConcurrent = record.IsConcurrent };
        status = record.State switch
        {
            LifecycleState.Ended end => status with
            {
                Phase = "ended",
                IsFailing = end.IsResumable,
                IsDeclined = end.Outcome == RunOutcome.Declined,
                Detail = CauseOf(record, status.Committed),
                Next = NextOf(record, options, status.Committed, isStopped: status.Wish == "stop"),
            },
            LifecycleState.Paused => status with { Phase = "paused", Wish = "pause", Detail = paused.Cause, Next = paused.Next },
            LifecycleState.Queued => status with
            {
                Detail = "it is queued behind the runs that are computing",
                Next = "no action is needed; `fedactors runs --state running` lists those runs",
            },
            LifecycleState.Waiting wait when status.Next is null || wait.For == WaitReason.PrivacyBudget =>
                status with { Detail = $"waiting for {Whom(wait)}", Next = NextOf(wait) },
            LifecycleState.Waiting wait => status with { Detail = $"{status.Detail}. It is waiting for {Whom(wait)}" },
            _ => status,
        };
        status = ShiftAdvice.AddTo(status, record, options);
        return options is { Run.IsRegion: false } && FindAbsent(status) is [_, ..] absent
            ? status with { Next = $"{status.Next}. {AdviseEndingWait(status, record.Kind, absent, options)}" } : status;
    }

    /// <summary>Returns the sites that a run waits for after it has begun. An operator can end such a wait.</summary>
    public static IReadOnlyList<string> FindAbsent(RunStatus status)
    {
        bool hasBegun = status.Committed > 0 || status.Sites is not null;
        return hasBegun && status.WaitsFor is { } wait && wait.Reason == RunFilter.WordFor(WaitReason.Sites) ? wait.Parties : [];
    }

    /// <summary>Explains a wait for a privacy budget to a caller who may not see the run that holds the budget.</summary>
    public static (string Detail, string Next, RunWait Wait) HiddenHolder { get; } = (
        $"waiting for {Holder}", "no action is needed: this run begins when that run has ended",
        new RunWait(RunFilter.WordFor(WaitReason.PrivacyBudget), []));

    public static string SteerCommand(string run) => $"fedactors steer --run {Quoted(run)}";

    public static string CauseOf(RunRecord record, int committed) => record.End!.Outcome switch
    {
        _ when RunLife.IsPartial(record, committed) => "it has expired with a partial result",
        RunOutcome.Declined => "it was declined",
        RunOutcome.Expired => "it has expired",
        RunOutcome.Failed => "it has failed",
        _ => "it has ended",
    } + $": {DetailOf(record.End).TrimEnd('.')}{DescribeRefit(record.End)}"
        + (record.IsDeleted ? ". Its models and results have been deleted" : "");

    public static string DescribeRefit(LifecycleState.Ended end) => end switch
    {
        { RefittedAs: { } next } => $". Run {next} repeats it with the remaining sites, as all sites had permitted",
        { RefitObstacle: { } obstacle } => $". It was not repeated with the remaining sites: {obstacle.TrimEnd('.')}",
        _ => "",
    };

    public static string DetailOf(LifecycleState.Ended end) => end switch
    {
        { Lost: { } lost } => string.Join(". ", lost.GroupBy(site => site.Text ?? site.Site).Select(same =>
            same.Skip(1).Any()
                ? $"{string.Join(", ", same.Select(site => site.Site))}: {same.Key}" : SiteDecisions.SentenceOf(same.First()))),
        { Wait: not null, Detail: { } ofOperator } => ofOperator,

        // Sites also read how a run has ended, so the other run is not named.
        { Wait.For: WaitReason.PrivacyBudget } => $"it waited longer than run.wait-max for {Holder}",
        { Wait: { } wait } => $"it waited longer than run.wait-max for {Whom(wait)}",
        { IsReplaced: true } => "another run has taken its place in the seed node's settings",
        _ => end.Detail ?? "an operator stopped the run",
    };

    public static string Whom(LifecycleState.Waiting wait) => (wait.For, string.Join(", ", wait.Parties)) switch
    {
        (WaitReason.Approval, var sites) => $"approval at {sites}",
        (WaitReason.Newcomers, _) => "further sites to join the federation",
        (WaitReason.Tables, var sites) => $"{sites} to make their tables compatible",
        (WaitReason.Operator, _) => "an operator to state the number of sites",
        (WaitReason.PrivacyBudget, var run) => $"run {run}, which spends the same privacy budget",
        (_, var sites) => sites,
    };

    /// <summary>Returns a sentence on how a finished training run can go further, or null if it cannot.</summary>
    public static string? Further(RunRecord record) => record.End!.Reason switch
    {
        _ when record.Kind != RunKind.Training || record.End.Outcome != RunOutcome.Finished || record.IsDeleted => null,
        RunEndReason.BudgetSpent => "The privacy budget that these sites have spent cannot be restored. Raising privacy.epsilon "
            + "weakens the protection of their data and requires a new run",
        _ when record.Owner is not null =>
            "To train the model further, export it and start a new run with model.from set to the exported file",
        RunEndReason.RoundsDone => Raise("raise run.rounds"),
        RunEndReason.TargetReached => Raise("change run.target-accuracy or run.target-loss"),
        RunEndReason.NoImprovement => Raise("raise run.patience (or run.rounds, with automatic training)"),
        _ => Raise("raise run.time-budget"),
    };

    private static string AdviseEndingWait(RunStatus status, RunKind kind, IReadOnlyList<string> absent, FederationOptions run)
    {
        string effect = kind switch
        {
            RunKind.Training => "ends the run now, with its best model as a partial result",
            RunKind.Trees => "ends the run now, with the trees grown so far as a partial result",
            _ => "ends the run now, without a result",
        };
        return status.Sites is { } sites && RunNotice.CanRestart(absent.Count, sites.Count, run)
            ? $"If a remaining site lacks that permission, {RunNotice.FormatWithout(absent)} instead {effect}"
            : $"{RunNotice.FormatWithout(absent)} {effect}";
    }

    private static string NextOf(LifecycleState.Waiting wait) => wait.For == WaitReason.PrivacyBudget
        ? $"no action is needed: this run begins when {wait.Parties[0]} has ended. `fedactors stop --run {Quoted(wait.Parties[0])} "
            + "--yes` ends that run now"
        : "start the missing nodes with `fedactors node --kit DIR`; `fedactors stop --yes` ends the run";

    private static string NextOf(RunRecord record, FederationOptions? options, int committed, bool isStopped)
    {
        LifecycleState.Ended end = record.End!;
        if (isStopped || !end.IsResumable || record.IsDeleted)
        {
            string fetch = committed == 0 || record.IsDeleted ? ""
                : record.Kind == RunKind.Training ? "`fedactors model export --to model.safetensors` fetches the run's model; "
                : end.Outcome != RunOutcome.Finished && options?.PersonPrivacy is not null && record.Kind != RunKind.Trees
                    ? "a private run keeps no partial result, but the same settings under a new name cost no further budget; "
                : end.Outcome == RunOutcome.Finished || record.Kind == RunKind.Trees ? "`fedactors results` shows the results; "
                : "";
            return $"{fetch}`fedactors start FILE.conf` begins the next run"
                + (options is not { Model.IsShapeOnly: true } && Further(record) is { } further ? $". {further}" : "");
        }

        if (end.RefittedAs is { } next)
        {
            return $"`fedactors results --run {Quoted(next)} --wait` shows the result of the remaining sites";
        }

        string continuing = AdviseContinuing(end, options, committed);
        return RunLife.IsPartial(record, committed)
            ? $"`fedactors model export --to model.safetensors` fetches the partial model. For a complete one: {continuing}"
            : continuing;
    }

    private static string AdviseContinuing(LifecycleState.Ended end, FederationOptions? options, int committed)
    {
        string resume = $"`fedactors resume` then continues with round {committed + 1}";
        string again = end switch
        {
            { Reason: RunEndReason.UnmaskingsSpent } =>
                "check the sites' connections with `fedactors members`, and start the run with another name and random seed",
            { Wait.For: WaitReason.Sites } when committed > 0 => $"start the missing nodes; {resume}",
            { Wait.For: WaitReason.Sites } =>
                $"correct any mistyped name in run.sites and start a new run, or start the missing nodes; {resume}",
            { Outcome: RunOutcome.Expired } => $"remove the cause of the wait; {resume}",
            { Outcome: RunOutcome.Declined } => $"change the run and start it under a new name, or ask those sites to allow it; {resume}",
            _ => $"if the run file is at fault, correct it and start the run under a new name. Otherwise fix the cause; {resume}",
        };

        // A private run fails at the first site that its columns do not fit, so the others may not fit either.
        return options is null || WithFewerSites(end, options, committed) is not { } fewer ? again
            : options.PersonPrivacy is not null && end.Outcome == RunOutcome.Failed ? $"{again}. Alternatively, {fewer}"
            : $"{fewer}. Alternatively, {again}";
    }

    private static string? WithFewerSites(LifecycleState.Ended end, FederationOptions options, int committed)
    {
        IReadOnlyList<string> gone = end.Wait?.Parties ?? [.. end.Lost?.Select(site => site.Site) ?? []];
        return end.SitesLeft is not (> 0 and var left) || end.Wait?.For is WaitReason.Tables or WaitReason.PrivacyBudget ? null
            : options.Study is null ? FewerSites.Advice(options.Run, left, hasModel: committed > 0)
            : options.Run.Sites.Count == 0 && committed == 0 ? null
            : RunNotice.Without(gone, left + gone.Count, options, hasAnswers: committed > 0);
    }

    private static string Raise(string how) =>
        $"To continue the run, {how} in every seed node's configuration and restart the leader";

    private static string Quoted(string run) => run.All(c => char.IsLetterOrDigit(c) || c is '-' or '_' or '.')
        ? run : $"'{run.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    [GeneratedRegex("`fedactors (resume|steer|stop|members|results|model export)(?! --run)")]
    private static partial Regex CommandOfRun();
}
