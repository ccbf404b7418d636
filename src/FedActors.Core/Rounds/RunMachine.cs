namespace FedActors.Core.Rounds;

/// <summary>
/// A whole run: members come and go, one round follows another, failed rounds are tried again, and the run stops when it should. Read it from
/// <see cref="Step"/> downwards. Pure like <see cref="RoundMachine"/>, which it drives; hosted by the AggregatorActor.
/// </summary>
public sealed class RunMachine
{
    private readonly ICohortSampler _sampler;
    private readonly RunMembers _members;
    private readonly Assignments _assignments;
    private readonly LateUpdates _late;
    private readonly AdaptiveDeadline _deadline;
    private readonly TaskSizer _sizer;
    private readonly Trainees? _trainees;
    private readonly RegionMachine? _region;
    private List<RoundEffect> _effects = [];

    private RunOptions _options;
    private RoundSetting _setting;
    private Sha256Digest _model;
    private Instant _startedAt;
    private PrivacyStanding? _standing;

    // What committed rounds tell of the centres, and whether all of them are in it.
    // Empty unless RunOptions.KeepsBook, or there are regions: whoever takes over has to read the whole journal for it.
    private ParticipationBook _known = new();
    private bool _knowsAll;

    // After a take-over: the first round, and the cohort that is waited for.
    private RoundNumber _takenOver;
    private Reconvening? _reconvene;
    private bool _hasGathered;

    private int _attempt;
    private bool _waitsForRetry;
    private bool _saidWaiting;
    private bool _isPaused;
    private string? _stopReason;
    private (long Changes, bool IsPaused) _announced;

    // Who opens no sum of the present round any more.
    private readonly HashSet<ClientId> _spent = [];

    // What was last found of a cohort's size: whether it is enough for secure aggregation.
    private (int Cohort, bool IsPossible) _hiding;

    /// <summary>A run that has not started; <see cref="RunInput.Start"/> starts it.</summary>
    /// <param name="options">Validated options.</param>
    /// <param name="strategy">How updates make the next model.</param>
    /// <param name="configuration">Digest of the effective configuration, written into every record.</param>
    public RunMachine(RunOptions options, Strategy strategy, ICohortSampler sampler, Sha256Digest configuration)
    {
        _options = options.Validated();
        _sampler = sampler;
        _setting = new RoundSetting(options, strategy, default, configuration, default) { ClipNorm = options.Privacy?.ClipNorm ?? 0 };
        _members = new RunMembers(options);
        _assignments = new Assignments(Roster);
        _late = new LateUpdates(options);
        _deadline = new AdaptiveDeadline(options);
        _sizer = new TaskSizer(options);
        _trainees = options is { Versions: { } versions, Encryption: not null } ? new Trainees(options, versions) : null;
        _region = options.IsRegion ? new RegionMachine(options) : null;
    }

    /// <summary>How the run ended, or null while it runs.</summary>
    public RunEnd? End { get; private set; }

    /// <summary>The open round, or null between rounds.</summary>
    public RoundMachine? Round { get; private set; }

    /// <summary>Who is a member.</summary>
    public Roster Roster => _members.Roster;

    /// <summary>The last committed round.</summary>
    public RoundNumber Committed => _setting.Committed;

    /// <summary>What that member says of its machine, or null where it said nothing that could be kept.</summary>
    public Capabilities? CapabilitiesOf(ClientId client) => _members.CapabilitiesOf(client);

    /// <summary>Whether versions take the place of rounds, and updates are sent as soon as they are trained: whoever is free is asked at once.</summary>
    private bool IsAsynchronous => _options.Versions is not null && _trainees is null;

