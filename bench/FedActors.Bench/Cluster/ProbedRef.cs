using System.Diagnostics;
using FedActors.Core.Clients;
using FedActors.Core.Execution;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;

namespace FedActors.Bench.Cluster;

/// <summary>
/// Wraps a node's actor and intercepts the replies to probes. A probe is a round trip to the aggregator on the control path, so
/// its latency is an upper bound of a heartbeat's latency.
/// </summary>
/// <param name="client">The node's actor.</param>
/// <param name="hear">Called with the times at which a probe was sent and answered.</param>
internal sealed class ProbedRef(IInbox<ClientInput> client, Action<long, long> hear) : IInbox<ClientInput>
{
    // A round number that no run reaches.
    private static readonly RoundNumber Never = new(int.MaxValue);

    private readonly Lock _lock = new();
    private readonly Dictionary<int, long> _asked = [];
    private int _count;

    public int Unanswered
    {
        get
        {
            lock (_lock)
            {
                return _asked.Count;
            }
        }
    }

    /// <summary>Creates a probe and records the current time as its send time.</summary>
    public AggregatorMessage Ask()
    {
        lock (_lock)
        {
            _asked[++_count] = Stopwatch.GetTimestamp();
            return new AggregatorMessage.UpdateReady(new TaskKey(Never, 1, _count), new UpdateNote(default, 1, 0, null, null, null));
        }
    }

    /// <inheritdoc/>
    public TellResult Tell(ClientInput message)
    {
        if (message is ClientInput.FromAggregator { Message: ClientMessage.Answer answer } && answer.Key.Round == Never)
        {
            long now = Stopwatch.GetTimestamp();
            lock (_lock)
            {
                if (_asked.Remove(answer.Key.Slot, out long asked))
                {
                    hear(asked, now);
                }
            }

            return TellResult.Accepted;
        }

        return client.Tell(message);
    }
}
