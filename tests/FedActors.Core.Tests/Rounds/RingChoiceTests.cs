using FedActors.Core.Clients;
using FedActors.Core.Payloads;
using FedActors.Core.Privacy;
using FedActors.Core.Protocol;
using FedActors.Core.Records;
using FedActors.Core.Regions;
using FedActors.Core.Rounds;
using FedActors.Core.SecureAggregation;
using FedActors.Core.Vectors;
using FedActors.Security.Rings;

namespace FedActors.Core.Tests.Rounds;

/// <summary>Which rounds get a ring that adapts, and how wide it is.</summary>
public sealed class RingChoiceTests
{
    private const int Dimension = 4096;

    [Theory]
    [InlineData("defaults", true)]
    [InlineData("region", false)]
    [InlineData("clipping norm", false)]
    [InlineData("privacy", false)]
    public void Only_plain_masks_among_sites_leave_the_fixed_ring(string variant, bool adapts)
    {
        RunOptions options = Masked(4) with
        {
            Local = new LocalTraining { ClipNorm = variant == "clipping norm" ? 1 : null },
            Privacy = variant != "privacy" ? null : new ClientPrivacy
            {
                Mechanism = PrivacyMechanism.Distributed, PopulationSize = 4, NoiseMultiplier = 1, EpsilonMax = 10, Delta = 0.1,
                Accountant = AccountantKind.Rdp,
            },
        };

        RoundPlan plan = Begun(options, hasRegion: variant == "region").Plan;

        Assert.Equal((adapts, adapts), (plan.Masked!.Setting.Layout is not null, plan.Local.ClipNorm is null));
    }

    [Theory]
    [InlineData(4, 8)]
    [InlineData(100, 10)]
    [InlineData(600, 16)]
    public void The_width_grows_with_the_cohort(int sites, int bits)
    {
        RoundPlan plan = Begun(Masked(sites)).Plan;
        RunDriver earlier = Begun(Masked(sites) with { Encryption = null });
        Array.ForEach(earlier.Cohort, site => earlier.Delivers(site));
        RoundRecord last = earlier.Closed().Effects.OfType<RoundEffect.Commit>().Single().Record
            with { Encoding = new RoundEncoding(32, 32) { Spreads = [new SumSpread(0.01f, 0.01f)] } };

        RingLayout? ring = RingPlanner.Plan(ModelShape.Flat(Dimension), plan with { Guide = last }, plan.Masked!.Setting.Encoding);

        Assert.Equal(bits, ring!.Parts.Single().Bits);
    }

    [Theory]
    [InlineData(0, 64), InlineData(1, 64), InlineData(100, 48)]
    public void Sites_that_count_later_get_the_bits_that_their_weights_need(long lastWeight, int bits)
    {
        RoundPlan plan = Begun(Masked(3)).Plan;
        RunDriver earlier = Begun(Masked(3) with { Encryption = null });
        Array.ForEach(earlier.Cohort, site => earlier.Delivers(site));
        RoundRecord last = earlier.Closed().Effects.OfType<RoundEffect.Commit>().Single().Record;
        last = last with { Accepted = [.. last.Accepted.Select(each => each with { Weight = lastWeight })] };
        plan = plan with
        {
            Slots = [.. plan.Slots.Select(slot => slot with { ExamplesMax = UpdateNote.ExamplesOpen })],
            Guide = lastWeight == 0 ? null : last,
        };
        ModelShape shape = ModelShape.Of(("w", [8]), ("variance", [8])).WithBuffers(name => name != "w");

        RingLayout ring = RingPlanner.Plan(shape, plan, plan.Masked!.Setting.Encoding with { WeightMax = 1 << 24 })!;

        Assert.Equal(bits, ring.Parts[0].Bits);
        Assert.All(ring.Parts, part => Assert.InRange(part.Step / (3 * Math.Max(1, lastWeight)), 0, 1e-6));
    }

    [Fact]
    public void A_region_is_named_as_the_cause_of_the_fixed_ring()
    {
        RoundPlan plan = Begun(Masked(4), hasRegion: true).Plan;

        string? obstacle = new Core.Training.EncodingPolicy(Masked(4), _ => null).Obstacle(plan);

        Assert.StartsWith("masks take 32 bits, because a region takes part.", obstacle);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_without_privacy_does_the_encoding_show_whether_a_region_was_selected(bool isPrivate)
    {
        RunOptions plain = Masked(4) with { Encryption = null, Download = Core.Training.ModelStep.Int4 };
        RunOptions options = plain.ForModel(ModelShape.Of(("w", [8]), ("variance", [8])).WithBuffers(name => name != "w")) with
        {
            Privacy = !isPrivate ? null : new ClientPrivacy
            {
                Mechanism = PrivacyMechanism.Central, PopulationSize = 40, NoiseMultiplier = 1, EpsilonMax = 10, Delta = 0.1,
            },
        };

        Assert.Equal(isPrivate, Shown(hasRegion: true) == Shown(hasRegion: false));

        (bool?, string?) Shown(bool hasRegion)
        {
            var policy = new Core.Training.EncodingPolicy(options, _ => null);
            RoundPlan closed = policy.BeforeClose(Begun(plain, hasRegion).Plan);
            return (closed.Download?.ExactBuffers, policy.Obstacle(closed));
        }
    }

    private static RunOptions Masked(int sites) => Samples.Options with
    {
        CohortSize = sites, MembersMin = sites, UploadsMin = sites,
        Encryption = new SecAggOptions { Dimension = Dimension, DropoutRate = 0, CorruptionRate = 0 },
    };

    private static RunDriver Begun(RunOptions options, bool hasRegion = false)
    {
        RunDriver run = new RunDriver(options).Start();
        for (int site = 0; site < options.CohortSize; site++)
        {
            RegionSize? region = hasRegion && site == 0 ? new RegionSize(2, 50, 100) : null;
            run.Says(site, new AggregatorMessage.Hello(100, null) { Region = region });
        }

        return run;
    }
}