    /// <summary>One thing that happened; what is to be done is added to <paramref name="effects"/>.</summary>
    public void Step(Instant now, RunInput input, List<RoundEffect> effects)
    {
        _effects = effects;
        if (End is not null)
        {
            return;
        }

        switch (input)
        {
            case RunInput.Start start: OnStart(now, start); break;
            case RunInput.Population population: OnPopulation(now, population); break;
            case RunInput.FromClient message: OnMessage(now, message); break;
            case RunInput.SessionLost lost: OnSessionLost(now, lost.Client, lost.Incarnation); break;
            case RunInput.TimerDue timer: OnTimer(now, timer.Timer); break;
            case RunInput.ForRound { Input: RoundInput.ModelTaken taken }: StepRound(now, _region!.TakeModel(taken, Round, _effects)); break;
            case RunInput.ForRound round: StepRound(now, round.Input); break;
            case RunInput.TaskAbove asked: OnTaskAbove(now, asked); break;
            case RunInput.SetWish wish: OnWish(wish.Wish); break;
            case RunInput.SetQuorum quorum: OnQuorum(quorum.Change); break;
            case RunInput.StepDown down: OnStepDown(down.Reason); break;
            case RunInput.StopRequested stop: OnStop(stop.Reason); break;
            default: throw new InvariantBrokenException($"A run has no step for {input.GetType().Name}.");
        }

        KeepAtWork(now);
        if (Round is { Phase: RoundPhase.Committed or RoundPhase.Failed or RoundPhase.Fenced } ended)
        {
            OnRoundEnded(now, ended);
        }

        KeepTraining();
        AnnounceRegion(now);
        if (End is null && Round is null && _setting.Epoch.Value != 0)
        {
            StopOrStart(now);
        }
    }

    private void OnMessage(Instant now, RunInput.FromClient input)
    {
        (ClientId client, Incarnation incarnation) = (input.Client, input.Incarnation);
        if (input.Message is AggregatorMessage.Hello hello)
        {
            OnHello(now, client, incarnation, hello);
            return;
        }

        if (!Roster.Hear(client, incarnation, now))
        {
            OnStranger(client, incarnation, input.Message);
            return;
        }

        if (input.Message is AggregatorMessage.TaskDeclined { Reason: var reason } && (reason == SeenRun.SpentWords(Committed.Next) || reason == SeenRun.SpentModelWords))
        {
            _spent.Add(client);
        }

        if (_trainees?.Hear(client, incarnation, input.Message, _effects) == true)
        {
            return;
        }

        switch (input.Message)
        {
            case AggregatorMessage.Goodbye:
                Lose(now, new LostMember(client, incarnation, "it said goodbye"));
                break;
            case AggregatorMessage.TaskAccepted accepted:
                StepRound(now, new RoundInput.Accepted(accepted.Key, client, incarnation));
                break;
            case AggregatorMessage.TaskDeclined declined:
                _assignments.Free(client, declined.Key);
                StepRound(now, new RoundInput.Declined(declined.Key, client, incarnation, declined.Reason));
                break;
            case AggregatorMessage.Secured secured:
                StepRound(now, new RoundInput.Replied(secured.Key, client, incarnation, secured.Reply));
                break;
            case AggregatorMessage.UpdateReady ready:
                OnOffer(now, new LateUpdate(ready.Key, client, incarnation, ready.Note));
                break;
        }
    }

    private void OnTimer(Instant now, RunTimer timer)
    {
        switch (timer)
        {
            case RunTimer.Deadline:
                StepRound(now, new RoundInput.DeadlineDue());
                AskOthers();
                break;
            case RunTimer.Resend: StepRound(now, new RoundInput.ResendDue()); break;
            case RunTimer.Masking: StepRound(now, new RoundInput.StageDue()); break;
            case RunTimer.Silence:
                LoseAll(now, _members.Silent(now));
                _members.WatchSilence(now, _effects);
                break;
            case RunTimer.Reconnect:
                LoseAll(now, _members.Expired(now));
                _members.WatchSessions(now, _effects);
                break;
            case RunTimer.Training: _trainees!.AskUnheard(_effects); break;
            case RunTimer.TaskAbove:
                _region!.DeclineUnbegun(Round, _waitsForRetry, _isPaused ? "the region is paused"
                    : $"{Roster.Available().Length} of the region's centres are free; {Math.Max(_options.UploadsMin, _options.MembersMin)} are needed", _effects);
                break;
            // What it means is decided after every step: nothing new starts once the budget is spent.
            case RunTimer.Budget or RunTimer.Reconvene: break;
            case RunTimer.Retry when Round is { Phase: RoundPhase.Committing or RoundPhase.Closing or RoundPhase.Charging }: StepRound(now, new RoundInput.AskAgain()); break;
            case RunTimer.Retry: _waitsForRetry = false; break;
        }
    }

    // The run starts where the journal ends.

