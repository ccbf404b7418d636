using System.Runtime.InteropServices;
using FedActors.Core.Aggregation;
using FedActors.Core.Payloads;
using FedActors.Core.SecureAggregation;
using FedActors.Core.Vectors;
using FedActors.Security.Masks;
using FedActors.Security.Rings;

namespace FedActors.Core.Tests.SecureAggregation;

public sealed class NarrowRingTests
{
    [Fact]
    public void Any_layout_gives_the_weighted_sum_within_the_rounding_error()
    {
        for (int seed = 0; seed < 60; seed++)
        {
            var random = new Random(seed);
            int sites = random.Next(3, 12);
            RingPart[] parts = [.. Enumerable.Range(0, random.Next(1, 5)).Select(_ => PartOf(random, sites))];
            SecAggSetting setting = SettingOf(parts);
            float[][] updates = [.. Enumerable.Range(0, sites).Select(_ => Uniform(random, setting.Dimension, 1))];

            double[] errors = Errors(setting, updates);

            int at = 0;
            foreach (RingPart part in parts)
            {
                double error = Math.Sqrt(errors[at..(at += part.Length)].Average(each => each * each));
                Assert.True(error <= (part.Step * Math.Sqrt(sites)) + 1e-5, $"seed {seed}: {part} has the error {error}");
            }
        }
    }

    [Fact]
    public void Single_updates_may_exceed_the_ring_if_their_sum_does_not()
    {
        RingPart part = RingPart.Of(4096, 8, 1e-3);
        float[] large = Uniform(new Random(1), part.Length, 1);

        double[] errors = Errors(SettingOf(part), [large, [.. large.Select(value => -value / 2)]]);

        Assert.InRange(errors.Max(Math.Abs), 0, 4 * part.Step);
    }

    [Fact]
    public void Values_below_one_step_are_not_lost_in_a_large_cohort()
    {
        RingPart part = RingPart.Of(1024, 10, 16);
        float[] same = [.. Enumerable.Repeat(0.5f, part.Length)];

        // The weights add up to 397, so rounding to nearest would give a mean error of -198.
        Assert.InRange(Errors(SettingOf(part), [.. Enumerable.Repeat(same, 100)]).Average(), -8, 8);
    }

    [Fact]
    public void A_sum_that_wrapped_is_refused_however_large_or_sparse_it_is()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            int bits = (seed % 3) switch { 0 => 8, 1 => 10, _ => 16 };
            RingPart part = RingPart.Of(1024, bits, Math.ScaleB(1, -5 - bits - (seed / 7)));
            float[] update = seed % 2 == 0 ? Uniform(random, part.Length, 1) : new float[part.Length];
            update[random.Next(part.Length)] = 1;

            Assert.Throws<SumWrappedException>(() => Errors(SettingOf(part), [update]));
        }
    }

    [Fact]
    public void Any_bytes_are_a_layout_of_bounded_size_or_are_refused()
    {
        SecAggSetting good = SettingOf(RingPart.Of(5000, 8, 0.01), RingPart.Of(7, 64, 1e-9));
        Assert.Equal(good.Layout, RingLayout.Read(good.Layout!.ToBytes()));
        var random = new Random(1);
        int refused = 0;
        for (int trial = 0; trial < 2000; trial++)
        {
            byte[] bytes = good.Layout.ToBytes();
            bytes[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));
            SecAggSetting changed = good with { Layout = RingLayout.Read(trial % 9 == 0 ? bytes[..^1] : bytes) };

            Assert.NotEqual(good.Digest(), changed.Digest());
            refused += changed.Validate() is null ? 0 : 1;
            Assert.True(changed.Validate() is not null || changed.BodyValues <= (3 * changed.Dimension) + 1);
        }

        Assert.InRange(refused, 1500, 1999);
    }

    [Theory]
    [InlineData(1024, 4, 0)]
    [InlineData(1023, 8, 0)]
    [InlineData(1024, 8, 257)]
    [InlineData(1024, 32, -257)]
    public void A_site_refuses_a_width_or_step_outside_the_bounds(int length, int bits, int scale) => Assert.Contains(
        "The step must be", SettingOf(new RingPart(length, bits, scale)).Validate()!.Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(float.NaN)]
    [InlineData(-1.5f)]
    public void Nothing_is_sent_of_an_update_with_a_value_beyond_the_bound(float value)
    {
        SecAggSetting setting = SettingOf(RingPart.Of(2048, 8, 1), RingPart.Of(2, 32, 1e-6));
        Assert.All([value, -value], last => Assert.Throws<ArgumentException>(() => RingPacker.Pack(
            setting, [.. new float[2049], last], 1, [], new int[setting.RingValues], _ => Assert.Fail("Words were released."))));
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1)]
    public void An_update_of_another_length_is_refused(int surplus)
    {
        var world = new SecAggWorld(SettingOf(RingPart.Of(2048, 8, 1)));
        world.Clients.Values.ToList().ForEach(client => world.Server.Take(client.Advertise()));
        NeighbourKeys keys = world.Server.CloseAdvertising();
        world.Clients.Values.ToList().ForEach(client => world.Server.Take(client.Share(keys)));
        world.Server.CloseSharing();

        Assert.Equal(
            SecAggRule.WrongLength, SecAggWorld.RuleOf(() => world.Server.Fold(0, new UpdateVector(new float[513 + surplus]))));
        Assert.Null(SecAggWorld.RuleOf(() => world.Server.Fold(0, new UpdateVector(new float[513]))));
    }

    private static RingPart PartOf(Random random, int sites)
    {
        int bits = ((int[])[8, 10, 16, 32, 48, 64, 80])[random.Next(7)];
        return RingPart.Of(random.Next(bits < 32 ? 1024 : 30, 20_000), bits, Math.ScaleB(8 * sites, 1 - bits));
    }

    private static SecAggSetting SettingOf(params RingPart[] parts) =>
        SecAggWorld.NewSetting(3, 2, 2, parts.Sum(part => part.Length)) with { Layout = new RingLayout(parts) };

    private static float[] Uniform(Random random, int length, float size) =>
        [.. Enumerable.Range(0, length).Select(_ => size * ((2 * random.NextSingle()) - 1))];

    /// <summary>Adds the packed updates, with weights of 1 to 7, and returns the decoded sum minus the true one.</summary>
    private static double[] Errors(SecAggSetting setting, float[][] updates)
    {
        (var ring, var words) = (new float[setting.RingValues], new int[setting.RingValues]);
        foreach ((int site, float[] update) in updates.Index())
        {
            words[^1] = 1 + (site % 7);
            RingPacker.Pack(setting, update, words[^1], [(byte)site], words);
            MaskStream.AddModulo(MemoryMarshal.AsBytes(ring.AsSpan()), MemoryMarshal.AsBytes(words.AsSpan()), 32);
        }

        var sum = new double[setting.Dimension];
        new UnpackedSum(setting, new SecAggSum(setting, ring, [])).MeanInto(sum, 0, 1);
        return [.. sum.Select((value, i) => value - updates.Select((update, site) => (1.0 + (site % 7)) * update[i]).Sum())];
    }
}
