namespace FedActors.Seed.Operations;

/// <summary>
/// Handles operators' commands: start, pause, resume, stop and change the quorum. The commands are written to the store, from
/// which the leader reads them.
/// </summary>
/// <param name="parent">The address of the parent federation if this federation is a region; otherwise null.</param>
/// <param name="leader">Null unless this seed node is the leader.</param>
internal sealed class RunControl(
    SeedState state, RunCatalog runs, RunStarter starter, SeedView view, string? parent, IRunKeeper? leader, ILogger log)
{
    /// <summary>The run registry to which runs' desired states are written. Defaults to the store's registry.</summary>
    public IRunRegistry? Registry { get; init; }

    private Caller Caller { get; } = view.Caller;

    private Auditing Audit => new(runs, log);

    /// <inheritdoc cref="RunStarter.Start"/>
    public RunRow? Start(string settings, string by, bool isConcurrent, out Problem? problem, bool isRestart = false)
    {
        if (parent is not null)
        {
            problem = Problems.BadSettings(
                $"This federation is a region and takes part only in its parent's runs: start the run at {parent}.");
            return null;
        }

        RunRow? started = Caller.Filter(starter.Start(settings, by, view, isConcurrent, out problem, isRestart));
        leader?.PollNow();
        return started;
    }

    /// <inheritdoc cref="ISeedView.RestartAsync"/>
    public async Task<(RunRow? Row, Problem? Problem)> RestartAsync(string run, RestartOrder order, string by)
    {
        Problem? notLeading = Problems.NotLeading(state);
        if (notLeading is not null || Find(run) is not { } known)
        {
            return (null, notLeading);
        }

        (RunRow? started, Problem? problem) = await StartAgainAsync(known, order, by);
        bool endsWait = problem is { Reason: Reasons.BadSettings } && parent is null && order.With is null
            && runs.FindSnapshot(run)?.BuildView() is { } view && !order.Without.Except(view.State.Absent).Any();
        return endsWait ? await EndWaitAsync(run, by, problem!) : (started, problem);
    }

    /// <summary>Ends the wait of a run that cannot be restarted without its absent sites.</summary>
    private async Task<(RunRow? Row, Problem? Problem)> EndWaitAsync(string run, string by, Problem refusal)
    {
        Audit.Command(run, by, "end the wait");
        await (leader?.EndWaitAsync(run, by) ?? Task.CompletedTask);
        if (runs.StatusOf(run) is not { Outcome: not null } ended)
        {
            return (null, Problems.BadSettings($"Run {run} has not ended yet; its sites may be back. See `fedactors status`."));
        }

        bool needsRestart = runs.FindOptions(run)?.Restart is not null;
        return (runs.RowOf(run) with { Next = ended.Next, Warnings = needsRestart ? [refusal.Detail] : null }, null);
    }

    private async Task<(RunRow? Row, Problem? Problem)> StartAgainAsync(RegisteredRun known, RestartOrder order, string by)
    {
        string run = known.RunId;
        try
        {
            IReadOnlyList<string> without = order.Without;
            string settings = RunRestart.DeriveSettings(view, known, order, state.Find(run));

            // Stop the current run only after the new run is accepted.
            RunRecord? record = runs.RecordOf(run);
            RunRow? started = Start(settings, by, record is { IsConcurrent: true }, out Problem? problem, isRestart: true);
            if (started is not null && record?.End is null)
            {
                await SetWishAsync(run, RunWish.Stop, by);
            }

            return WarnOfRestart(run, started?.Sites, without).ToArray() is [_, ..] warnings
                ? (started! with { Warnings = [.. warnings, .. started.Warnings ?? []] }, problem) : (started, problem);
        }
        catch (MalformedInputException error)
        {
            return (null, Problems.BadSettings(error.Message));
        }
    }

    /// <param name="left">The sites of the new run; null if they are not listed.</param>
    private IEnumerable<string> WarnOfRestart(string run, IReadOnlyList<string>? left, IReadOnlyList<string> without)
    {
        if (left is null || !runs.OptionsOf(run)!.IsMaskedWith(left.Count + without.Count))
        {
            yield break;
        }

        if (left.Count < SecAggSetting.CohortMin)
        {
            yield return "too few sites are left for secure aggregation (masks), so the seed node sees each site's sums.";
        }
    }

    /// <inheritdoc cref="ISeedView.ResumeAsync"/>
    public async Task<(bool Exists, Problem? Problem)> ResumeAsync(string run, Steering change, string by)
    {
        if (Find(run) is not { } known)
        {
            return (false, null);
        }

        string? error = FindQuorumRefusal(known, change);
        Problem? problem = Refusal(known, RunWish.Run)
            ?? (error is null ? null : new Problem(409, Reasons.BadSettings, error, Retryable: false));
        if (problem is not null)
        {
            return (true, problem);
        }

        runs.Store.Steering.Change(run, change);
        Audit.Command(run, by, $"set {change}");
        log.Event(LogLevel.Information, "wish", $"{by} asked run {run} to continue with {change}", ("run", run),
            ("wish", $"{change}"), ("by", by));
        return await SetWishAsync(run, RunWish.Run, by);
    }

    /// <inheritdoc cref="ISeedView.Steer"/>
    public Steering? Steer(string run, Steering change, string by, out Problem? problem)
    {
        if ((problem = Problems.NotLeading(state)) is not null || Find(run) is not { } known)
        {
            return null;
        }

        change = change with { Pacing = (change.Pacing ?? new()) with { By = by } };
        string? error = parent is not null ? $"This federation is a region, so its parent paces the run: steer it at {parent}."
            : FindSteeringRefusal(known, change);
        problem = Refusal(known, RunWish.Run)
            ?? (error is null ? null : new Problem(409, Reasons.BadSettings, error, Retryable: false));
        if (problem is not null)
        {
            return null;
        }

        runs.Store.Steering.Change(run, change);
        Audit.Command(run, by, $"set {change}");
        log.Event(
            LogLevel.Information, "wish", $"{by} set {change} for run {run}", ("run", run), ("wish", $"{change}"), ("by", by));
        leader?.PollNow();
        return runs.Store.Steering.Of(run) with { Note = SteeringCheck.Note(runs.Reader.ReadStored(known), change) };
    }

    /// <inheritdoc cref="ISeedView.Instruct"/>
    public InstructionRequest? Instruct(string run, RoundInstruction? instruction, out Problem? problem) =>
        (problem = Problems.NotLeading(state)) is not null || Find(run) is null ? null
        : state.Find(run)?.Instruct(instruction) ?? InstructionRequest.None;

    /// <inheritdoc cref="ISeedView.SetWishAsync"/>
    public async Task<(bool Exists, Problem? Problem)> SetWishAsync(string run, RunWish wish, string by)
    {
        if (Find(run) is not { } known)
        {
            return (false, null);
        }

        if (wish == RunWish.Stop && parent is not null)
        {
            return (true, new Problem(
                409, Reasons.BadSettings,
                $"This federation is a region, so its parent decides when the run ends: stop the run at {parent}, or pause the "
                + "run here so that the region stops taking part.",
                Retryable: false));
        }

        Problem? problem = Refusal(known, wish);
        if (problem is not null)
        {
            return (true, problem);
        }

        // Another operator may stop the run concurrently. In that case, the run stays stopped and the store ignores this
        // change.
        (Registry ?? runs.Store.Runs).SetWish(run, wish);
        known = runs.Find(run)!;
        (wish == RunWish.Stop ? state.Find(run) : null)?.Seal();
        problem = Refusal(known, wish) ?? (wish == RunWish.Run && runs.RecordOf(run)?.End is not null
            ? await AtLeaderAsync(run, keeper => keeper.ResumeAsync(run, by)) : null);
        if (problem is null)
        {
            Audit.Command(run, by, wish == RunWish.Run ? "resume" : RunFilter.WordFor(wish));
            log.Event(
                LogLevel.Information, "wish", $"{by} asked run {run} to {wish.ToString().ToLowerInvariant()}",
                ("run", run), ("wish", wish.ToString()), ("by", by));
            leader?.PollNow();
        }

        return (true, problem);
    }

    /// <inheritdoc cref="ISeedView.DeleteAsync"/>
    public async Task<(RunRow? Row, Problem? Problem)> DeleteAsync(string run, string by)
    {
        RunRecord? record = runs.Find(run) is null ? null : runs.RecordOf(run);
        Problem? problem = record switch
        {
            null => Problems.NotLeading(state),
            { Parent: { } main } => Problems.BadSettings($"{run} is a step of run {main}; delete that run."),
            { End: null } => Problems.BadSettings($"Run {run} has not ended. `{new NextStep.Stop().Render(run)}` ends it."),
            _ => await AtLeaderAsync(run, keeper => keeper.DeleteAsync(run, by)),
        };
        if (record is null || problem is not null)
        {
            return (null, problem);
        }

        Audit.Command(run, by, "delete");
        return (Caller.Filter(runs.RowOf(run)), null);
    }

    private string? FindQuorumRefusal(RegisteredRun known, Steering change)
    {
        if (parent is not null && change.UploadsMin is not null)
        {
            return "A region's quorum cannot change during a run, because the quorum limits what the parent run can learn about "
                + "individual sites.";
        }

        return FindSteeringRefusal(known, change);
    }

    private string? FindSteeringRefusal(RegisteredRun known, Steering change)
    {
        FederationOptions options = runs.Reader.ReadStored(known);
        var check = new SteeringCheck(known, options, runs.Store.Steering.Of(known.RunId), change, state.Find(known.RunId));
        return runs.FindOperations(options).FindRefusal(view, check);
    }

    private RegisteredRun? Find(string run)
    {
        if (parent is null)
        {
            starter.SubmitOwn();
        }

        return runs.Find(run);
    }

    private async Task<Problem?> AtLeaderAsync(string run, Func<IRunKeeper, Task<bool>> change) =>
        Problems.NotLeading(state) ?? (leader is not null && await change(leader)
        ? null : new Problem(409, Reasons.NoResult, $"Run {run} is still releasing its sites; try again.", Retryable: true));

    /// <summary>
    /// Returns an error with advice if the run cannot take the desired state. Stopping an ended run is no error.
    /// </summary>
    private Problem? Refusal(RegisteredRun run, RunWish wish)
    {
        RunRecord? record = runs.RecordOf(run.RunId);
        if (record is { Parent: { } main })
        {
            return Problems.BadSettings($"{run.RunId} is a step of run {main}; name that run instead.");
        }

        bool isStopped = run.Wish == RunWish.Stop;
        bool isResumable = !isStopped && parent is null && record is { End.IsResumable: true, IsDeleted: false };
        if (wish == RunWish.Stop || (!isStopped && record?.End is null) || (wish == RunWish.Run && isResumable))
        {
            return null;
        }

        string how = isStopped && record?.End?.Outcome != RunOutcome.Stopped
            ? "it was stopped by an operator" : LifecycleText.ExplainEnd(record!.End!);
        string? further = isStopped ? null : EndAdvice.DescribeFurtherTraining(record!);
        string advice = isResumable ? $"`{new NextStep.Resume().Render(run.RunId)}` continues it"
            : further ?? "It cannot be resumed; to start another run, change the name in the run file";
        IEnumerable<string> seen = runs.Active().Select(other => other.Name).Except([run.RunId]).Where(Caller.Sees);
        string others = string.Join(", ", seen.Take(20)) is { Length: > 0 } active
            ? $" Active runs: {active}; select one with --run." : "";
        string detail = $"Run {run.RunId} {(isResumable ? "has failed" : "is over")}: {how.TrimEnd('.')}. {advice}.{others}";
        return new Problem(409, Reasons.RunEnded, detail, Retryable: false);
    }
}