    private void OnStart(Instant now, RunInput.Start start)
    {
        _setting = _setting with { Epoch = start.Epoch };
        (_model, _startedAt, _standing) = (start.Model, start.Began ?? now, start.Privacy);
        (_known, _knowsAll) = (start.Known ?? _known, start.Last is null || start.Known is not null);
        _region?.Recall(start.Closed);
        if (_options.TimeBudget is { } budget)
        {
            TimeSpan left = _startedAt + budget - now;
            _effects.Add(new RoundEffect.SetTimer(RunTimer.Budget, left > TimeSpan.Zero ? left : TimeSpan.Zero));
        }

        _members.WatchSilence(now, _effects);
        if (start.Last is { } last)
        {
            TakeOver(now, last, start.Recent ?? []);
        }

        if (End is null && start.Wish != RunWish.Run)
        {
            OnWish(start.Wish);
        }

        if (End is null)
        {
            _trainees?.Open(now, Committed.Next, _model, _setting.Link, _effects);
            _trainees?.AskUnheard(_effects);
        }
    }

    /// <summary>Others have led the run: what is on its way to them may count here, and what has counted does not again.</summary>
    private void TakeOver(Instant now, RoundRecord last, IReadOnlyList<RoundRecord> recent)
    {
        _setting = _setting.After(last);
        _takenOver = last.Round.Next;
        _sizer.Recall(last);
        foreach (RoundRecord record in recent)
        {
            _late.Recall(record);
            _trainees?.Recall(record);
        }

        if (_options.ReconveneMax > TimeSpan.Zero && _options.Versions is null)
        {
            _reconvene = new Reconvening(last.Cohort, now + _options.ReconveneMax);
            _effects.Add(new RoundEffect.SetTimer(RunTimer.Reconvene, _options.ReconveneMax));
        }

        // An aggregator that died right after its last commit must not go on where it would have stopped.
        StopIfReached(last);
    }

    // A round starts once enough members are there.

    private void StopOrStart(Instant now)
    {
        if (_stopReason is { } reason)
        {
            Stop(RunEndReason.Stopped, reason);
        }
        else if (_options.TimeBudget is { } budget && now - _startedAt >= budget)
        {
            Stop(RunEndReason.TimeSpent, $"the time budget of {budget.TotalSeconds:0.#} s is spent");
        }
        else if (_waitsForRetry || _isPaused)
        {
            return;
        }
        else if (StoppingCriteria.SpentPrivacy(_options.Privacy, _standing) is { } spent)
        {
            Stop(RunEndReason.BudgetSpent, spent);
        }
        else if (_region is { } region)
        {
            StartAsked(region, now);
        }
        else if (_options.Versions is not { } versions)
        {
            StartRound(now);
        }
        else if (_trainees is { } trainees)
        {
            StartMaskedVersion(versions, trainees, now);
        }
        else
        {
            StartVersion(versions, now);
        }
    }

    /// <summary>Select clients and set the round's bounds; the machine of the round does the rest.</summary>
    private void StartRound(Instant now)
    {
        if (_reconvene?.Waits(Roster, now) == true)
        {
            return;
        }

        _reconvene = null;
        ReadOnlySpan<int> available = Roster.Available();
        int slots = SlotsFor(available.Length);
        if (slots == 0)
        {
            SayWaiting(available.Length);
            return;
        }

        if (_options.IsEvaluation && !_hasGathered && Roster.Count < _options.Population)
        {
            // The only round must not begin with the first sites alone. Nodes look for the next run every five seconds.
            TimeSpan wait = TimeSpan.FromSeconds(10);
            ClientId[] all = [.. Enumerable.Range(0, _options.Population).Select(number => new ClientId(number))];
            (_hasGathered, _reconvene) = (true, new Reconvening(all, now + wait));
            _effects.Add(new RoundEffect.SetTimer(RunTimer.Reconvene, wait));
            return;
        }

        _attempt++;
        RoundPlan plan = RoundPlanner.Plan(_setting, _members, Cohort(available, slots), _attempt, _model, now, _deadline.Next(), _sizer, LastCountedOf);
        Begin(_region?.PlanOf(plan, _setting) ?? plan, now);
    }

    /// <summary>How many a round asks where so many are free; 0 where they are too few for one.</summary>
    private int SlotsFor(int available)
    {
        int slots = Math.Min(_options.SlotsMax, available);
        return Roster.Count >= _options.MembersMin && available >= _options.UploadsMin && CanHide(slots) ? slots : 0;
    }

