using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Wire;

public sealed class FrameBatchTests
{
    private readonly Writes _line = new();
    private readonly FrameBatch _frames;

    public FrameBatchTests() => _frames = new FrameBatch(_line);

    [Fact]
    public async Task Frames_that_are_followed_by_others_go_out_with_the_last()
    {
        await Write([1, 2], hasMore: true);
        await Write([3], hasMore: true);
        Assert.Empty(_line.Pieces);
        await Write([4, 5], hasMore: false);
        await Write([6], hasMore: false);

        Assert.Equal([[1, 2, 3, 4, 5], [6]], _line.Pieces);
    }

    [Fact]
    public async Task What_is_held_back_is_bounded_and_stays_in_order()
    {
        byte[] longest = new byte[16_000], next = [7, .. new byte[1000]];
        await Write(longest, hasMore: true);
        await Write(next, hasMore: true);
        await Write([8], hasMore: true);
        await Write([9], hasMore: false);

        Assert.Equal([[.. longest, .. next], [8, 9]], _line.Pieces);
    }

    private async Task Write(byte[] frame, bool hasMore)
    {
        _frames.HasMore = hasMore;
        await _frames.WriteAsync(frame, TestContext.Current.CancellationToken);
        await _frames.FlushAsync(TestContext.Current.CancellationToken);
    }

    /// <summary>A stream that records each write separately.</summary>
    private sealed class Writes : MemoryStream
    {
        public List<byte[]> Pieces { get; } = [];

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Pieces.Add(buffer.ToArray());
            return ValueTask.CompletedTask;
        }
    }
}
