using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Compression;

public sealed class HadamardTests
{
    [Theory]
    [InlineData(32)]
    [InlineData(64)]
    [InlineData(128)]
    [InlineData(256)]
    [InlineData(512)]
    [InlineData(1024)]
    [InlineData(2048)]
    public void Transform_has_the_bits_of_the_textbook_loop(int length)
    {
        float[] x = Vectors.Update(length), expected = [.. x];
        for (int half = 1; half < length; half *= 2)
        {
            for (int i = 0; i < length; i++)
            {
                if ((i & half) == 0)
                {
                    (expected[i], expected[i + half]) = (expected[i] + expected[i + half], expected[i] - expected[i + half]);
                }
            }
        }

        Hadamard.Transform(x);

        Assert.Equal(expected, x);
    }

    [Fact]
    public void One_value_spreads_over_the_whole_block_and_comes_back()
    {
        var x = new float[256];
        x[77] = 3;
        var bits = new CounterBits(5, 6);

        Hadamard.Rotate(x, bits);
        Assert.Equal(3 * 256, Math.Sqrt(Vectors.Square(x)), 1e-3);
        Assert.InRange(x.Max(Math.Abs), 3, 3 * 16 * 5);

        Hadamard.TurnBack(x, bits);
        Assert.Equal(3 * 256 * 256, x[77]);
        Assert.Equal(1, x.Count(value => value != 0));
    }

    [Fact]
    public void Signs_are_those_of_the_bits_and_differ_from_block_to_block()
    {
        float[] x = [.. Enumerable.Repeat(1f, 128)], y = [.. x];
        var bits = new CounterBits(9, 0);

        Hadamard.TurnSigns(x, bits, 5);
        Hadamard.TurnSigns(y, new CounterBits(9, 1), 5);

        Assert.Equal(Enumerable.Range(0, 128).Select(i => (bits.Word((uint)(5 + (i / 32))) >> (i % 32) & 1) == 1 ? -1f : 1), x);
        Assert.InRange(x.Zip(y).Count(pair => pair.First == pair.Second), 32, 96);
    }
}
