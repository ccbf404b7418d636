using System.Text.Json;
using FedActors.Core.Aggregation.Robust;
using FedActors.Core.Identity;
using FedActors.Core.Randomness;
using FedActors.Core.Robust;
using FedActors.Core.Tests.Golden;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Aggregation.Robust;

/// <summary>Tests the properties that all robust rules share, and each rule's known results.</summary>
public sealed class RobustRuleTests
{
    // Golden inputs are decimal; as float32 they move by up to 2^-24 of their size.
    private const double Rounding = 2e-6;

    private static readonly Dictionary<string, IRobustRule> Rules = new IRobustRule[]
    {
        new Median(), new TrimmedMean(0.2), new Krum(2), new MultiKrum(2), new MultiKrum(2, 3), new Bulyan(2), new GeometricMedian(50, 1e-6),
        new CenteredClipping(null, 2), new CenteredClipping(3, 1), new NormClipping(null, 0.1), new NormClipping(4, 0),
    }.ToDictionary(rule => $"{rule}");

    public static TheoryData<string> Names { get; } = [.. Rules.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Result_depends_on_neither_order_nor_threads_nor_place(string name)
    {
        // Two full blocks and a partial one.
        float[][] updates = StackedRound.Draw(13, 9_001);
        float[] last = [.. updates[0].Select(value => value / 2)];
        Sha256Digest expected = StackedRound.Combine(Rules[name], updates, lastChange: last).Digest;
        for (int trial = 0; trial < 4; trial++)
        {
            int[] arrival = new SeededRandom(1, 0, trial, RandomPurpose.Schedule).Sample(updates.Length, updates.Length);
            long memory = trial * 4L * 9_001 * sizeof(float);
            Assert.Equal(expected, StackedRound.Combine(Rules[name], updates, arrival, new PoolRangeRunner(1 + trial), memory, last).Digest);
        }
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Two_attackers_of_eleven_cannot_take_the_result_away_from_the_others(string name)
    {
        // Honest updates are near (1, ..., 1). The attackers are a thousand times as far in the opposite direction.
        float[][] updates = [.. StackedRound.Draw(11, 50).Select((noise, slot) => noise.Select(value => slot is 3 or 8 ? -1000f : 1 + (0.1f * value)).ToArray())];
        float[] last = [.. Enumerable.Repeat(1f, 50)];
        double[] aggregate = StackedRound.Combine(Rules[name], updates, lastChange: last).Aggregate;

        // A clipped update has at most the weight of an honest one, so 2 attackers of 11 leave 7/11 of the honest value.
        Assert.All(aggregate, value => Assert.InRange(value, name.Contains("NormClipping", StringComparison.Ordinal) ? 0.1 : 0.6, 1.4));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Equal_updates_give_that_update(string name)
    {
        float[] one = StackedRound.Draw(1, 100)[0];
        IRobustRule rule = Rules[name] is NormClipping ? new NormClipping(null, 0) : Rules[name];
        double[] aggregate = StackedRound.Combine(rule, [.. Enumerable.Repeat(one, 12)], lastChange: one).Aggregate;
        Assert.All(aggregate.Zip(one), pair => Assert.Equal(pair.Second, pair.First, 1e-12));
    }

    [Theory]
    [InlineData("krum.n7_f1")]
    [InlineData("multikrum.n7_f1_m4")]
    [InlineData("bulyan.n7_f1")]
    [InlineData("median.odd")]
    [InlineData("median.even")]
    [InlineData("trimmed_mean.beta0.2")]
    [InlineData("geomedian.limit")]
    [InlineData("geomedian.right_triangle")]
    public void Golden_case(string id)
    {
        IRobustRule rule = id.Split('.')[0] switch
        {
            "krum" => new Krum(1),
            "multikrum" => new MultiKrum(1, 4),
            "bulyan" => new Bulyan(1),
            "median" => new Median(),
            "trimmed_mean" => new TrimmedMean(0.2),
            _ => new GeometricMedian(1000, 1e-9),
        };
        JsonElement golden = GoldenCases.Robust(id);
        AssertNear(golden.GetProperty("expected").GetProperty("output"), StackedRound.Combine(rule, Vectors(golden, "vectors")).Aggregate);
    }

    [Fact]
    public void Golden_scores_of_krum()
    {
        JsonElement golden = GoldenCases.Robust("krum.n7_f1");
        float[][] vectors = Vectors(golden, "vectors");
        var distances = new double[vectors.Length, vectors.Length];
        for (int i = 0; i < vectors.Length; i++)
        {
            for (int j = 0; j < vectors.Length; j++)
            {
                distances[i, j] = vectors[i].Zip(vectors[j], (x, y) => ((double)x - y) * ((double)x - y)).Sum();
            }
        }

        var scores = new KrumScores(distances, 1);
        AssertNear(golden.GetProperty("expected").GetProperty("scores"), [.. Enumerable.Range(0, vectors.Length).Select(scores.Of)]);
        int[] order = [.. GoldenCases.Robust("bulyan.n7_f1").GetProperty("expected").GetProperty("selection_order").EnumerateArray().Select(item => item.GetInt32())];
        Assert.Equal(order, order.Select(_ => scores.TakeBest()));
    }

    [Fact]
    public void Golden_case_of_norm_clipping()
    {
        JsonElement golden = GoldenCases.Robust("normclip.mean");
        double clip = golden.GetProperty("inputs").GetProperty("clip").GetDouble();
        AssertNear(golden.GetProperty("expected").GetProperty("mean"), StackedRound.Combine(new NormClipping(clip, 0), Vectors(golden, "updates")).Aggregate);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Golden_iterates_of_centered_clipping(int iterations)
    {
        JsonElement golden = GoldenCases.Robust("centered_clipping.3iter"), inputs = golden.GetProperty("inputs");
        double[] aggregate = StackedRound.Combine(
            new CenteredClipping(inputs.GetProperty("tau").GetDouble(), iterations), Vectors(golden, "vectors"),
            lastChange: GoldenCases.Floats(inputs.GetProperty("v_prev"))).Aggregate;
        AssertNear(golden.GetProperty("expected").GetProperty("iterates")[iterations - 1], aggregate);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(8)]
    [InlineData(31)]
    [InlineData(64)]
    public void Median_trimmed_mean_and_bulyan_agree_with_plain_sorting(int count)
    {
        float[][] updates = StackedRound.Draw(count, 700, seed: count);
        double[] median = StackedRound.Combine(new Median(), updates).Aggregate;
        double[] trimmed = StackedRound.Combine(new TrimmedMean(0.34), updates).Aggregate;
        int cut = (int)(0.34 * count);
        for (int column = 0; column < 700; column++)
        {
            double[] values = [.. updates.Select(update => (double)update[column]).Order()];
            Assert.Equal((values[(count - 1) / 2] + values[count / 2]) / 2, median[column], 1e-15);
            Assert.Equal(values[cut..^cut].Average(), trimmed[column], 1e-14);
        }
    }

    [Fact]
    public void Bulyan_takes_the_values_closest_to_the_median_of_what_krum_chose()
    {
        const int Attackers = 3, Count = 17;
        float[][] updates = StackedRound.Draw(Count, 300);
        double[] aggregate = StackedRound.Combine(new Bulyan(Attackers), updates).Aggregate;
        var distances = new double[Count, Count];
        foreach ((int i, int j) in Enumerable.Range(0, Count * Count).Select(pair => (pair / Count, pair % Count)))
        {
            distances[i, j] = updates[i].Zip(updates[j], (x, y) => ((double)x - y) * ((double)x - y)).Sum();
        }

        var scores = new KrumScores(distances, Attackers);
        float[][] chosen = [.. Enumerable.Range(0, Count - (2 * Attackers)).Select(_ => updates[scores.TakeBest()])];
        for (int column = 0; column < 300; column++)
        {
            double[] values = [.. chosen.Select(update => (double)update[column]).Order()];
            double median = values[values.Length / 2];
            Assert.Equal(values.OrderBy(value => Math.Abs(value - median)).Take(Count - (4 * Attackers)).Average(), aggregate[column], 1e-12);
        }
    }

    [Fact]
    public void Equal_scores_of_krum_give_the_first_slot()
    {
        // There are two pairs of equal updates, so each of them has a neighbour at distance 0.
        float[][] updates = [[9], [1], [1], [5], [5]];
        Assert.Equal([1], StackedRound.Combine(new Krum(1), updates, arrival: [4, 3, 2, 1, 0]).Aggregate);
    }

    [Fact]
    public void Noise_has_the_deviation_asked_for_and_differs_from_round_to_round()
    {
        const int Dimension = 20_000;
        double[] noise = Noise(round: 3);
        double deviation = Math.Sqrt(noise.Sum(value => value * value) / Dimension);
        Assert.InRange(deviation, 0.485, 0.515);
        Assert.Equal(Dimension, noise.Distinct().Count());
        Assert.NotEqual(noise, Noise(round: 4));

        static double[] Noise(int round) =>
            StackedRound.Combine(new NormClipping(1, 0.5), [new float[Dimension], new float[Dimension], new float[Dimension]], round: round).Aggregate;
    }

    private static void AssertNear(JsonElement expected, double[] found)
    {
        double[] wanted = GoldenCases.Doubles(expected);
        Assert.Equal(wanted.Length, found.Length);
        Assert.All(wanted.Zip(found), pair => Assert.Equal(pair.First, pair.Second, Rounding * Math.Max(1, Math.Abs(pair.First))));
    }

    private static float[][] Vectors(JsonElement golden, string name) =>
        [.. golden.GetProperty("inputs").GetProperty(name).EnumerateArray().Select(GoldenCases.Floats)];
}
