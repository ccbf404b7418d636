using System.Buffers.Binary;
using System.Runtime.InteropServices;
using FedActors.Learning.Processes;

namespace FedActors.Learning.Tests.Processes;

/// <summary>Tests frames over 2 GiB. Their pages are never touched, so they use no physical memory.</summary>
public sealed class TrainerPipeTests
{
    [Fact]
    public unsafe void A_model_of_600_million_values_goes_through_in_both_directions()
    {
        const int Length = 600_000_000;
        void* memory = NativeMemory.Alloc(Length, sizeof(float));
        using var counted = new CountingStream();
        var pipe = new TrainerPipe(counted, counted);
        pipe.Write(FrameKind.Train, [], new ReadOnlySpan<float>(memory, Length));
        long written = counted.Bytes;
        pipe.ReadFloats(new Span<float>(memory, Length));
        NativeMemory.Free(memory);

        Assert.Equal(16 + (4L * Length), written);
        Assert.Equal(4L * Length, counted.Bytes - written);
    }

    [Fact]
    public void A_model_beyond_the_limit_is_refused_by_the_head_of_its_frame()
    {
        var head = new byte[16];
        head[0] = (byte)FrameKind.Ready;
        BinaryPrimitives.WriteInt64LittleEndian(head.AsSpan(8), 4 * 7_000_000_000);
        using var input = new MemoryStream(head);

        IOException refused = Assert.Throws<IOException>(() => new TrainerPipe(input, Stream.Null).Read());
        Assert.Contains("7000000000 values, but the limit is 2140000000", refused.Message, StringComparison.Ordinal);
    }

    private sealed class CountingStream : MemoryStream
    {
        public long Bytes { get; private set; }

        public override void Write(ReadOnlySpan<byte> buffer) => Bytes += buffer.Length;

        public override int Read(Span<byte> buffer)
        {
            Bytes += buffer.Length;
            return buffer.Length;
        }
    }
}
