using FedActors.Core.Identity;
using FedActors.Core.Rounds;
using FedActors.Core.Strategies;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Rounds;

/// <summary>Tests that a custom sum protocol, with its own effect and input types, can drive a round.</summary>
public sealed class SumProtocolTests
{
    private readonly List<RoundEffect> _effects = [];
    private readonly RoundMachine _round;

    public SumProtocolTests()
    {
        var options = new Options { RunId = "own", Seed = 1, RoundsMax = 1, CohortSize = 2 };
        var plain = new RoundPlan
        {
            Round = new RoundNumber(1),
            Attempt = 1,
            Model = Samples.Digest("model"),
            Slots = [new PlannedSlot(new ClientId(0), Samples.First, 10), new PlannedSlot(new ClientId(1), Samples.First, 10)],
            UploadsWanted = 2,
            UploadsMin = 1,
            StartedAt = Samples.At(0),
            Deadline = Samples.At(60),
            Scale = FixedPointScale.For(2, 10, 20),
            Local = options.Local,
        };
        var setting = new RoundSetting(options, new FedAvg(), new Epoch(1), default, default);
        _round = new RoundMachine(options.Sum.Plan(plain, clipNorm: 0, carriesMetrics: false), setting);
        _round.Begin(Samples.At(0), _effects);
    }

    [Fact]
    public void The_model_is_made_only_after_the_protocols_own_step()
    {
        Deliver(0);
        Deliver(1);
        Assert.Single(_effects.OfType<Unlock>());
        Assert.Empty(_effects.OfType<RoundEffect.Close>());

        Step(new Unlocked());
        Assert.IsType<RoundEffect.Close>(Assert.Single(_effects));
    }

    [Fact]
    public void A_client_that_restarts_loses_its_slot_if_the_protocol_allows_no_rejoin()
    {
        Deliver(0);
        Step(new RoundInput.Greeted(new ClientId(1), new Incarnation(2), Examples: 10, Working: null, IsBack: true));

        Assert.Equal(SlotOutcome.DroppedOut, _round.OutcomeOf(1));
        Assert.StartsWith("1 of 2 selected sites delivered an update; the quorum is 2.", _round.FailureReason, StringComparison.Ordinal);
    }

    private void Deliver(int slot)
    {
        Step(new RoundInput.UpdateReady(_round.Plan.KeyOf(slot), new ClientId(slot), Samples.First, Samples.Note($"body {slot}", 10)));
        Step(new RoundInput.Folded(_effects.OfType<RoundEffect.Fold>().Single().Order, AdmissionResult.Added));
    }

    private void Step(RoundInput input)
    {
        _effects.Clear();
        _round.Step(Samples.At(1), input, _effects);
    }

    private sealed record Options : RoundOptions
    {
        internal override ISumProtocol Sum => new FixedCohort();
    }

    private sealed record Unlock : RoundEffect.SumStep;

    private sealed record Unlocked : RoundInput.ForSum;

    /// <summary>Needs every client of the cohort, and takes one step before the sum may be used.</summary>
    private sealed class FixedCohort : ISumProtocol
    {
        public string? ValidateCohort(int cohort, double clipNorm) => null;

        public RoundPlan Plan(RoundPlan plain, double clipNorm, bool carriesMetrics) =>
            plain with { UploadsMin = plain.Slots.Count };

        public ISumSteps CreateSteps(RoundMachine round) => new Steps(round);

        public ISumWork CreateWork(SumPorts ports) => PlainSum.Instance.CreateWork(ports);

        private sealed class Steps(RoundMachine round) : ISumSteps
        {
            public bool AllowsRejoin => false;

            public void Close() => round.Emit(new Unlock());

            public void Step(RoundInput input) => round.MakeModel();
        }
    }
}
