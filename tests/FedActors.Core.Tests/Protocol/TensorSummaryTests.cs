using System.Buffers.Binary;
using System.Text;
using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;

namespace FedActors.Core.Tests.Protocol;

public sealed class TensorSummaryTests
{
    public static TheoryData<string, byte[], double, double, double> Types => new()
    {
        { "BOOL", [0, 1, 1, 0], 0, 0.5, 1 },
        { "U8", [1, 2, 255], 1, 86, 255 },
        { "I8", [0xFF, 0x80, 0x01], -128, -128 / 3.0, 1 },
        { "I16", Bytes<short>([-300, 100]), -300, -100, 100 },
        { "U16", Bytes<ushort>([65_535, 1]), 1, 32_768, 65_535 },
        { "I32", Bytes([int.MinValue, 0]), int.MinValue, int.MinValue / 2.0, 0 },
        { "U32", Bytes([uint.MaxValue, 1u]), 1, 1L << 31, uint.MaxValue },
        { "I64", Bytes([1L << 40, 0L]), 0, 1L << 39, 1L << 40 },
        { "U64", Bytes([1UL << 63, 0UL]), 0, 1UL << 62, 1UL << 63 },
        { "F16", Bytes([(Half)0.5, (Half)(-1.5)]), -1.5, -0.5, 0.5 },
        { "BF16", [0x80, 0x3F, 0x00, 0xC0], -2, -0.5, 1 },
        { "F32", Bytes([0.25f, 0.75f, float.NaN]), 0.25, 0.5, 0.75 },
        { "F64", Bytes([1e300, -1e300]), -1e300, 0, 1e300 },
    };

    [Theory]
    [MemberData(nameof(Types))]
    public void Numbers_of_every_width_are_summed_up(string type, byte[] data, double min, double mean, double max)
    {
        TensorSummary tensor = Assert.Single(Read($$$"""{"t":{"dtype":"{{{type}}}","shape":[{{{data.Length / Width(type)}}}],"data_offsets":[0,{{{data.Length}}}]}}""", data));
        Assert.Equal((type, min, mean, max), (tensor.Type, tensor.Min, tensor.Mean, tensor.Max));
        Assert.Equal(type is "F16" or "BF16" or "F32" or "F64", tensor.IsParameter);
        Assert.Equal(type == "F32" ? 1 : 0, tensor.NotFinite);
        Assert.Equal(tensor.Count, tensor.Finite + tensor.NotFinite);
    }

    [Fact]
    public void Tensor_of_a_type_without_numbers_of_its_own_is_listed()
    {
        TensorSummary tensor = Assert.Single(Read("""{"t":{"dtype":"F8_E4M3","shape":[2,2],"data_offsets":[0,4]}}""", new byte[4]));
        Assert.Equal(("F8_E4M3", 4, 0, false), (tensor.Type, tensor.Count, tensor.Finite, tensor.IsParameter));
    }

    private static int Width(string type) => type is "BOOL" ? 1 : int.Parse(type.TrimStart('B', 'F', 'I', 'U')) / 8;

    private static byte[] Bytes<T>(T[] values)
        where T : unmanaged => System.Runtime.InteropServices.MemoryMarshal.AsBytes<T>(values).ToArray();

    private static IReadOnlyList<TensorSummary> Read(string header, byte[] data)
    {
        var length = new byte[8];
        BinaryPrimitives.WriteInt64LittleEndian(length, header.Length);
        using var file = new MemoryStream([.. length, .. Encoding.UTF8.GetBytes(header), .. data]);
        return SafetensorsReader.Summarise(file, "x.safetensors");
    }
}
