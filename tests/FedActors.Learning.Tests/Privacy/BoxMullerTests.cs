using System.Buffers.Binary;
using FedActors.Learning.Privacy;

namespace FedActors.Learning.Tests.Privacy;

public sealed unsafe class BoxMullerTests
{
    private const int Groups = 20, Half = 8;

    /// <summary>
    /// The reference uses the standard library: the radius from 59 bits of a word, and the direction from its last 4 bits and
    /// 32 more.
    /// </summary>
    [Fact]
    public void Pairs_are_those_that_the_bits_stand_for()
    {
        byte[] bits = GC.AllocateArray<byte>((Groups + 1) * BoxMuller.GroupBytes, pinned: true);
        new SeededBytes(3).Fill(bits);

        // The extremes of radius and angle.
        new Span<byte>(bits, 0, 8).Clear();
        BinaryPrimitives.WriteInt64LittleEndian(bits.AsSpan(8), -1);
        BinaryPrimitives.WriteInt32LittleEndian(bits.AsSpan(Groups * 64), int.MinValue);
        double[] noise = Noise(bits);
        for (int i = 0; i < Groups * Half; i++)
        {
            long word = BinaryPrimitives.ReadInt64LittleEndian(bits.AsSpan(i * 8));
            int angle = BinaryPrimitives.ReadInt32LittleEndian(bits.AsSpan((Groups * 64) + (i * 4)));
            double uniform = ((word & long.MaxValue & ~15L) + 8) / Math.ScaleB(1, 63);
            double radius = 0.5 * Math.Sqrt(2 * Math.Abs(Math.Log(uniform))), off = Math.Min(2e-5, 1e-10 / radius) + (4e-10 * radius);
            double turn = ((word & 15) + (angle / Math.ScaleB(1, 32))) * Math.PI / 8;
            int place = (i / Half * 2 * Half) + (i % Half);
            Assert.Equal(radius * Math.Cos(turn), noise[place], off);
            Assert.Equal(radius * Math.Sin(turn), noise[place + Half], off);
        }
    }

    /// <summary>
    /// The expected digest is the same with and without 512-bit vectors. Tables from another maths library may differ in their
    /// last bits.
    /// </summary>
    [Fact]
    public void Every_machine_gives_the_same_steps_of_the_grid()
    {
        byte[] bits = GC.AllocateArray<byte>((Groups + 1) * BoxMuller.GroupBytes, pinned: true);
        new SeededBytes(4).Fill(bits);
        ulong digest = 0;
        foreach (double value in Noise(bits))
        {
            digest = (digest * 1_099_511_628_211) ^ (ulong)(long)Math.Round(Math.ScaleB(value, 20));
        }

        Assert.Equal(8_617_941_278_366_314_783UL, digest);
    }

    private static double[] Noise(byte[] bits)
    {
        var noise = new double[Groups * 2 * Half];
        int[] places = [.. Enumerable.Range(0, 2 * Groups).Select(i => i * Half)];
        fixed (byte* given = bits)
        fixed (double* found = noise)
        fixed (int* place = places)
        {
            new BoxMuller(0.5, 0).Run<Alone>(given, null, (float*)found, place, Groups, 0);
        }

        return noise;
    }

    private readonly struct Alone : BoxMuller.IResult
    {
        public static bool IsStep => false;

        public static bool IsPlain => true;
    }
}
