namespace FedActors.Cluster.Trust;

/// <summary>
/// A member's view of the cluster state, parsed directly from Akka.Cluster's gossip bytes because Akka's types are internal.
/// </summary>
internal sealed class GossipState
{
    // Akka's wire values for these member statuses. Any other status means that the member is leaving or removed.
    private const ulong Joining = 0, Up = 1, WeaklyUp = 6;

    private readonly ReadOnlyMemory<byte> _bytes;
    private readonly List<Range> _processes = [];
    private readonly HashSet<int> _staying = [], _leaving = [];
    private readonly Dictionary<string, long> _clock = [];

    private GossipState(ReadOnlyMemory<byte> bytes) => _bytes = bytes;

    public static GossipState? Read(ReadOnlyMemory<byte> bytes)
    {
        var state = new GossipState(bytes);
        var authors = new List<string>();
        ReadOnlySpan<byte> clock = default;
        var fields = new ProtoFields(bytes.Span);
        while (fields.Next())
        {
            switch (fields.Number)
            {
                case 1:
                    state._processes.Add(fields.Start..(fields.Start + fields.Length));
                    break;
                case 3:
                    authors.Add(Encoding.ASCII.GetString(fields.Bytes));
                    break;
                case 4 when !state.TryAddMember(fields.Bytes):
                    return null;
                case 6:
                    clock = fields.Bytes;
                    break;
                default:
                    break;
            }
        }

        return !fields.IsBroken && state.TryReadClock(clock, authors) ? state : null;
    }

    /// <summary>Whether an actor system has joined or is joining the cluster, and is not leaving it.</summary>
    /// <param name="process">The actor system's unique address in Akka's wire format.</param>
    public bool IsStaying(ReadOnlySpan<byte> process) => _staying.Contains(IndexOf(process));

    public bool IsLeaving(ReadOnlySpan<byte> process) => _leaving.Contains(IndexOf(process));

    /// <summary>Whether this state's vector clock includes all changes of the other state.</summary>
    public bool Covers(GossipState other) => other._clock.All(entry => _clock.GetValueOrDefault(entry.Key) >= entry.Value);

    /// <summary>
    /// Whether this state's vector clock is ahead of the other state's clock for any member listed in the other clock.
    /// </summary>
    public bool HasNewsFor(GossipState other) => other._clock.Any(entry => _clock.GetValueOrDefault(entry.Key) > entry.Value);

    /// <summary>Returns the serialised state with the two given actor systems added to its "seen" set.</summary>
    public byte[] SeenBy(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        int[] seen = [.. new[] { IndexOf(one), IndexOf(other) }.Where(index => index >= 0)];
        return ProtoBytes.With(_bytes.Span, 5, ProtoBytes.With([], 1, ProtoBytes.Packed(seen)));
    }

    private int IndexOf(ReadOnlySpan<byte> process)
    {
        for (int i = 0; i < _processes.Count; i++)
        {
            if (process.SequenceEqual(_bytes.Span[_processes[i]]))
            {
                return i;
            }
        }

        return -1;
    }

    private bool TryAddMember(ReadOnlySpan<byte> member)
    {
        Span<ProtoField> fields = stackalloc ProtoField[4];
        bool isRead = ProtoField.TryRead(member, fields);
        (fields[3].Value is Joining or Up or WeaklyUp ? _staying : _leaving).Add((int)fields[1].Value);
        return isRead;
    }

    private bool TryReadClock(ReadOnlySpan<byte> clock, List<string> authors)
    {
        Span<ProtoField> entry = stackalloc ProtoField[3];
        var fields = new ProtoFields(clock);
        while (fields.Next())
        {
            if (fields.Number != 2)
            {
                continue;
            }

            if (!ProtoField.TryRead(fields.Bytes, entry) || entry[1].Value >= (ulong)authors.Count)
            {
                return false;
            }

            _clock[authors[(int)entry[1].Value]] = (long)entry[2].Value;
        }

        return !fields.IsBroken;
    }
}
