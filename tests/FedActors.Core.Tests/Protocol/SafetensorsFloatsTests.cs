using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;

namespace FedActors.Core.Tests.Protocol;

public sealed class SafetensorsFloatsTests
{
    [Fact]
    public void Every_value_is_the_nearest_half_wherever_it_lies_in_the_vector() => Matches(SafetensorsDtype.F16, value => (float)(Half)value);

    [Fact]
    public void Every_value_is_the_nearest_bfloat16_wherever_it_lies_in_the_vector() => Matches(SafetensorsDtype.BF16, value =>
    {
        // Round to nearest, ties to even.
        uint bits = BitConverter.SingleToUInt32Bits(value), below = bits & 0xFFFF0000, above = below + 0x10000;
        double toBelow = Math.Abs((double)value - BitConverter.UInt32BitsToSingle(below)), toAbove = Math.Abs((double)BitConverter.UInt32BitsToSingle(above) - value);
        return BitConverter.UInt32BitsToSingle(toBelow < toAbove || (toBelow == toAbove && (below & 0x10000) == 0) ? below : above);
    });

    [Theory]
    [InlineData(SafetensorsDtype.F16)]
    [InlineData(SafetensorsDtype.BF16)]
    [InlineData(SafetensorsDtype.F32)]
    public void Rounded_values_do_not_change_again(object dtype)
    {
        float[] update = [0.1f, -0.0f, 65504f, 6e-8f, 1 / 3f, float.MaxValue, float.NaN];
        SafetensorsFloats.Round(update, (SafetensorsDtype)dtype);
        float[] once = [.. update];
        SafetensorsFloats.Round(update, (SafetensorsDtype)dtype);
        Assert.Equal(once, update);
        Assert.True(float.IsNaN(once[^1]));
    }

    [Fact]
    public void What_the_type_cannot_hold_becomes_infinite_for_admission_to_refuse()
    {
        float[] half = [70000f, -70000f], brain = [float.MaxValue, float.MinValue];
        SafetensorsFloats.Round(half, SafetensorsDtype.F16);
        SafetensorsFloats.Round(brain, SafetensorsDtype.BF16);
        Assert.Equal([float.PositiveInfinity, float.NegativeInfinity], half);
        Assert.Equal([float.PositiveInfinity, float.NegativeInfinity], brain);
    }

    private static void Matches(SafetensorsDtype dtype, Func<float, float> nearest)
    {
        float[] update = [.. Enumerable.Range(0, 2500).Select(i => (float)Math.Sin(i) * MathF.Pow(10, (i % 9) - 6)), 1.00390625f, 1.01171875f, -1.00390625f];
        float[] expected = [.. update.Select(nearest)];

        SafetensorsFloats.Round(update, dtype);

        Assert.Equal(expected, update);
    }
}
