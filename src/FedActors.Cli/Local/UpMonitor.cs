using System.Diagnostics;

namespace FedActors.Cli.Local;

/// <summary>
/// Polls a local federation: reports why a run is waiting, saves the results of ended runs, and detects failures.
/// </summary>
/// <param name="news">Starts the next poll at once.</param>
internal sealed class UpMonitor(
    LocalFederation federation, ClusterConnection connection, LocalProcesses processes, UpProgress progress, AutoResetEvent news,
    UpServerSide server, bool isBrief, CancellationToken stop)
{
    // The key under which waiting for the seed node is tracked. The other keys are run names, which are never empty.
    private const string Seed = "";
    private const int RecentMax = 50;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    // A wait is reported only after these delays, because shorter waits are normal while the processes start.
    private static readonly TimeSpan QuietWait = TimeSpan.FromSeconds(7), QuietStart = TimeSpan.FromSeconds(30);

    // A seed node may have to upgrade a large store before it listens.
    private static readonly TimeSpan StartMax = TimeSpan.FromMinutes(10);

    private readonly UpResults _results = new(federation, connection, processes, server, isBrief, stop);
    private readonly Dictionary<string, (string Reason, long Since, bool IsShown)> _waits = [];
    private readonly HashSet<string> _seen = [], _finished = [];
    private IReadOnlyList<string> _revoked = [], _dead = [];
    private bool _hasFailedRun, _hasPartialRun, _hasPolled;
    private long? _failingSince;

    /// <summary>Polls until a stop is requested, a process fails or, if <paramref name="exits"/>, all runs have ended.</summary>
    /// <param name="onServing">Called when the seed node first answers.</param>
    /// <returns>The exit code.</returns>
    public int Run(bool exits, Action onServing)
    {
        bool isServing = false;
        while (WaitHandle.WaitAny([stop.WaitHandle, news], Interval) != 0)
        {
            // A node that has been restored can fail again.
            _dead = [.. _dead.Intersect(processes.ListExited())];

            // Wait briefly before reporting a failure: a signal that reaches the children too, such as Ctrl-C on Windows, may
            // end one before this process has handled it.
            if (FindFailure() is not null && !stop.WaitHandle.WaitOne(2 * Interval) && ReviewExits() is { } failure)
            {
                return Fail(failure);
            }

            try
            {
                SeedStatus status = connection.Status();
                if (!isServing)
                {
                    isServing = true;
                    onServing();
                }

                _results.ShowFinished();
                bool isOver = Poll(status, exits);
                if (status.Runs?.Any(run => run.WaitsFor?.Parties.Any(_dead.Contains) == true) == true
                    && processes.FindFailure(_revoked) is { } needed)
                {
                    return Fail(needed);
                }

                if (exits && status.Run is { IsDeclined: true } run && (isOver || _waits.GetValueOrDefault(run.RunId).IsShown))
                {
                    ErrorLine.Print($"run {run.RunId} cannot begin, because a site declined it. Correct the run or the site's "
                        + $"settings, then run: {CommandText.Of("up", federation.Root)}");
                    return ExitCode.Failed;
                }

                if (exits && isOver)
                {
                    int code = _hasPartialRun ? ExitCode.Expired : ExitCode.Done;
                    return _hasFailedRun || progress.IsRunFileChanged ? ExitCode.Failed : code;
                }

                _failingSince = null;
            }
            catch (Exception error) when (stop.IsCancellationRequested
                && (error is OperationCanceledException || Reply.Classify(error) is not null))
            {
                break;
            }
            catch (Exception error) when (Reply.Classify(error) is ReplyKind.Retryable or ReplyKind.Malformed)
            {
                if (exits && IsHopeless(error, isServing))
                {
                    return Fail($"the seed node gives no usable answer, so no result can be saved: {error.Message}");
                }

                // The seed node is starting or has exited. If it has exited, the next poll reports the failure.
                ShowWait(Seed, processes.IsRunning(LocalFederation.SeedName)
                    ? $"the seed node is not responding yet: {error.Message}"
                    : $"the seed node is down. To start it: {FormatRestore(LocalFederation.SeedName)}");
            }
        }

        return exits ? ExitCode.Interrupted : ExitCode.Done;
    }

    /// <summary>Whether a command that is to exit must give up. A seed node that the user has killed can be restored.</summary>
    private bool IsHopeless(Exception error, bool isServing)
    {
        if (!processes.IsRunning(LocalFederation.SeedName))
        {
            _failingSince = null;
            return false;
        }

        _failingSince ??= Stopwatch.GetTimestamp();
        bool isStarting = !isServing && error is NoSeedException;
        return Reply.Classify(error) is ReplyKind.Malformed
            || Stopwatch.GetElapsedTime(_failingSince.Value) > (isStarting ? StartMax : ClusterPoller.OutageMax);
    }

    /// <returns>Whether all runs have ended.</returns>
    private bool Poll(SeedStatus status, bool exits)
    {
        if (status is { Run: null, IsIdle: false })
        {
            ShowWait(Seed, string.Join(' ', status.Alarms.DefaultIfEmpty("the seed node has not loaded its run yet")));
            return false;
        }

        ShowWait(Seed, null);
        if (!_hasPolled && Begin(status, exits))
        {
            return false;
        }

        Dictionary<string, RunStatus> led =
            (status.Runs ?? []).DistinctBy(run => run.RunId).ToDictionary(run => run.RunId);

        RunRow[] stored = [.. connection.Ask(client => client.RunsAsync(new RunFilter { State = "active" }))
            .UnionBy(connection.Ask(client => client.RunsAsync(new RunFilter { Limit = RecentMax })), row => row.RunId)];
        foreach (string gone in _seen.Except(_finished).Except(stored.Select(row => row.RunId)).ToArray())
        {
            Observe(connection.Ask(client => client.StatusOfAsync(gone)), exits);
        }

        foreach (RunRow row in stored.Where(row => row.State is RunPhase.Ended or RunPhase.Failed && !led.ContainsKey(row.RunId)))
        {
            // A short queued run can start and end between two polls, so also check runs that no poll has seen. Skip runs that
            // an earlier invocation of this command has already handled.
            bool isOld =
                !_seen.Contains(row.RunId) && (row is { Outcome: not RunOutcome.Finished } or { IsDeleted: true }
                ? row.Since < status.StartedAt : Directory.Exists(federation.ResultsOf(row.RunId)));
            if (!isOld && !_finished.Contains(row.RunId))
            {
                Observe(connection.Ask(client => client.StatusOfAsync(row.RunId)), exits);
            }
        }

        _seen.UnionWith(stored.Where(row => row.State is not (RunPhase.Ended or RunPhase.Failed)).Select(row => row.RunId));
        led.Values.ToList().ForEach(run => Observe(run, exits));
        return stored.Length > 0 && led.Values.All(run => run.Phase == RunPhase.Ended)
            && stored.All(row => row.State is RunPhase.Ended or RunPhase.Failed);
    }

    /// <summary>
    /// With <c>--exit-when-run-ends</c>, resumes the federation's own run if an earlier invocation could not finish it.
    /// </summary>
    /// <returns>Whether the run was resumed.</returns>
    private bool Begin(SeedStatus status, bool exits)
    {
        bool resumes = exits
            && status.Run is { Owner: null, Phase: RunPhase.Ended, IsFailing: true, IsDeleted: false, Wish: not RunWish.Stop } run
            && run.Since < status.StartedAt && !progress.IsRunFileChanged;
        if (resumes)
        {
            connection.Ask(client => client.WishAsync(status.Run!.RunId, RunWish.Run));
        }
        else if (status.Runs is [])
        {
            string start = CommandText.Of("start", federation.RunFile, "--kit", federation.OperatorKit);
            Console.Out.WriteLine(Screen.Printable($"No run is active. To start one: {start}"));
        }

        _hasPolled = true;
        return resumes;
    }

    private int Fail(string failure)
    {
        ErrorLine.Print(
            $"{failure}\nStopping the federation. Committed rounds are kept; to resume: {CommandText.Of("up", federation.Root)}");
        return ExitCode.Failed;
    }

    private string FormatRestore(string name) => CommandText.Of("local", federation.Root, "restore", name);

    private string? FindFailure() => processes.FindFailure([.. _revoked, .. _dead]) ?? progress.Resignation;

    /// <summary>Returns the failure that ends the federation. A node's exit does so only if a run waits for it.</summary>
    private string? ReviewExits()
    {
        _revoked = Revoked();
        string[] exited = processes.ListExited();
        string? failure = FindFailure();
        bool canContinue = !exited.Contains(LocalFederation.SeedName) && federation.Sites.Except(exited).Any();
        if (failure is null || progress.Resignation is not null || !canContinue)
        {
            return failure;
        }

        _dead = [.. exited.Except(_revoked)];
        ErrorLine.Warn([$"{failure}\nThe federation continues for as long as no run needs {string.Join(" or ", _dead)}."]);
        return null;
    }

    private IReadOnlyList<string> Revoked()
    {
        try
        {
            return connection.Status().Revoked ?? [];
        }
        catch (Exception error) when (Reply.Classify(error) is not null)
        {
            return _revoked;
        }
    }

    private void Observe(RunStatus run, bool exits)
    {
        // This command has started every node, so the seed node's advice to start them does not apply.
        string? next = run.WaitsFor is { Reason: WaitReason.Sites or WaitReason.Newcomers } wait && wait.Parties.All(federation.Sites.Contains)
            ? $"the nodes are already started; if the wait lasts, read their logs in {federation.Logs}, and see "
                + CommandText.Of("status", "--run", run.RunId, "--kit", federation.OperatorKit)
            : run.Next;
        if (run.WaitsFor?.Parties.Intersect(processes.ListStruck()).ToArray() is [_, ..] struck)
        {
            next = $"restore {string.Join(", and ", struck.Select(site => $"{site} with {FormatRestore(site)}"))}";
        }

        bool isStalled = run is { Lifecycle: LifecycleKind.Waiting or LifecycleKind.Paused, Detail: not null };
        ShowWait(run.RunId, isStalled ? $"run {run.RunId}: {RunText.Explain(run, run.Detail!, next)}" : null);
        server.Follow(run);
        if (run.Phase != RunPhase.Ended)
        {
            _finished.Remove(run.RunId);
        }
        else if (!_finished.Contains(run.RunId))
        {
            if (run.Owner is not null || !progress.IsRunFileChanged)
            {
                _hasFailedRun |= _results.Show(run, isStaying: !exits);
            }

            // The list of runs was read before the wait for the results.
            news.Set();
            _finished.Add(run.RunId);
            bool isPartial = (run.Partial ?? run.RefittedAs) is not null;
            _hasPartialRun |= isPartial;
            _hasFailedRun |= run.IsFailing && !isPartial;
        }
    }

    /// <summary>
    /// Prints why a run is waiting. The reason is printed only once, and only if the wait persists. A null reason means that
    /// the run is not waiting.
    /// </summary>
    private void ShowWait(string run, string? reason)
    {
        if (reason is null)
        {
            _waits.Remove(run);
        }
        else if (!_waits.TryGetValue(run, out (string Reason, long Since, bool IsShown) wait) || wait.Reason != reason)
        {
            _waits[run] = (reason, Stopwatch.GetTimestamp(), false);
        }
        else if (!wait.IsShown && Stopwatch.GetElapsedTime(wait.Since) > (run == Seed ? QuietStart : QuietWait))
        {
            _waits[run] = wait with { IsShown = true };
            Console.Out.WriteLine(Screen.Printable(reason));
        }
    }
}
