using FedActors.Core.Lifecycle;

namespace FedActors.Core.Tests.Lifecycle;

/// <summary>Plays the machine against a host that answers at random, and keeps its own account of what is in flight.</summary>
public sealed class PartMachinePropertyTests
{
    private const int Seeds = 1000, InputsPerSeed = 150;

    [Fact]
    public void The_machine_keeps_its_promises_to_the_host_in_every_state()
    {
        HashSet<Type> reached = [];
        for (int seed = 0; seed < Seeds; seed++)
        {
            var host = new RandomHost(seed);
            for (int i = 0; i < InputsPerSeed && !host.IsClosed; i++)
            {
                host.Take(host.DrawAwaited());
                reached.Add(host.Machine.State.GetType());
            }
        }

        Assert.Equal([typeof(PartState.Created)], typeof(PartState).GetNestedTypes().Except(reached));
    }

    [Fact]
    public void An_input_that_is_not_awaited_changes_nothing_and_neither_does_any_input_after_the_end()
    {
        for (int seed = 0; seed < Seeds; seed++)
        {
            var host = new RandomHost(seed);
            for (int i = 0; i < InputsPerSeed; i++)
            {
                if (!host.IsClosed)
                {
                    host.Take(host.DrawAwaited());
                }

                (PartState before, PartInput stray) = (host.Machine.State, host.DrawStray());
                List<PartEffect> effects = [];
                host.Machine.Take(stray, effects);
                if (effects.Count > 0 || host.Machine.State != before)
                {
                    Assert.Fail($"Seed {seed}: {stray} has disturbed {before}.");
                }
            }
        }
    }

    private sealed class RandomHost(int seed)
    {
        private static readonly IOException Error = new();

        private readonly Random _random = new(seed);
        private PartEffect.Request? _request;
        private PartEffect.Work? _work;
        private Announcement? _accepted;
        private bool _isStarted, _hasTimer, _hasObjected;

        public PartMachine Machine { get; } = new(leavesWithRun: seed % 2 == 0);

        public bool IsClosed { get; private set; }

        /// <summary>Draws an input that a correct host could give now, and strikes off what that input answers.</summary>
        public PartInput DrawAwaited()
        {
            if (!_isStarted)
            {
                _isStarted = true;
                return new PartInput.Start();
            }

            while (true)
            {
                switch (_random.Next(400))
                {
                    case 0: return new PartInput.Leave(new PartEnd(PartEndKind.NodeStopped, "stopped"));
                    case < 40 when _work is PartEffect.Perform: return new PartInput.Watch(_random.Next(4) > 0);
                    case < 40 when _work is PartEffect.Serve: return new PartInput.RunMissed(DrawEnd());
                    case >= 40 and < 160 when _hasTimer:
                        _hasTimer = false;
                        return new PartInput.TimerFired();
                    case >= 160 and < 280 when _request is not null: return AnswerRequest();
                    case >= 280 when _work is not null: return AnswerWork();
                }
            }
        }

        public PartInput DrawStray() => Pick([.. ListStrays()]);

        public void Take(PartInput input)
        {
            List<PartEffect> effects = [];
            Machine.Take(input, effects);
            effects.ForEach(Perform);
            if (IsClosed)
            {
                return;
            }

            bool isPausing = _hasTimer && Machine.State is PartState.Disconnected;
            Require(_request is not null || _work is not null || isPausing, "the machine waits for nothing");
            Require(_hasTimer || _work is not (PartEffect.Perform or PartEffect.Serve), "the acceptance is no longer checked");
            Require(Machine.State.HasRequest == _request is not null, "the machine has lost count of its request");
            Require(Machine.State.HasWork == _work is not null, "the machine has lost count of its work");
        }

        private void Perform(PartEffect effect)
        {
            Require(!IsClosed, "an effect follows the end");
            switch (effect)
            {
                case PartEffect.Request request:
                    Require(_request is null or PartEffect.Ask, "a request may overtake a decision");
                    _hasObjected = request switch
                    {
                        PartEffect.TellConsidering => true,
                        PartEffect.TellDecision => _accepted is null,
                        _ => _hasObjected,
                    };
                    _request = request;
                    break;
                case PartEffect.Work work: Begin(work); break;
                case PartEffect.CancelRequest: _request = null; break;
                case PartEffect.StartTimer: _hasTimer = true; break;
                case PartEffect.Supersede: Require(_work is PartEffect.Perform, "no step is in progress"); break;
                case PartEffect.Close: IsClosed = true; break;
            }
        }