    /// <summary>Whether so many are enough to hide each other's updates, where they are to be hidden.</summary>
    private bool CanHide(int cohort)
    {
        if (_options.Encryption is not null && cohort != _hiding.Cohort)
        {
            string? flaw = _options.Sum.ValidateCohort(cohort, _setting.ClipNorm);
            _hiding = (cohort, flaw is null);
        }

        return _options.Encryption is null || _hiding.IsPossible;
    }

    /// <summary>Who is asked. Centres that open no further sum of this round only fill up the cohort: they would decline, and an attempt of them fails.</summary>
    private int[] Cohort(ReadOnlySpan<int> available, int slots)
    {
        if (_spent.Count == 0 || _options.Selection.Kind == SelectionKind.Poisson)
        {
            return _sampler.Sample(available, slots, Draw());
        }

        int[] all = [.. available], willing = [.. all.Where(client => !_spent.Contains(new ClientId(client)))];
        int[] asked = _sampler.Sample(willing, Math.Min(slots, willing.Length), Draw());
        return [.. asked, .. all.Except(willing).Take(slots - asked.Length)];
    }

    /// <summary>The draw for the attempt that begins, with all that is known of the members.</summary>
    /// <param name="askedBefore">How many it has asked already: where versions take the place of rounds, it draws again and again.</param>
    private CohortDraw Draw(int askedBefore = 0) => new(_options.Seed, Committed.Next, _attempt + askedBefore)
    {
        Known = _options.Selection.Learns ? _known : null,
        ExamplesOf = Roster.ExamplesOf,
        CapabilitiesOf = CapabilitiesOf,
        LinkSecondsOf = node => _options.Demand is { } demand ? demand.DownloadSeconds(node) + demand.UploadSeconds(node, _options.Local.Compression) : 0,
    };

    /// <summary>A region is always told, because its own record of a round says whether that has its sum in it.</summary>
    private RoundNumber? LastCountedOf(ClientId client) =>
        _options.TellsLastCounted || (_knowsAll && _members.RegionOf(client) is not null) ? _known.Of(client.Value).LastCounted : null;

    private void Begin(RoundPlan plan, Instant now)
    {
        _saidWaiting = false;
        foreach (PlannedSlot slot in plan.Slots)
        {
            _assignments.Ask(slot.Client, plan.Round, plan.Attempt);
        }

        Round = new RoundMachine(plan, _setting);
        Round.Begin(now, _effects);
        foreach (LateUpdate update in _late.TakeWaiting())
        {
            OnLate(update, now);
        }
    }

    private void SayWaiting(int available)
    {
        if (!_saidWaiting)
        {
            _saidWaiting = true;
            // Said once, so that it has to be all that is needed: with the members alone, the run would go on waiting without a word for its quorum.
            int needed = Math.Max(_options.UploadsMin, _options.MembersMin);
            while (needed < _options.CohortSize && !CanHide(needed))
            {
                needed++;
            }

            _effects.Add(new RoundEffect.Report(new RunEvent.WaitingForMembers(Roster.Count < _options.MembersMin ? Roster.Count : available, needed)));
        }
    }

    // The open round goes on. An update that it does not take is late: it waits for the next one, or is refused.

    private void StepRound(Instant now, RoundInput? input)
    {
        if (input is RoundInput.Charged charged)
        {
            // Whatever becomes of the round: what is in the ledger is spent.
            _standing = charged.Standing;
        }

        if (input is not null)
        {
            Round?.Step(now, input, _effects);
        }

        if (input is RoundInput.Folded { Answer.Kind: not AdmissionOutcome.BodyMissing, Order: var order })
        {
            _assignments.Free(order.Client, order.Key);
        }
    }

    private void OnOffer(Instant now, LateUpdate update)
    {
        if (Round is { } round && round.Takes(update.Key))
        {
            StepRound(now, new RoundInput.UpdateReady(update.Key, update.Client, update.Incarnation, update.Note));
            Roster.SetBusy(update.Client, IsAsynchronous && round.IsFolding(update.Client));
            return;
        }

        OnLate(update, now);
    }

