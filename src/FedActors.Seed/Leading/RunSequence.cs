namespace FedActors.Seed.Leading;

/// <summary>
/// The runs that this seed leads in an epoch, one after the other: that of its own file first, then those that operators have started. Before the rounds of each the sites agree on
/// the columns of their tables, where they have any.
/// </summary>
internal sealed class RunSequence
{
    // Nodes that stay for the next run ask for it so often; those with tables hear of it at once.
    private const int NextRunMilliseconds = 5000;

    // An aggregator that steps down for this reason does not cost its seed the lead.
    private const string PassedOver = "its run is passed over";

    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1), JudgingMax = TimeSpan.FromSeconds(3), JudgingLook = TimeSpan.FromMilliseconds(50);

    private readonly SeedOptions _options;
    private readonly AggregatorHostOptions _aggregators;
    private readonly SeedNetwork _network;
    private readonly RunProgress _standing;
    private readonly RunExports _exports;
    private readonly ILogger _log;
    private readonly StopRequest _stop;
    private readonly RunAbove? _above;
    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _started = new(0);
    private RunLines _lines;
    private FederationOptions _run;
    private AggregatorHost? _led;
    private string? _ledRun;
    private Agreement? _agreement;
    private RegionLink? _link;
    private CancellationTokenSource? _leading;
    private Epoch _epoch;
    private volatile bool _hasEndedRun, _hasSeenRefusals;

    // What aggregators of earlier runs still ask of the store.
    private Task _work = Task.CompletedTask;

    /// <param name="aggregators">What each aggregator works with; that of the first run.</param>
    /// <param name="above">Says which runs there are, where this federation is a region; else null.</param>
    public RunSequence(SeedOptions options, AggregatorHostOptions aggregators, SeedNetwork network, RunProgress standing, RunExports exports, ILogger log, StopRequest stop, RunAbove? above)
    {
        (_options, _network, _standing, _exports, _log, _stop, _above, _run) = (options, network, standing, exports, log, stop, above, options.Federation);
        _lines = LinesOf(_run);
        standing.Undecided = network.Tables.Decisions.Sentences;
        _aggregators = aggregators with
        {
            QuorumOf = run => WithoutRefusals(run, QuorumOf(run)),
            Observe = (now, happened) =>
            {
                happened = happened is RunEvent.RoundFailed failed ? failed with { Reason = network.WithNames(failed.Reason) } : happened;
                standing.Hear(happened);
                _lines.Observe(now, happened);
                above?.Hear(happened);
                exports.Observe(now, happened);
                if (standing.OpenlySampledRun is { } run)
                {
                    standing.Sites.Hear(run, now, happened);
                }
            },
            Ended = (epoch, end) =>
            {
                if (end.Reason != RunEndReason.SteppedDown)
                {
                    OnEnded(epoch, end with { Detail = network.WithNames(end.Detail) });
                }
                else if (end.Detail != PassedOver)
                {
                    aggregators.Ended(epoch, end);
                }
            },
        };
    }

    /// <summary>Told the name of a run when all sites have judged its last model, just before this process ends.</summary>
    public Action<string>? SitesHaveJudged { get; set; }

    /// <summary>Told the name of a run that has ended, after its masked scores, if any, are added up. A failure there is ignored.</summary>
    public Action<string>? Scored { get; set; }

    public void Lead(Epoch epoch)
    {
        lock (_gate)
        {
            (_epoch, _leading) = (epoch, new CancellationTokenSource());
            if (_above is null)
            {
                Begin(_options.Federation, _aggregators.Task);
            }
            else
            {
                CancellationToken leading = _leading.Token;
                _ = Task.Run(() => FollowAsync(_above, isFirst: true, leading), CancellationToken.None);
            }
        }
    }

    /// <returns>Completes when what was asked of the store is done.</returns>
    public Task StepDown(string reason)
    {
        lock (_gate)
        {
            _leading?.Cancel();
            _agreement?.Dispose();
            _network.Tables.Tell(null);
            AggregatorHost? led = _led;
            RegionLink? link = _link;
            (_led, _agreement, _link, _leading) = (null, null, null, null);
            led?.StepDown(reason);
            return Task.WhenAll(_work, led?.Ended ?? Task.CompletedTask, link?.DisposeAsync().AsTask() ?? Task.CompletedTask);
        }
    }

    public bool IsLeading => _gate.Read<bool>(() => _leading is not null);

    /// <summary>An operator may want something else of the run now, or another run.</summary>
    public void LookForWish()
    {
        lock (_gate)
        {
            _led?.LookForWish();
        }

        _started.Release();
    }

    /// <summary>Begins a run, under the lock.</summary>
    /// <param name="brief">What nodes are told of a region's run; null where the run itself says it.</param>
    private void Begin(FederationOptions run, SeedTask? task, RunBrief? brief = null)
    {
        Present(run);
        Describe(run);
        _agreement?.Dispose();
        (_agreement, _ledRun) = (null, null);
        if (brief is null && run.SitesAgreeOnColumns)
        {
            _agreement = new Agreement(run, _epoch, _network.Tables, Ports(_epoch), _log, TimeProvider.System);
            _network.Sessions.StepDown(new Refusal(Reasons.NoLeader, "the seed looks up how far the run is; connect again.", Retryable: true, RetryAfterMilliseconds: 100));
            _agreement.Begin();
            (Agreement begun, CancellationToken leading) = (_agreement, _leading!.Token);
            _ = Task.Run(() => WatchAgreementAsync(begun, run, leading), CancellationToken.None);
            return;
        }

        Start(_aggregators with { Federation = run, Task = task ?? FederatedTaskFactory.CreateForSeed(run) });
        _network.Tables.Tell(brief ?? new RunBrief(run.Name, RunStage.Train) { Schema = run.Data.Schema, Model = ModelTerms.Of(run.Model), Rounds = run.Run.RoundsMax, Settings = ChangedSettings.ForRegions(run) });
    }

    /// <summary>Tells the sites what the run asks and promises, with the quorum that is in force.</summary>
    private void Describe(FederationOptions run) =>
        _network.Tables.Describe(RunDescription.Of(_above is null ? run : run with { Run = RegionCentres.Asking(_options, run.Run) }));

    /// <summary>Makes a run the one that status, log and exporters describe, under the lock.</summary>
    private void Present(FederationOptions run)
    {
        if (run != _run)
        {
            (_run, _lines) = (run, LinesOf(run));
            _standing.Begin(run.Run);
        }

        _exports.Begin(new ExportedRun
        {
            Options = run,
            NameOf = _network.NameOf,
            Read = (from, countMax) => _aggregators.Store.OpenJournal(_aggregators.Self).Read(run.Run.RunId, from, countMax),
            ReadsEveryRound = true,
        });
    }

    /// <summary>Before a run has an aggregator, nothing else notices that an operator has stopped it or changed its quorum.</summary>
    private async Task WatchAgreementAsync(Agreement agreement, FederationOptions run, CancellationToken leading)
    {
        bool IsAgreeing() => !leading.IsCancellationRequested && _agreement == agreement && _ledRun != run.Name;
        for (; _gate.Read(IsAgreeing); await Task.Delay(LookEvery, CancellationToken.None))
        {
            try
            {
                QuorumOf(run.Run);
                if (_aggregators.Store.Runs.All().Any(known => known.RunId == run.Name && known.Wish == RunWish.Stop))
                {
                    lock (_gate)
                    {
                        if (IsAgreeing())
                        {
                            // An aggregator ends a stopped run as soon as it has opened it.
                            agreement.Dispose();
                            Start(_aggregators with { Federation = run, Task = FederatedTaskFactory.CreateForSeed(run) });
                        }
                    }
                }
            }
            catch (IOException)
            {
                // The lease reports a store that does not answer.
            }
        }
    }

    /// <summary>A site that refuses the run by its policy is there, although it has no session.</summary>
    private QuorumChange WithoutRefusals(RunOptions run, QuorumChange change)
    {
        int refused = _network.Tables.Decisions.RefusedByPolicy;
        _hasSeenRefusals |= refused > 0;
        return _hasSeenRefusals && run.RunId == _run.Name ? change with { MembersMin = Math.Max(1, (change.MembersMin ?? run.MembersMin) - refused) } : change;
    }

    private QuorumChange QuorumOf(RunOptions run)
    {
        QuorumChange stored = _aggregators.Store.Quorums.Of(run.RunId);

        // A run without rounds may have been corrected since the change was accepted.
        QuorumChange change = stored.Validate(run) is null ? stored : stored with { UploadsMin = null };
        if (_standing.Change(run.RunId, change))
        {
            _log.Event(LogLevel.Warning, "quorum",
                $"run {run.RunId} continues with {change}, as an operator has set; it began with {new QuorumChange(run.MembersMin, run.UploadsMin)}",
                ("run", run.RunId), ("membersMin", change.MembersMin), ("uploadsMin", change.UploadsMin));
            if (change.UploadsMin is not null)
            {
                Describe(_run with { Run = change.ApplyTo(_run.Run) });
            }
        }

        return change;
    }

    /// <summary>Starts an aggregator, under the lock. A run that is over already ends within milliseconds: its end waits until nodes are let in, and then sends them away.</summary>
    private void Start(AggregatorHostOptions options)
    {
        if (_led is { } before)
        {
            before.StepDown("its run has ended");
            _work = Task.WhenAll(_work, before.Ended, _link?.DisposeAsync().AsTask() ?? Task.CompletedTask);
        }

        _ledRun = options.Federation.Name;
        RegionBridge? bridge = _above is null ? null : new RegionBridge();
        _led = new AggregatorHost(_above is null ? options : options with { Above = bridge, Asking = run => RegionCentres.Asking(_options, run) }, _epoch);
        _network.Lead(_led, options.Federation, _options.Seeds, options.Task);
        AggregatorHost led = _led;
        _link = bridge is null ? null : _above!.Join(options.Federation, options.Task, led.Actor, bridge, reason => _ = Task.Run(() => Abandon(led, reason)));
    }

    /// <summary>A region trains what is led above, one run after the other.</summary>
    /// <param name="isFirst">Whether nodes have not been told yet what is waited for; behind a run they have been told of its end.</param>
    /// <param name="misfit">A run that the region has just found that it cannot train; null for none.</param>
    private async Task FollowAsync(RunAbove above, bool isFirst, CancellationToken leading, (string Run, string Reason)? misfit = null)
    {
        try
        {
            if (misfit is var (run, reason))
            {
                if (_options.ExitWhenRunEnds || !HasServedBefore(run))
                {
                    _stop.Ask($"the region cannot train what the run above wants: {reason}", HostExit.Refused);
                    return;
                }

                above.PassOver(run, reason);
            }

            string? said = null;
            LastRun? last = isFirst && misfit is null ? LastLed() : null;
            RunBrief brief = await above.NextAsync(
                last?.Run.Name,
                detail =>
                {
                    if (detail != said)
                    {
                        said = detail;
                        WaitForAbove(detail.TrimEnd('.'), isFirst, leading);
                    }
                },
                leading);
            bool isToEnd = last is not null && await above.HasEndedAsync(last, brief, leading);
            lock (_gate)
            {
                if (leading.IsCancellationRequested)
                {
                    return;
                }

                if (isToEnd)
                {
                    // Its last model comes as soon as the region asks to take part.
                    Begin(last!.Run, task: null, last.Brief);
                }
                else
                {
                    BeginAsAbove(above, brief, isFirst, leading);
                }
            }
        }
        catch (OperationCanceledException) when (leading.IsCancellationRequested)
        {
            // Another seed leads the region.
        }
        catch (Exception error)
        {
            _stop.Ask($"the region cannot train what the run above wants: {error.Message}", error is MalformedInputException ? HostExit.Refused : HostExit.Failed);
        }
    }

    /// <summary>Begins the run that is led above, under the lock, or looks for the next one.</summary>
    private void BeginAsAbove(RunAbove above, RunBrief brief, bool isFirst, CancellationToken leading)
    {
        FederationOptions run;
        SeedTask task;
        try
        {
            run = above.OptionsOf(brief);
            task = FederatedTaskFactory.CreateForSeed(run);
        }
        catch (Exception error) when (error is MalformedInputException or ArgumentException)
        {
            _ = Task.Run(() => FollowAsync(above, isFirst, leading, (brief.Run, HostFailure.MessageOf(error))), CancellationToken.None);
            return;
        }

        Begin(run, task, RegionCentres.ForCentres(brief, _options.Federation));
    }

    /// <summary>Leaves a run that the region has begun: a brief does not name the tensors, so only the link above finds that they differ.</summary>
    private void Abandon(AggregatorHost led, string reason)
    {
        lock (_gate)
        {
            if (_led != led)
            {
                return;
            }

            led.StepDown(PassedOver);
            _network.Sessions.StepDown(new Refusal(Reasons.NoLeader, $"this region passes over run {_run.Name}; connect again.", Retryable: true, RetryAfterMilliseconds: 500));
            _exports.End(RunOutcome.Stopped, model: "");
            _work = Task.WhenAll(_work, led.Ended, _link!.DisposeAsync().AsTask());
            (_led, _link) = (null, null);
            (string run, CancellationToken leading) = (_run.Name, _leading!.Token);
            _ = Task.Run(() => FollowAsync(_above!, isFirst: true, leading, (run, reason)), CancellationToken.None);
        }
    }

    /// <summary>Whether the region's file has fitted another run. The store knows that after a restart or a takeover, too.</summary>
    private bool HasServedBefore(string run)
    {
        try
        {
            return _hasEndedRun || _aggregators.Store.Runs.All().Any(known => known.RunId != run && _aggregators.Store.LastEntry(known.RunId) is not null);
        }
        catch (IOException)
        {
            // The lease tells about a store that does not answer, which ends no seed.
            return true;
        }
    }

    private LastRun? LastLed()
    {
        try
        {
            return LastRun.Of(_aggregators.Store);
        }
        catch (Exception error) when (error is IOException or MalformedInputException)
        {
            _log.Event(LogLevel.Warning, "above-last-run", $"the run that this region has led last cannot be read, and is not gone on with if it is over: {error.Message}", ("reason", error.Message));
            return null;
        }
    }

    private void WaitForAbove(string detail, bool isFirst, CancellationToken leading)
    {
        _log.Event(LogLevel.Information, "above-waiting", $"the region waits for the run above: {detail}", ("reason", detail));
        lock (_gate)
        {
            if (isFirst && !leading.IsCancellationRequested)
            {
                _standing.Wait(new RunNotice.NothingAbove(detail));
                _network.Tables.Tell(new RunBrief(_run.Name, RunStage.Wait) { Detail = $"this region waits for the run above: {detail}" });
                _network.Sessions.StepDown(new Refusal(Reasons.NoLeader, $"this region waits for the run above: {detail}; connect again.", Retryable: true, RetryAfterMilliseconds: 500));
            }
        }
    }

    /// <summary>What an agreement may ask in that epoch; later it asks in vain.</summary>
    private AgreementPorts Ports(Epoch epoch) => new()
    {
        Wait = _standing.Wait,
        Quorum = () => _standing.Quorum,
        IsQuorumGiven = () => _standing.IsQuorumGiven,
        Known = run => _aggregators.Store.Runs.All().FirstOrDefault(known => known.RunId == run) is { } known
            ? (known, _aggregators.Store.LastEntry(run)?.Round.Value ?? 0) : null,
        Gather = () =>
        {
            lock (_gate)
            {
                if (_leading is not null && _epoch == epoch)
                {
                    if (_ledRun is { } led && SumsRun.RunOf(led) is not null)
                    {
                        _led?.StepDown("the sites agree on their columns again");
                    }

                    _network.Sessions.StepDown(new Refusal(Reasons.ColumnsFirst, "the sites agree on the columns of their tables first; connect again.", Retryable: true, RetryAfterMilliseconds: 300));
                }
            }
        },
        Sum = (sums, task, hearFailure) =>
        {
            var ended = new TaskCompletionSource<RunEnd>(TaskCreationOptions.RunContinuationsAsynchronously);
            StartIn(epoch, _aggregators with
            {
                Federation = sums,
                Task = task,
                Opened = (_, _, _) => { },
                Observe = (_, happened) =>
                {
                    if (happened is RunEvent.RoundFailed failed && sums.TrainerKind == SumsTrainer.Kind)
                    {
                        var notice = new RunNotice.ColumnsNotAdded(_network.WithNames(failed.Reason));
                        _standing.Wait(notice);
                        hearFailure?.Invoke(notice.Reason);
                        _log.Event(failed.Attempt == 1 ? LogLevel.Warning : LogLevel.Debug, "columns", notice.Cause, ("reason", notice.Reason));
                    }
                },
                Ended = (_, end) => ended.TrySetResult(end),
                Failed = (_, cause) => ended.TrySetException(cause),
            });
            return ended.Task;
        },
        Read = (sums, shape, model) => _aggregators.Store.OpenModels(sums.Run.RunId, shape, _aggregators.Self, epoch).Find(model),
        Counted = sums => StoredColumns.SitesOf(_aggregators.Store, sums.Run.RunId),
        IsRepeated = sums => StoredColumns.IsRepeated(sums, _aggregators.Store.Runs.All()),
        SumsBefore = (sums, first) => StoredColumns.SumsBefore(sums, first, _aggregators.Store.Runs.All(), _aggregators.Store),
        Part = () =>
        {
            lock (_gate)
            {
                if (_leading is not null && _epoch == epoch)
                {
                    _network.Sessions.StepDown(
                        new Refusal(Reasons.RunEnded, "the columns of all sites are added up", Retryable: true, RetryAfterMilliseconds: 100),
                        new Refusal(Reasons.NoLeader, "the run begins at this moment; connect again.", Retryable: true, RetryAfterMilliseconds: 100));
                }
            }
        },
        Train = run => StartIn(epoch, _aggregators with { Federation = run, Task = FederatedTaskFactory.CreateForSeed(run) }),
    };

    private void StartIn(Epoch epoch, AggregatorHostOptions options)
    {
        lock (_gate)
        {
            if (_leading is not null && _epoch == epoch)
            {
                if (options.Federation is var run && run.Name == _run.Name && run.Run != _run.Run)
                {
                    // The sites have no tables, so that the run has other defaults.
                    Present(run);
                }

                Start(options);
            }
        }
    }

    private void OnEnded(Epoch epoch, RunEnd end)
    {
        CancellationToken leading;
        lock (_gate)
        {
            if (_leading is null || _epoch != epoch || _led is null)
            {
                return;
            }

            leading = _leading.Token;
        }

        _hasEndedRun = true;
        _standing.End(end);
        bool isFailed = end.Reason == RunEndReason.Failed;
        _exports.End(isFailed ? RunOutcome.Failed : end.Reason == RunEndReason.Stopped ? RunOutcome.Stopped : RunOutcome.Done, $"{end.Model}");
        _log.Event(isFailed ? LogLevel.Error : LogLevel.Information, "run-ended",
            $"the run {(isFailed ? "has failed" : "has ended")}: {end.Detail}; {(end.Reason == RunEndReason.RoundsDone ? "" : $"{end.CommittedRounds} rounds are committed, ")}model {end.Model}",
            ("rounds", end.CommittedRounds), ("model", end.Model.ToString()), ("reason", end.Reason.ToString()), ("detail", end.Detail));
        _ = Task.Run(() => GoOnAsync(end, epoch, leading), CancellationToken.None);
    }

    /// <summary>Has the sites say together how good the last model is, where none may say it alone.</summary>
    private async Task ScoreAsync(RunEnd end, Epoch epoch, CancellationToken leading)
    {
        PooledMetrics? Named() => _aggregators.Store.LastEntry(_run.Name)?.Open(_aggregators.Store.Name) is { } last
            ? StoredScores.NamedOf(last, _aggregators.Store.Runs.All(), _aggregators.Store) : null;
        if (end.CommittedRounds == 0 || _above is not null || !ScoresRun.Follows(_run) || Named() is not null
            || StoredScores.Of(_run.Name, end.CommittedRounds, _aggregators.Store.Runs.All(), _aggregators.Store) is not null)
        {
            return;
        }

        ClientId[] here = [.. _network.Sessions.Sessions.Select(session => session.Client)];

        // A node whose script has its own data asks for no briefs, but one that has masked metrics knows this round.
        bool haveScripts = _aggregators.Store.LastEntry(_run.Name)?.Open(_aggregators.Store.Name).Metrics.TestedSites is not null;
        ClientId[] sites = [.. here.Where(site => haveScripts || _network.Tables.IsAsking(site))];
        if (here.Length == 0 || sites.Length > 0)
        {
            _network.Sessions.StepDown(TableRegistry.ScoresFirst);
            await new ModelScoring(_run, end.CommittedRounds, epoch, _network.Tables, Ports(epoch), _log, TimeProvider.System)
            {
                BestRound = _aggregators.Store.LastEntry(_run.Name)?.Open(_aggregators.Store.Name).Best?.Round.Value,
                Published = _exports.Judge,
                NamedPublished = named => _exports.JudgeNamed(named.Round, named.Metrics.ByLabel()),
                StoredNamed = Named,
            }.RunAsync(sites, leading);
        }
    }

    /// <summary>Ends a run, and leads the next one that somebody has started, now or later.</summary>
    private async Task GoOnAsync(RunEnd end, Epoch epoch, CancellationToken leading)
    {
        bool isFailed = end.Reason == RunEndReason.Failed;
        if (!isFailed)
        {
            await ((Task)ScoreAsync(end, epoch, leading)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Run(() => Scored?.Invoke(_run.Name), leading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        ClientId[] sites = [.. _network.Sessions.Sessions.Select(session => session.Client).Where(client => !ScoresRun.Follows(_run) && _network.Tables.IsAsking(client))];
        lock (_gate)
        {
            if (leading.IsCancellationRequested)
            {
                return;
            }

            string detail = isFailed ? RunNotice.Ended.FailureForSites : end.Detail;
            _network.Tables.Judge(new RunBrief(_run.Name, RunStage.Ended) { Detail = $"the run has ended: {detail}" });
            _network.Sessions.StepDown(new Refusal(Reasons.RunEnded, detail, Retryable: true, RetryAfterMilliseconds: NextRunMilliseconds));
        }

        if (_above is not null && !_options.ExitWhenRunEnds)
        {
            await FollowAsync(_above, isFirst: false, leading);
            return;
        }

        for (bool isFirstLook = true; !leading.IsCancellationRequested; isFirstLook = false)
        {
            FederationOptions? waiting = Find(StartedRuns.Next);

            // A seed that begins to lead goes through the runs again: the one that was trained last is the one that operators mean.
            if ((waiting ?? (isFirstLook ? Find(StartedRuns.TrainedLater) : null)) is { } next)
            {
                _log.Event(LogLevel.Information, waiting is null ? "last-run" : "next-run",
                    waiting is null ? $"run {next.Name} was trained last, and stays the present one" : $"run {next.Name} begins, as {next.Run.StartedBy} has wished", ("run", next.Name), ("by", next.Run.StartedBy));
                lock (_gate)
                {
                    if (!leading.IsCancellationRequested)
                    {
                        Begin(next, task: null);
                    }
                }

                return;
            }

            if (_options.ExitWhenRunEnds)
            {
                await ((Task)HearSitesAsync(sites, leading)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                _stop.Ask("the run has ended", isFailed ? HostExit.Failed : HostExit.Done);
                return;
            }

            await ((Task)_started.WaitAsync(LookEvery, leading)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Sites judge the last model when the run has ended, and this process hears them before it ends, too.</summary>
    private async Task HearSitesAsync(IReadOnlyCollection<ClientId> sites, CancellationToken leading)
    {
        long began = TimeProvider.System.GetTimestamp();
        while ((!sites.All(_network.Tables.Judged.ContainsKey) || _network.Tables.Decisions.Sentences().Count > 0)
            && TimeProvider.System.GetElapsedTime(began) < JudgingMax)
        {
            await Task.Delay(JudgingLook, leading);
        }

        SitesHaveJudged?.Invoke(_run.Name);
    }

    private FederationOptions? Find(Func<FederationStore, string, FederationOptions?> behind)
    {
        try
        {
            FederationOptions? next = behind(_aggregators.Store, _run.Name);
            _standing.BlockNext(null);
            return next;
        }
        catch (MalformedInputException error)
        {
            if (_standing.BlockNext(error.Message))
            {
                _log.Event(LogLevel.Error, "next-run", $"the next run cannot begin: {error.Message}", ("reason", error.Message));
            }

            return null;
        }
        catch (IOException)
        {
            // The lease tells about a store that does not answer; the next look finds out.
            return null;
        }
    }

    private RunLines LinesOf(FederationOptions run) => new(_log, _network.NameOf, run.Run.RoundsMax);
}
