using FedActors.Core.Compression;
using FedActors.Core.Edges;
using FedActors.Core.Protocol;

namespace FedActors.Core.Tests.Compression;

public sealed class UpdateEncoderTests
{
    /// <summary>The codings with error feedback, which add the compression error to the next update.</summary>
    public static TheoryData<int> WithErrorFeedback => [.. Enumerable.Range(0, Vectors.Codings.Length).Where(coding => Vectors.Codings[coding].ErrorFeedback)];

    [Theory]
    [MemberData(nameof(Vectors.All), MemberType = typeof(Vectors))]
    public void Any_stretch_reads_as_it_does_within_the_whole(int coding)
    {
        foreach (UpdateParts parts in (UpdateParts[])[new(1, 1, 0), new(1, 37, 0), new(1, 4096, 0), new(2, 3001, 3), new(1, 10_000, 1)])
        {
            CodedUpdate coded = UpdateEncoder.Encode(new CodePlan(Vectors.Codings[coding], parts), Vectors.Update(parts.Length), 5);
            float[] whole = Vectors.Read(coded);
            IUpdateSource source = coded.Open();
            for (int from = 0, length = 1; from < whole.Length; from += length, length = (length * 7 % 2503) + 1)
            {
                var piece = new float[Math.Min(length, whole.Length - from)];
                source.Read(from, piece);
                Assert.Equal(whole[from..(from + piece.Length)], piece);
            }
        }
    }

    [Theory]
    [MemberData(nameof(Vectors.All), MemberType = typeof(Vectors))]
    public void Numbers_behind_the_vectors_travel_as_they_are(int coding)
    {
        var parts = new UpdateParts(1, 1000, 2);
        float[] update = [.. Vectors.Update(1000), 1e30f, 1e-30f];

        Assert.Equal([1e30f, 1e-30f], Vectors.Read(UpdateEncoder.Encode(new CodePlan(Vectors.Codings[coding], parts), update, 5))[1000..]);
    }

    [Theory]
    [MemberData(nameof(Vectors.All), MemberType = typeof(Vectors))]
    public void Zeros_stay_zeros(int coding) => Assert.All(
        Vectors.Read(UpdateEncoder.Encode(new CodePlan(Vectors.Codings[coding], UpdateParts.Model(500)), new float[500], 5)),
        value => Assert.Equal(0, value));