    private void OnLate(LateUpdate late, Instant now)
    {
        // Whatever becomes of it, its sender has done its work: a round that waits for members must not wait for an answer that waits for
        // the round.
        if (!late.WasCounted && !IsAsynchronous)
        {
            Roster.SetBusy(late.Client, Round?.Awaits(late.Client) == true);
        }

        if (Round?.IsFolding(late.Client, late.Note.Body) == true)
        {
            // Its fold answers; until then the body stays.
            return;
        }

        if (_late.Judge(late, Round, Committed, Roster.ExamplesOf(late.Client)) is { } answer)
        {
            _assignments.Free(late.Client, late.Key);
            Answer(late, answer, null);
            if (Round?.Holds(late.Client, late.Note.Body) != true)
            {
                _effects.Add(new RoundEffect.DropBody(late.Client, late.Note.Body));
            }

            if (answer == UpdateAnswer.RefusedLate && _late.IsNews(late))
            {
                _effects.Add(new RoundEffect.Report(new RunEvent.UpdateLate(late.Key, late.Client, Counted: false)));
            }
        }
        else if (LateUpdates.FitsInto(Round, late))
        {
            StepRound(now, new RoundInput.CarriedUpdate(late.Key, late.Client, late.Incarnation, late.Note, late.WasCounted));
        }
        else
        {
            _late.Wait(late);
        }
    }

    private void Answer(LateUpdate late, UpdateAnswer outcome, string? detail) =>
        _effects.Add(new RoundEffect.Send(late.Client, late.Incarnation, new ClientMessage.Answer(late.Key, outcome, detail)));

    // The round ends, and is tried again where it failed.

    private void OnRoundEnded(Instant now, RoundMachine ended)
    {
        Learn(ended);
        Round = null;
        if (_late.Remember(ended) is { } over)
        {
            _assignments.FreeAll(over);
        }

        switch (ended.Phase)
        {
            case RoundPhase.Fenced:
                Stop(RunEndReason.SteppedDown, $"the store refused round {ended.Plan.Round}: a newer epoch than {_setting.Epoch} leads");
                break;
            case RoundPhase.Failed:
                foreach (LateUpdate left in ended.Carried.Left)
                {
                    _late.Wait(left);
                }

                _trainees?.TakeBack(ended, now);
                if (_region?.StillAsks(ended.Plan) != false)
                {
                    TryAgainLater(ended.Plan.Round, ended.FailureReason);
                }

                break;
            case RoundPhase.Committed:
                OnCommitted(now, ended.Plan, ended.Record!);
                break;
        }
    }

    private void OnCommitted(Instant now, RoundPlan plan, RoundRecord record)
    {
        _setting = _setting.After(record);
        _model = record.NextModel;
        _attempt = 0;
        _spent.Clear();
        if (_options.KeepsBook || _members.HasRegions)
        {
            _known.Enter(record);
        }

        _trainees?.Settle(plan, record);
        _trainees?.Open(now, Committed.Next, _model, _setting.Link, _effects);
        StopIfReached(record);
    }

    /// <summary>
    /// How long tasks take. Not from a second attempt, nor from the round in which an aggregator before may have asked the same: finished
    /// updates come at once there. What was not done in time tells something in any case.
    /// </summary>
    private void Learn(RoundMachine ended)
    {
        if (!_options.AdaptiveDeadline.Enabled && !_options.TaskSizing.Enabled)
        {
            return;
        }

        bool isFresh = ended.Plan.Attempt == 1 && ended.Plan.Round != _takenOver;
        SlotTime[] times = [.. ended.Times.Where(time => isFresh || !time.IsCounted)];
        _deadline.Learn(times);
        _sizer.Learn(ended.Plan, times);
    }

    private void TryAgainLater(RoundNumber failed, string? reason)
    {
        if (_attempt >= _options.AttemptsMax)
        {
            if (_region is { } region)
            {
                region.Decline($"the region's round failed {_attempt} times; last: {reason}", _effects);
                return;
            }

            // No further attempt at a masked round mends that its centres open no more sums of it.
            string spent = _spent.Count == 0 ? ""
                : $"centres that open no further sum of it, after {SeenRun.RevealsMax} from the same model: {_spent.Count} (others are needed, or a new run with another seed); ";
            Stop(RunEndReason.Failed, $"round {failed} failed {_attempt} times in a row; {spent}last: {reason}");
            return;
        }

        // The wait doubles with each failure, up to a round's deadline, so that a passing fault has time to pass.
        double factor = Math.Pow(2, Math.Min(_attempt - 1, 30));
        var wait = TimeSpan.FromSeconds(Math.Min(_options.RetryDelay.TotalSeconds * factor, Math.Max(_options.Deadline.TotalSeconds, _options.RetryDelay.TotalSeconds)));
        _waitsForRetry = true;
        _effects.Add(new RoundEffect.SetTimer(RunTimer.Retry, wait));
    }

