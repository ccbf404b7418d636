using System.Runtime.Intrinsics;
using FedActors.Core.Compression;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Compression;

public sealed class LevelCodeTests
{
    private const int Length = 256;

    [Theory]
    [InlineData(ValueCode.Int8, 127, true)]
    [InlineData(ValueCode.Int8, 127, false)]
    [InlineData(ValueCode.Int4, 7, true)]
    [InlineData(ValueCode.Int4, 7, false)]
    public void Even_levels_have_the_bits_of_one_value_after_the_other(ValueCode values, int max, bool isRandom)
    {
        LevelCode code = LevelCode.Of(new UpdateCompression { Values = values });
        float[] x = Vectors.Update(Length);
        var bits = new CounterBits(11, 12);
        float step = x.Max(Math.Abs) / max, perStep = 1 / step;
        float[] levels = [.. x.Select((value, i) => Math.Clamp(MathF.Floor((value * perStep) + (isRandom ? Uniform(i) : 0.5f)), -max, max))];
        var codes = new byte[Length * code.Bits / 8];
        var read = new float[Length];

        Assert.Equal(step, code.StepOf(x, energy: 0));
        code.Encode(x, step, isRandom ? bits : null, codes);
        code.Decode(codes, 0.3f, read);

        Assert.Equal(levels.Select(level => level * 0.3f), read);
        Assert.Contains(max, levels.Select(Math.Abs));

        // In each group of 32 values, the first and third eight use the low halves of 16 words, and the second and fourth eight
        // use the high halves.
        float Uniform(int i)
        {
            uint word = bits.Word((uint)((i / 32 * 16) + (i % 32 / 16 * 8) + (i % 8)));
            return ((i / 8 % 2 == 0 ? word & 0xFFFF : word >> 16) + 0.5f) / (1 << 16);
        }
    }

    [Fact]
    public void Four_bits_are_packed_as_the_protocol_says()
    {
        LevelCode even = LevelCode.Of(new UpdateCompression { Values = ValueCode.Int4 });
        float[] x = new float[32];
        (x[0], x[1], x[2], x[31]) = (7, -7, 1, -3);
        var codes = new byte[16];

        even.Encode(x, 1, dither: null, codes);

        // The code 8 means zero. The first value is in the low nibble of its byte.
        Assert.Equal([0x1F, 0x89, .. Enumerable.Repeat((byte)0x88, 13), 0x58], codes);
    }

    [Fact]
    public void Normal_levels_are_the_nearest_of_sixteen()
    {
        LevelCode code = NormalLevels.Instance;
        float[] positive = new float[8];
        NormalLevels.Levels.CopyTo(positive);
        float[] all = [.. positive, .. positive.Select(level => -level)], x = [.. Vectors.Update(Length).Select(value => value * 3)];
        var codes = new byte[Length / 2];
        var read = new float[Length];

        code.Encode(x, 1, dither: null, codes);
        code.Decode(codes, 1, read);

        Assert.Equal(x.Select(value => all.MinBy(level => Math.Abs(value - level))), read);
        Assert.Equal(x.Select((_, i) => all[(codes[i / 2] >> (i % 2 * 4)) & 15]), read);
    }

    [Fact]
    public void Normal_levels_are_the_means_of_what_becomes_them()
    {
        // The Lloyd-Max condition, integrated numerically over each level's cell.
        float[] levels = new float[8];
        NormalLevels.Levels.CopyTo(levels);
        double[] borders = [0, .. levels.Zip(levels.Skip(1), (a, b) => (a + (double)b) / 2), 12];
        for (int i = 0; i < levels.Length; i++)
        {
            double mass = 0, moment = 0;
            for (int step = 0; step < 100_000; step++)
            {
                double x = borders[i] + ((step + 0.5) * (borders[i + 1] - borders[i]) / 100_000), density = Math.Exp(-x * x / 2);
                (mass, moment) = (mass + density, moment + (x * density));
            }

            Assert.Equal(levels[i], moment / mass, 1e-6);
        }
    }

    [Fact]
    public void A_sign_is_a_bit()
    {
        float[] x = [.. Enumerable.Range(0, 32).Select(i => i is 0 or 9 or 31 ? -2f : 1f)], read = new float[32];
        var codes = new byte[4];

        SignLevels.Instance.Encode(x, 1, dither: null, codes);
        SignLevels.Instance.Decode(codes, 5, read);

        Assert.Equal([0x01, 0x02, 0x00, 0x80], codes);
        Assert.Equal(x.Select(value => value < 0 ? -5f : 5f), read);
    }

    [Fact]
    public void Random_words_are_the_same_eight_at_a_time_and_spread_evenly()
    {
        var bits = new CounterBits(1, 2);
        var counts = new int[64];
        for (uint i = 0; i < 1 << 16; i += 8)
        {
            Vector256<uint> words = bits.Words(Vector256.Create(i) + Vector256<uint>.Indices);
            for (int lane = 0; lane < 8; lane++)
            {
                Assert.Equal(bits.Word(i + (uint)lane), words[lane]);
                counts[words[lane] >> 26]++;
            }
        }

        // Chi-squared with 63 degrees of freedom exceeds 120 for one random seed in 10^5.
        Assert.InRange(counts.Sum(count => Math.Pow(count - 1024, 2) / 1024), 20, 120);
    }
}