    [Theory]
    [MemberData(nameof(Vectors.All), MemberType = typeof(Vectors))]
    public void What_is_not_finite_is_never_hidden(int coding)
    {
        float[] update = Vectors.Update(600);
        update[123] = float.PositiveInfinity;
        CodedUpdate coded = UpdateEncoder.Encode(new CodePlan(Vectors.Codings[coding], UpdateParts.Model(600)), update, 5);

        if (Vectors.Codings[coding].Values < ValueCode.Int8)
        {
            Assert.Contains(Vectors.Read(coded), value => !float.IsFinite(value));
        }
        else
        {
            Assert.EndsWith("it must be finite.", Assert.Throws<SafetensorsException>(coded.Open).Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(ValueCode.Int8)]
    [InlineData(ValueCode.Int4)]
    public void Random_rounding_is_right_on_average_and_never_a_step_off(ValueCode values)
    {
        const int Trials = 2000;
        var plan = new CodePlan(new UpdateCompression { Values = values, BlockSize = 32 }, UpdateParts.Model(96));
        float[] update = Vectors.Update(96);
        double[] mean = new double[96];
        double[] step = [.. Enumerable.Range(0, 96).Select(i => update.Skip(i / 32 * 32).Take(32).Max(Math.Abs) / (values == ValueCode.Int8 ? 127.0 : 7))];
        for (int trial = 0; trial < Trials; trial++)
        {
            float[] read = Vectors.Read(UpdateEncoder.Encode(plan, update, (ulong)trial));
            for (int i = 0; i < read.Length; i++)
            {
                Assert.True(Math.Abs(read[i] - update[i]) <= step[i] * 1.0001, $"value {i}: {update[i]} became {read[i]}");
                mean[i] += read[i] / (double)Trials;
            }
        }

        // One rounding has a standard deviation of at most half a step, and the mean has 1 / sqrt(trials) of that. Allow five
        // standard deviations.
        for (int i = 0; i < mean.Length; i++)
        {
            Assert.Equal(update[i], mean[i], 5 * 0.5 * step[i] / Math.Sqrt(Trials));
        }
    }

    [Theory]
    [InlineData(ValueCode.Int8, 0.0001)]
    [InlineData(ValueCode.Int4, 0.013)]
    [InlineData(ValueCode.Sign, 0.65)]
    public void Rotated_blocks_are_right_on_average_and_lose_as_much_as_the_papers_say(ValueCode values, double lossMax)
    {
        // The squared error relative to |x|^2, for long blocks: 0.0096 for four bits with normal levels (EDEN), and pi / 2 - 1
        // = 0.571 for one bit (DRIVE, theorem 2).
        const int Trials = 3000, Length = 512;
        var plan = new CodePlan(new UpdateCompression { Values = values, Rotation = true, BlockSize = Length }, UpdateParts.Model(Length));
        float[] update = Vectors.Update(Length);
        double[] mean = new double[Length];
        double lost = 0, square = Vectors.Square(update);
        for (int trial = 0; trial < Trials; trial++)
        {
            float[] read = Vectors.Read(UpdateEncoder.Encode(plan, update, (ulong)trial));
            lost += Vectors.Square(read.Zip(update, (a, b) => a - b)) / square / Trials;
            for (int i = 0; i < Length; i++)
            {
                mean[i] += read[i] / (double)Trials;
            }
        }

        Assert.InRange(lost, 0, lossMax);
        // The error that remains after averaging must be explained by the variance over the trials, without bias.
        double left = Vectors.Square(mean.Select((value, i) => (float)(value - update[i]))) / square;
        Assert.InRange(left, 0, 1.5 * lost / Trials);
    }

    [Theory]
    [MemberData(nameof(WithErrorFeedback))]
    public void With_error_feedback_less_is_lost_than_there_was(int coding)
    {
        for (int seed = 0; seed < 20; seed++)
        {
            float[] update = Vectors.Update(700, seed);
            float[] read = Vectors.Read(UpdateEncoder.Encode(new CodePlan(Vectors.Codings[coding], UpdateParts.Model(700)), update, (ulong)seed));
            Assert.InRange(Vectors.Square(read.Zip(update, (a, b) => a - b)), 0, Vectors.Square(update) * 0.995);
        }
    }

    [Fact]
    public void Selection_keeps_the_greatest_of_each_vector_unchanged()
    {
        float[] update = [1, -5, 2, 0.1f, 0, 0.2f, -0.1f, 0.3f];
        var plan = new CodePlan(new UpdateCompression { TopShare = 0.5 }, new UpdateParts(2, 4, 0));

        Assert.Equal([0, -5, 2, 0, 0, 0.2f, 0, 0.3f], Vectors.Read(UpdateEncoder.Encode(plan, update, 1)));
    }

    [Theory]
    [InlineData(ValueCode.Int8, false, 1.0, 0.26)]
    [InlineData(ValueCode.Int4, true, 1.0, 0.13)]
    [InlineData(ValueCode.Sign, true, 1.0, 0.036)]
    [InlineData(ValueCode.Float32, false, 0.01, 0.021)]
    [InlineData(ValueCode.Int8, false, 0.1, 0.126)]
    [InlineData(ValueCode.Sign, false, 0.1, 0.105)]
    public void Files_are_as_short_as_promised(ValueCode values, bool rotation, double share, double ofFloat32)
    {
        var compression = new UpdateCompression { Values = values, Rotation = rotation, TopShare = share, ErrorFeedback = true };

        Assert.InRange(UpdateEncoder.Encode(new CodePlan(compression, UpdateParts.Model(200_000)), new float[200_000], 1).Length, 1, (long)(ofFloat32 * 800_000));
    }
}