    // Members come and go.

    private void OnPopulation(Instant now, RunInput.Population population)
    {
        for (int id = 0; id < population.Count; id++)
        {
            Roster.Greet(new ClientId(id), new Incarnation(1), population.ExamplesOf(new ClientId(id)), now);
        }
    }

    private void OnHello(Instant now, ClientId client, Incarnation incarnation, AggregatorMessage.Hello hello)
    {
        JoinOutcome outcome = _members.Greet(now, client, incarnation, hello, out bool wasAway, _effects);
        if (outcome == JoinOutcome.Superseded)
        {
            return;
        }

        bool isNew = outcome != JoinOutcome.StillHere;
        StepRound(now, new RoundInput.Greeted(client, incarnation, hello.Examples, hello.Working, IsBack: isNew || wasAway));

        // Whoever the round waits for is busy; whoever has nothing in hand is free, be it a straggler whose task got lost on the way.
        bool isAwaited = Round?.Awaits(client) == true || IsAtLateWork(client, hello.Working);
        if (isAwaited || isNew || hello.Working is null)
        {
            Roster.SetBusy(client, isAwaited);
        }

        if (outcome == JoinOutcome.Restarted && !isAwaited && !Holds(client))
        {
            // Nobody will ask for what its earlier life has put down.
            _effects.Add(new RoundEffect.DropBodies(client));
        }

        InviteBack(client, isNew ? hello.Working : null, now);
        _trainees?.Greet(client, incarnation, hello.Working, Round?.Plan, _effects);
    }

    /// <summary>Whether it is at something of an earlier round that will count, asked by this aggregator or by one before it: it is left at it.</summary>
    private bool IsAtLateWork(ClientId client, TaskKey? working) =>
        working is { } key && _late.Expects(key, client, Roster.IncarnationOf(client), Round, Committed) && _assignments.Resume(client, key);

    /// <summary>A message from someone who is not a member: an older incarnation, or one that was taken for lost and has not greeted again.</summary>
    private void OnStranger(ClientId client, Incarnation incarnation, AggregatorMessage message)
    {
        if (Roster.IncarnationOf(client).Value > incarnation.Value)
        {
            _effects.Add(new RoundEffect.Send(client, incarnation, new ClientMessage.Superseded(Roster.IncarnationOf(client))));
        }
        else if (message is AggregatorMessage.UpdateReady ready)
        {
            Answer(new LateUpdate(ready.Key, client, incarnation, ready.Note), UpdateAnswer.RefusedUnknownTask, "this centre is not a member now; it joins with its next greeting");
            _effects.Add(new RoundEffect.DropBody(client, ready.Note.Body));
        }
    }

    private void OnSessionLost(Instant now, ClientId client, Incarnation incarnation)
    {
        if (_options.ReconnectGrace == TimeSpan.Zero)
        {
            Lose(now, new LostMember(client, incarnation, "its session ended"));
        }
        else if (Roster.IsMember(client, incarnation))
        {
            _members.LoseSession(now, client, incarnation, _effects);
        }
    }

    private void LoseAll(Instant now, List<LostMember> lost)
    {
        foreach (LostMember member in lost)
        {
            Lose(now, member);
        }
    }

    /// <summary>That life of the client is over: its slot is lost, and what it put down is thrown away unless it is being folded.</summary>
    private void Lose(Instant now, LostMember lost)
    {
        if (!_members.Remove(lost, _effects))
        {
            return;
        }

        _trainees?.Lose(lost.Client);
        StepRound(now, new RoundInput.MemberLost(lost.Client, lost.Incarnation));
        if (!Holds(lost.Client))
        {
            _effects.Add(new RoundEffect.DropBodies(lost.Client));
        }
    }

    /// <summary>Whether something that client has put down goes into the open round, or is to go into the next attempt although it is not offered again.</summary>
    private bool Holds(ClientId client) => Round?.Holds(client) == true || _late.Holds(client);

    // Versions in the place of rounds: whoever is free is asked at once.

    private void StartVersion(VersionOptions versions, Instant now)
    {
        int free = Roster.Available().Length;
        if (Roster.Count < _options.MembersMin || (free == 0 && Roster.Busy == 0))
        {
            SayWaiting(free);
            return;
        }

        _attempt++;
        Begin(RoundPlanner.PlanVersion(_options, versions, Committed.Next, _attempt, _model, now), now);
        KeepAtWork(now);
    }