        private void Begin(PartEffect.Work work)
        {
            Require(_work is null, "two works overlap");
            if (work is PartEffect.Perform { Step: { Kind: not AnnouncementKind.Epilogue } step })
            {
                Require(ReferenceEquals(step, _accepted), "a step has no accepted review");
                Require(!_hasObjected && !step.AwaitsAcceptance, "the leader has not been told of the acceptance");
            }

            (_work, _accepted) = (work, null);
            _hasObjected &= work is not PartEffect.Serve;
        }

        private PartInput AnswerRequest()
        {
            (PartEffect.Request? request, _request) = (_request, null);
            if (request is PartEffect.AwaitChange)
            {
                return new PartInput.DecisionChanged();
            }

            return _random.Next(30) == 0 ? new PartInput.RequestFailed(DrawFailure()) : new PartInput.Announced(DrawReply());
        }

        private PartInput AnswerWork()
        {
            (PartEffect.Work? work, _work) = (_work, null);
            return work switch
            {
                _ when _random.Next(work is PartEffect.Perform ? 8 : 60) == 0 => new PartInput.WorkFailed(DrawFailure()),
                PartEffect.Open => new PartInput.Opened(DrawReply(), HasTask: _random.Next(5) == 0),
                PartEffect.Review review => DrawVerdict(review.Step),
                PartEffect.Perform => new PartInput.StepEnded(Pick<StepOutcome>(
                    new StepOutcome.AwaitNext(), new StepOutcome.AskNow(),
                    new StepOutcome.Answered(DrawReply()) { MayHoldObjection = _random.Next(2) == 0 })),
                _ => new PartInput.WorkDone(),
            };
        }

        private IEnumerable<PartInput> ListStrays()
        {
            bool awaitsLeader = _request is not (null or PartEffect.AwaitChange);
            (PartInput Input, bool IsAwaited)[] inputs =
            [
                (new PartInput.Start(), false),
                (new PartInput.Leave(new PartEnd(PartEndKind.NodeStopped, "stopped")), true),
                (new PartInput.TimerFired(), _hasTimer),
                (new PartInput.Announced(DrawReply()), awaitsLeader),
                (new PartInput.RequestFailed(DrawFailure()), _request is not null),
                (new PartInput.DecisionChanged(), _request is PartEffect.AwaitChange),
                (new PartInput.Opened(), _work is PartEffect.Open),
                (new PartInput.Reviewed(Acceptance.Accepted), _work is PartEffect.Review),
                (new PartInput.StepEnded(new StepOutcome.AskNow()), _work is PartEffect.Perform),
                (new PartInput.Watch(IsWanted: true), _work is PartEffect.Perform),
                (new PartInput.RunMissed(DrawEnd()), _work is PartEffect.Serve),
                (new PartInput.WorkDone(), _work is PartEffect.Serve or PartEffect.Decline or PartEffect.ForgetRun),
                (new PartInput.WorkFailed(DrawFailure()), _work is not null),
            ];
            return inputs.Where(each => IsClosed || !each.IsAwaited).Select(each => each.Input);
        }

        private PartInput.Reviewed DrawVerdict(Announcement step)
        {
            _accepted = _random.Next(2) == 0 ? step : null;

            // A leader that describes no run is another than the one that has heard the objection.
            _hasObjected &= step.IsDescribed || _accepted is not null;
            return _accepted is not null ? new(Acceptance.Accepted) : Pick<PartInput.Reviewed>(
                new(Acceptance.Considering), new(Acceptance.Waiting), new(Acceptance.Declined, DeclineCause.Busy),
                new(Acceptance.Declined, DeclineCause.Policy));
        }

        private Announcement? DrawReply() => _random.Next(16) switch
        {
            < 2 => null,
            2 => DrawEnd(),
            3 => new("run", "judge", 3, AnnouncementKind.Epilogue),
            _ => new("run", Pick("sum", "train"), Pick(1, 2), AnnouncementKind.Step)
            {
                IsDescribed = _random.Next(8) > 0, AwaitsAcceptance = _random.Next(8) == 0,
            },
        };

        private Announcement DrawEnd() => new("run", "ended", 4, AnnouncementKind.End) { Ending = Pick("finished", null) };

        private PartFailure DrawFailure() => new(Pick(Enum.GetValues<PartFailureKind>()), Error);

        private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

        private void Require(bool holds, string otherwise) => Assert.True(holds, $"Seed {seed}: {otherwise}.");
    }
}
