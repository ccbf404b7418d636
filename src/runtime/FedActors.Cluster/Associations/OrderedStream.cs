namespace FedActors.Cluster.Associations;

/// <summary>
/// One of an association's two ordered streams. Sent payloads are buffered until acknowledged, and received payloads are
/// accepted once and in order. The owner must hold a lock.
/// </summary>
/// <param name="bytesMax">The maximum number of buffered bytes. Writers must wait once this limit is reached.</param>
internal sealed class OrderedStream(int bytesMax)
{
    private readonly Queue<(long Number, ReadOnlyMemory<byte> Payload)> _kept = new();
    private long _sent;
    private int _bytes;
    private long _missed;

    /// <summary>The highest sequence number received without a gap.</summary>
    public long Taken { get; private set; }

    /// <summary>Whether an acknowledgement still has to be sent to the peer.</summary>
    public bool OwesWord { get; private set; }

    /// <summary>The unacknowledged payloads, in order.</summary>
    public IEnumerable<(long Number, ReadOnlyMemory<byte> Payload)> Kept => _kept;

    public int KeptBytes => _bytes;

    public bool HasKept => _kept.Count > 0;

    /// <summary>
    /// Buffers a payload for sending and returns its sequence number, or null if the buffer is full. An oversized payload is
    /// accepted if the buffer is empty.
    /// </summary>
    public long? Keep(ReadOnlyMemory<byte> payload)
    {
        if (_kept.Count > 0 && _bytes + payload.Length > bytesMax)
        {
            return null;
        }

        _kept.Enqueue((++_sent, payload));
        _bytes += payload.Length;
        return _sent;
    }

    /// <summary>Processes a cumulative acknowledgement. Returns true if it acknowledged any new payload.</summary>
    public bool Confirm(long number)
    {
        bool isNews = false;
        while (_kept.TryPeek(out (long Number, ReadOnlyMemory<byte> Payload) oldest) && oldest.Number <= number)
        {
            _kept.Dequeue();
            _bytes -= oldest.Payload.Length;
            isNews = true;
        }

        return isNews;
    }

    /// <summary>Accepts the sequence number if it is the next one expected. Returns true if it was accepted.</summary>
    /// <param name="isGap">Whether this call has detected a new gap in the sequence.</param>
    public bool Take(long number, out bool isGap)
    {
        OwesWord = true;
        isGap = number > Taken + 1 && _missed != Taken + 1;
        if (number != Taken + 1)
        {
            _missed = isGap ? Taken + 1 : _missed;
            return false;
        }

        Taken = number;
        return true;
    }

    public void Told() => OwesWord = false;
}