    /// <summary>After every step: what found the buffer full goes in as soon as there is room, and as many centres are at work as should be.</summary>
    private void KeepAtWork(Instant now)
    {
        if (!IsAsynchronous || Round is not { Phase: RoundPhase.Collecting } round)
        {
            return;
        }

        if (_late.AnyWait && round.HasRoom)
        {
            foreach (LateUpdate waiting in _late.TakeWaiting())
            {
                OnOffer(now, waiting);
            }
        }

        if (round.Phase != RoundPhase.Collecting)
        {
            return;
        }

        // Who could train from the newest version and has not yet.
        int[] idle = Roster.Awaited < _options.CohortSize ? Array.FindAll(Roster.Available().ToArray(), client => round.MayInvite(new ClientId(client))) : [];
        int wanted = Math.Min(_options.CohortSize - Roster.Awaited, idle.Length);
        if (wanted > 0)
        {
            // A further draw of the same version is told from the others by how many were asked before.
            Invite(round, _sampler.Sample(idle, wanted, Draw(round.Plan.Slots.Count)), now);
        }
        else if (Roster.Busy == 0)
        {
            StepRound(now, new RoundInput.NobodyLeft());
        }
    }

    private void Invite(RoundMachine round, int[] clients, Instant now)
    {
        foreach (int client in clients)
        {
            _assignments.Ask(new ClientId(client), round.Plan.Round, round.Plan.Attempt);
        }

        StepRound(now, new RoundInput.Invited([.. clients.Select(client => RoundPlanner.SlotOf(Roster, new ClientId(client)))]));
    }

    /// <summary>
    /// A centre that greets a new aggregator while it is at work on the version that is still open: asked for the same, it goes on where it is.
    /// </summary>
    private void InviteBack(ClientId client, TaskKey? working, Instant now)
    {
        if (IsAsynchronous && Round is { Phase: RoundPhase.Collecting } round && working?.Round == round.Plan.Round && round.MayInvite(client)
            && Roster.Available().BinarySearch(client.Value) >= 0)
        {
            Invite(round, [client.Value], now);
        }
    }

    /// <summary>
    /// A whole deadline has passed and the buffer is below its quorum still: whoever is at work may be so for hours, or for ever, and no longer keeps
    /// others from being asked.
    /// </summary>
    private void AskOthers()
    {
        if (IsAsynchronous && Round is { Phase: RoundPhase.Collecting })
        {
            Roster.SetOverdue();
        }
    }

    // Versions whose updates are masked: centres train first, and those who are done make the cohort of a masked round.

    /// <summary>After every step: as many centres train as should.</summary>
    private void KeepTraining()
    {
        if (_trainees is not { } trainees || End is not null || _setting.Epoch.Value == 0 || _waitsForRetry || _isPaused || _stopReason is not null || Roster.Count < _options.MembersMin)
        {
            return;
        }

        int[] idle = trainees.Idle(Roster, out int wanted);
        if (idle.Length > 0)
        {
            foreach (int client in _sampler.Sample(idle, Math.Min(wanted, idle.Length), Draw(trainees.Draws)))
            {
                trainees.Ask(new ClientId(client), Roster.IncarnationOf(new ClientId(client)), _effects);
            }
        }
    }

    private void StartMaskedVersion(VersionOptions versions, Trainees trainees, Instant now)
    {
        if (Roster.Count < _options.MembersMin)
        {
            SayWaiting(Roster.Count);
        }
        else if (trainees.IsEnough(now, CanHide))
        {
            _attempt++;
            Begin(RoundPlanner.PlanMasked(_options, versions, trainees.Cohort(Roster), Committed.Next, _attempt, _model, now), now);
        }
        else if (trainees is { AreAllDone: true, AnyDeclined: true })
        {
            _attempt++;
            trainees.ForgetDeclined();
            string reason = $"{trainees.Done} centres have trained and the others decline; {versions.BufferSize} make a version";
            _effects.Add(new RoundEffect.Report(new RunEvent.RoundFailed(Committed.Next, _attempt, reason)));
            TryAgainLater(Committed.Next, reason);
        }
        else if (trainees.AreAllDone)
        {
            SayWaiting(trainees.Done);
        }
    }

    // A region's rounds are those that the run above asks for.

    /// <summary>After every step: the run above is told what the region's centres are when they are there, and whenever they have changed.</summary>
    private void AnnounceRegion(Instant now)
    {
        if (_region is not { } region || End is not null || _announced == (_members.Changes, _isPaused) || (region.Size is null && _reconvene?.Waits(Roster, now) == true))
        {
            return;
        }

        if (region.Size is null && Roster.Count < _options.MembersMin)
        {
            SayWaiting(Roster.Count);
            return;
        }

        _announced = (_members.Changes, _isPaused);
        long[] examples = [.. Roster.Examples];
        region.Announce(examples, _isPaused ? 0 : SlotsFor(examples.Length), _setting, _effects);
    }

    private void OnTaskAbove(Instant now, RunInput.TaskAbove asked)
    {
        if (_waitsForRetry)
        {
            // That was for what was asked before.
            _waitsForRetry = false;
            _effects.Add(new RoundEffect.CancelTimer(RunTimer.Retry));
        }

        StepRound(now, _region!.Take(now, asked, Round, _effects));
    }

    private void StartAsked(RegionMachine region, Instant now)
    {
        if (region.Next(Committed, ref _model) is not { } task)
        {
            return;
        }

        if (Committed.Next.CompareTo(task.Round) < 0)
        {
            _attempt++;
            Begin(region.PlanMissed(Committed.Next, _attempt, _model, now), now);
        }
        else if (task.End is { } reason)
        {
            Stop(RunEndReason.RoundsDone, reason);
        }
        else if (region.Validate(Committed, _model, now) is { } flaw)
        {
            region.Decline(flaw, _effects);
        }
        else
        {
            StartRound(now);
        }
    }

    // Operators wish, and the run ends.

    private void OnWish(RunWish wish)
    {
        if (wish == RunWish.Stop)
        {
            OnStop("an operator stopped the run");
        }
        else if (_isPaused != (wish == RunWish.Pause))
        {
            (_isPaused, _saidWaiting) = (!_isPaused, false);
            _effects.Add(new RoundEffect.Report(_isPaused ? new RunEvent.Paused() : new RunEvent.Resumed()));
        }
    }

    private void OnQuorum(QuorumChange change)
    {
        _options = change.ApplyTo(_options).Validated();
        _setting = _setting with { Options = _options };
        (_saidWaiting, _hiding, _announced) = (false, default, (-1, _isPaused));
    }

    /// <summary>The open round is left as it is: the next aggregator asks the same, and what the clients have done for it is its answer.</summary>
    private void OnStepDown(string reason)
    {
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.StepDownIgnored) return;
#endif
        Round = null;
        Stop(RunEndReason.SteppedDown, reason);
    }

    /// <summary>The open round is given up, unless its record is on the way to the store: then the end names what became of it.</summary>
    private void OnStop(string reason)
    {
        if (Round is { Phase: RoundPhase.Committing } && _stopReason is null)
        {
            // The journal may have the record already: the end says what is committed, so it waits for the answer. Asked twice, it does not.
            _stopReason = reason;
            return;
        }

        StepRound(default, new RoundInput.Abandon(reason));
        Round = null;
        Stop(RunEndReason.Stopped, reason);
    }

    private void StopIfReached(RoundRecord record)
    {
        if (StoppingCriteria.Met(_options, record) is (var reason, var detail))
        {
            Stop(reason, detail);
        }
    }

    private void Stop(RunEndReason reason, string detail)
    {
        End = new RunEnd(reason, Committed.Value, _model, detail);
        if (reason != RunEndReason.SteppedDown)
        {
            // A newer aggregator goes on with the run that this one gave up; any other end is the end for everybody.
            foreach (LateUpdate late in _late.TakeWaiting())
            {
                Answer(late, UpdateAnswer.RefusedLate, "the run has ended");
            }

            if (reason != RunEndReason.Failed)
            {
                // A failed run may be taken up again when its fault is mended; what the clients have trained is kept for that.
                _effects.Add(new RoundEffect.SendToAll(new ClientMessage.RunEnded(detail)));
            }
        }

        foreach (RunTimer timer in Enum.GetValues<RunTimer>())
        {
            _effects.Add(new RoundEffect.CancelTimer(timer));
        }

        _effects.Add(new RoundEffect.StopRun(End));
    }
}
